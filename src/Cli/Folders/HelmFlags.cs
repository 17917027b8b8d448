using GitOpsOperator.Operator.Planning.Charts;
using GitOpsOperator.Specs.Charts;
using GitOpsOperator.Sync.Charts;
using GitOpsOperator.Sync.Rendering;
using GitOpsOperator.Sync.Rendering.Helm;

namespace GitOpsOperator.Cli.Folders;

/// <summary>The flags with which <c>preview</c> renders changed Helm releases.</summary>
internal sealed class HelmFlags(Command command)
{
    private readonly Option<bool> _isEnabled = command.AddOption<bool>(
        "--helm",
        "Render the changed Helm releases of Flux and Argo CD. Without --helm-location, only charts in the repository are rendered"
    );

    private readonly Option<string[]> _locations = command.AddOption<string[]>(
        "--helm-location",
        "URL or URL prefix of a permitted chart repository, or public for all public ones. Implies --helm. Can be repeated"
    );

    private readonly Option<string?> _username = command.AddOption<string?>("--helm-username", "Username for the first --helm-location");

    private readonly Option<string?> _passwordFile = command.AddOption<string?>(
        "--helm-password-file",
        "File with the password or token for the first --helm-location"
    );

    private readonly Option<string?> _caFile = command.AddOption<string?>(
        "--helm-ca-file",
        "PEM file with the CA certificates to trust for chart downloads"
    );

    private readonly Option<string[]> _rootValues = command.AddOption<string[]>(
        "--helm-root-values",
        "Values file for a chart that is installed by hand, such as a chart of Applications, from the checkout's root. Can be repeated"
    );

    private readonly Option<string> _kubeVersion = command
        .AddOption<string>("--helm-kube-version", "Kubernetes version that the charts are rendered for")
        .WithDefault(() => "1.34.0");

    /// <param name="isOffline">True if no chart may be downloaded or rendered, as for an untrusted pull request.</param>
    /// <exception cref="IOException">The checkout cannot be read.</exception>
    public async Task<IReadOnlyList<ReleaseChange>> ReadReleasesAsync(
        ParseResult parsed,
        ChangeRenderer change,
        bool isOffline,
        CancellationToken cancellationToken
    )
    {
        var locations = ReadLocations(parsed);
        var options = new HelmOptions(change.Path, change.Identity)
        {
            IsPathComplete = true,
            PathSetting = "the path",
            RootValues = parsed.GetValue(_rootValues) ?? [],
            RootValuesSetting = _rootValues.Name,
        };
        var releases = new HelmReleases(Modules.AllKinds, options, TimeProvider.System);
        if (isOffline || !(parsed.GetValue(_isEnabled) || locations.Count > 0))
        {
            return releases.List(
                change.Revisions,
                isOffline ? "--validate-only renders no chart" : "to render the chart, set --helm-location"
            );
        }

        // Without a cluster, assume that the CRDs of all supported kinds are installed.
        var apiVersions = Modules.AllKinds.SelectMany(kind => (string[])[kind.ApiVersion, $"{kind.ApiVersion}/{kind.Name}"]).Distinct();
        var capabilities = new KubeCapabilities(parsed.GetRequiredValue(_kubeVersion), [.. apiVersions]);
        using var store = new ChartStore(locations, RepositoryCharts.UserCacheFolder, TimeProvider.System)
        {
            LocationSetting = _locations.Name,
        };
        return await releases.RenderAsync(change.Revisions, store, () => Task.FromResult(capabilities), cancellationToken);
    }

    private List<ChartLocation> ReadLocations(ParseResult parsed)
    {
        var locations = (parsed.GetValue(_locations) ?? [])
            .Select(url => new ChartLocation(url) { CaFile = parsed.GetValue(_caFile) })
            .ToList();
        if (locations.Count > 0)
        {
            locations[0] = locations[0] with { Username = parsed.GetValue(_username) ?? "", PasswordFile = parsed.GetValue(_passwordFile) };
        }

        var error = locations.SelectMany(location => location.Validate()).FirstOrDefault();
        return error is null ? locations : throw new CommandException($"{_locations.Name}: {error}");
    }
}
