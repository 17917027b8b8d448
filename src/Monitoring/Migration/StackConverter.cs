using System.CommandLine;
using System.Text;
using GitOpsOperator.Monitoring.Upstream;
using GitOpsOperator.Reconcile.Commands;

namespace GitOpsOperator.Monitoring.Migration;

/// <summary>Writes the files that migrate a kube-prometheus-stack release, and prints the remaining commands.</summary>
public sealed class StackConverter(ImmutableArray<ManifestKind> kinds, ISilenceApproval silences) : IManifestConverter
{
    private readonly StackOptions _options = new();

    public string Help =>
        """
            kube-prometheus-stack: Read the output of helm get manifest or helm template, or read the installed release with --release.
            The command writes the manifests to commit, the values for this operator's chart, and the values that stop
            prometheus-operator. It then prints the remaining commands. It never changes the cluster or copies Secrets.
            See docs/monitoring/migration.md.
            """;

    public string ExpectedInput => "kube-prometheus-stack release";

    public IEnumerable<Option> Options => _options.All;

    public async Task<Verdict?> ConvertAsync(ConversionRequest request, CancellationToken cancellationToken)
    {
        if (await ReadReleaseAsync(request, cancellationToken) is not { } release)
        {
            return null;
        }

        var parseResult = request.Parsed;
        release = release with { FollowsChart = parseResult.GetValue(_options.FollowChart) };
        var folder = parseResult.GetRequiredValue(_options.Manifests);
        var repository = parseResult.GetValue(_options.Repository) is { } url ? TargetRepository.Locate(url, folder) : null;
        var manifests = new List<ConvertedServer>();
        foreach (var server in release.Servers)
        {
            var path = Path.Combine(folder, ServerManifest.GetFileName(server));
            manifests.Add(await ConvertServerAsync(request, release, server, path, cancellationToken));
        }

        var operatorNamespace = parseResult.GetRequiredValue(_options.OperatorNamespace);
        var valuesFolder = parseResult.GetRequiredValue(_options.ValuesDirectory);
        var migration = new ConvertedRelease(release, manifests, folder, repository, operatorNamespace, valuesFolder);
        var files = migration.RenderFiles();
        await OutputFiles.WriteAsync(files, parseResult.GetValue(_options.Force), cancellationToken);
        request.Terminal.Print(files.Select(file => $"Wrote {file.Path}"));
        migration.PrintWarnings(request);
        migration.PrintNextSteps(request);
        return migration.HasErrors ? Verdict.Blocked : Verdict.Done;
    }

    private async Task<StackRelease?> ReadReleaseAsync(ConversionRequest request, CancellationToken cancellationToken)
    {
        var releaseName = ReleaseName.Parse(request.Parsed.GetValue(_options.Release));
        if (request.File is { } file)
        {
            var text = HelmOutput.Decode(file);
            if (releaseName is null && !HelmOutput.IsStack(text))
            {
                return null;
            }

            return StackRelease.Find(HelmOutput.Parse(file.Path, text), releaseName, isLive: false) with
            {
                ChartPath = HelmOutput.FindChartPath(text),
            };
        }

        if (releaseName is null)
        {
            return null;
        }

        using var connection = request.Connect();
        var live = new LiveRelease(connection.Client, releaseName);
        var release = StackRelease.Find(await live.ListObjectsAsync(cancellationToken), releaseName, isLive: true);
        var manifest = await live.ReadManifestAsync(cancellationToken);
        return manifest is null ? release : release with { ChartPath = HelmOutput.FindChartPath(manifest) };
    }

    private async Task<ConvertedServer> ConvertServerAsync(
        ConversionRequest request,
        StackRelease release,
        ReleaseObject server,
        string path,
        CancellationToken cancellationToken
    )
    {
        var converted = Render(approval: null);
        if (converted.State.Manifests is not [var document] || !silences.LosesSilences(document))
        {
            return converted;
        }

        if (!request.Parsed.GetValue(_options.DiscardSilences))
        {
            return server.Spec["listenLocal"].Boolean != true
                ? converted
                : converted with
                {
                    Warning =
                        $"{server} listens only on localhost, so the operator cannot copy its silences. The old pod will keep running "
                        + "until you approve their loss. Save the silences with amtool silence query -o json. Then add the "
                        + "approval that gitops-operator status shows, or run convert with --discard-silences --force",
                };
        }

        using var connection = request.Connect();
        return await silences.ComputeDigestAsync(document, connection.Client, cancellationToken) is { } digest
            ? Render(digest)
            : converted with
            {
                Warning = $"no approval was added, because the cluster has no StatefulSet of {server} that would lose its silences",
            };

        ConvertedServer Render(string? approval)
        {
            var text = ServerManifest.RenderYaml(release, server, approval);
            var state = new ManifestReader(kinds).Read([new(path, "", Encoding.UTF8.GetBytes(text))]);
            if (state.Manifests is [{ AwaitsSpec: true } manifest])
            {
                state = ObjectSpec.Read(kinds.First(kind => kind.Name == server.Kind), manifest, server.SpecJson).ToDesiredState();
            }

            return new(new(path, text), state);
        }
    }

    /// <param name="State">The result of validating the file.</param>
    private sealed record ConvertedServer(OutputFile File, DesiredState State)
    {
        public string? Warning { get; init; }
    }

    private sealed class ConvertedRelease(
        StackRelease release,
        List<ConvertedServer> manifests,
        string manifestFolder,
        TargetRepository? repository,
        string operatorNamespace,
        string valuesFolder
    )
    {
        private readonly string _stackValuesPath = Path.Combine(valuesFolder, "stack-values.yaml");
        private readonly string _operatorValuesPath = Path.Combine(valuesFolder, "operator-values.yaml");

        public bool HasErrors => Findings.Any(finding => finding.Severity == FindingSeverity.Error);

        private IEnumerable<Finding> Findings => manifests.SelectMany(manifest => manifest.State.Findings);

        private OperatorValues Settings => field ??= new(release);

        private SelfMonitoring SelfMonitoring => field ??= new(release, operatorNamespace);

        public OutputFile[] RenderFiles() =>
            [
                .. manifests.Select(manifest => manifest.File),
                new(_stackValuesPath, StackValues.RenderYaml(release, operatorNamespace)),
                new(_operatorValuesPath, Settings.RenderYaml(repository, SelfMonitoring)),
            ];

        public void PrintWarnings(ConversionRequest request)
        {
            string[] warnings =
            [
                .. manifests.Select(manifest => manifest.Warning).OfType<string>(),
                .. MigrationWarnings.Find(release, _stackValuesPath),
                .. SelfMonitoring.ListWarnings(Settings.Namespaces),
                .. MigrationWarnings.FindRepositoryWarnings(Settings, repository, manifestFolder),
            ];
            request.Terminal.Warn([
                .. Findings.Select(finding => finding.ToString()),
                .. warnings.Select(warning => $"warning: {warning}"),
            ]);
        }

        public void PrintNextSteps(ConversionRequest request)
        {
            var specSource = release.FollowsChart ? "chart's values" : "manifests";
            var heading = HasErrors ? $"Correct the errors in the {specSource} first. Then run:" : "To complete the migration, run:";
            var commands = new MigrationCommands(release, request, operatorNamespace);
            var manifestPaths = manifests.Select(manifest => manifest.File.Path);
            request.Terminal.Print("", heading);
            request.Terminal.Print(commands.Describe(manifestPaths, _stackValuesPath, _operatorValuesPath));
        }
    }
}
