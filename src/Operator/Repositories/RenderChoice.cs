using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Records;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Specs;
using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Rendering;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>
/// Selects the render mode of one repository. An operator upgrade must not create, move or change a cluster, so the mode of an earlier
/// release is kept if the current mode would produce a different result.
/// </summary>
internal sealed class RenderChoice(
    RepositoryScope scope,
    GitMirror mirror,
    DocumentReader reader,
    ClusterSupervisor clusters,
    RepositoryRecords records
)
{
    /// <summary>The stored name of each mode.</summary>
    private static readonly Dictionary<string, RenderMode> RecordedModes = new()
    {
        ["plain"] = RenderMode.Plain,
        ["kustomize"] = RenderMode.KustomizeV1,
        ["kustomize-v2"] = RenderMode.KustomizeV2,
    };

    private bool _isDecided;
    private bool _isEarlierModeKept;
    private (string Revision, Finding Warning)? _reported;

    private string RecordKey => $"{scope.Name}.render";

    /// <summary>
    /// The render mode that the running clusters still use after the <c>render</c> setting has changed. Null if the clusters already use
    /// the configured mode.
    /// </summary>
    public RenderMode? PreviousMode { get; private set; }

    /// <summary>
    /// Selects the render mode for the repository. Only the first call has an effect. The running clusters must already be loaded from
    /// Kubernetes.
    /// </summary>
    /// <param name="revision">The newest revision.</param>
    /// <exception cref="IOException">The API server does not respond, or the local Git mirror is damaged.</exception>
    public async Task DecideAsync(string revision, CancellationToken cancellationToken)
    {
        if (_isDecided || mirror.Renderer is null)
        {
            return;
        }

        var inForce = await FindModeInForceAsync(revision, cancellationToken);
        if (mirror.Mode is RenderMode.Auto or RenderMode.Kustomize)
        {
            _isEarlierModeKept = (inForce, mirror.Mode) is (RenderMode.KustomizeV1, _) or (RenderMode.Plain, RenderMode.Auto);
            mirror.Mode = _isEarlierModeKept ? inForce!.Value : RenderMode.KustomizeV2;
        }

        PreviousMode = inForce == mirror.Mode ? null : inForce;
        _isDecided = true;
    }

    /// <summary>
    /// Stores the current render mode in the repository records ConfigMap. If the mode has changed, call this method only after a revision
    /// was applied in the new mode.
    /// </summary>
    /// <exception cref="IOException">The API server does not respond.</exception>
    public async Task RememberAsync(CancellationToken cancellationToken)
    {
        if (
            _isDecided
            && await records.WriteAsync(RecordKey, RecordedModes.First(entry => entry.Value == mirror.Mode).Key, cancellationToken)
        )
        {
            PreviousMode = null;
        }
    }

    /// <returns>The mode that the installation depends on, or null if it depends on none.</returns>
    private async Task<RenderMode?> FindModeInForceAsync(string revision, CancellationToken cancellationToken)
    {
        var running = clusters.RunningInAllShardsFrom(scope.Name).ToList();
        RenderMode? recorded = RecordedModes.TryGetValue(await records.ReadAsync(RecordKey, cancellationToken) ?? "", out var mode)
            ? mode
            : null;

        // The first version may have found no cluster where the second version would create some.
        if (recorded != RenderMode.KustomizeV1 && (running.Count == 0 || recorded is not null))
        {
            return running.Count == 0 ? null : recorded;
        }

        // Compare the render modes at the revision that the clusters run, because a newer revision may already rely on Kustomize.
        var admitted = await records.ReadAsync(AdmittedDocuments.KeyFor(scope.Name), cancellationToken);
        var inForce = admitted is not null && mirror.Has(admitted) ? admitted : revision;
        var first = mirror.ReadFiles(inForce, mode: RenderMode.KustomizeV1);
        var second = mirror.ReadFiles(inForce, mode: RenderMode.KustomizeV2);
        if (recorded is null && running.Exists(cluster => WasRendered(cluster, second) && !Defines(first, cluster.Key)))
        {
            return RenderMode.KustomizeV2;
        }

        if (recorded is null && !running.Exists(cluster => WasRendered(cluster, first)))
        {
            var plain = mirror.ReadFiles(inForce, mode: RenderMode.Plain);
            return Compare(plain, second, meter: null) is null ? null : RenderMode.Plain;
        }

        var canSwitch =
            mirror.Mode != RenderMode.KustomizeV1 && second is RevisionFiles.Read && Compare(first, second, meter: null) is null;
        return canSwitch ? RenderMode.KustomizeV2 : RenderMode.KustomizeV1;
    }

    private bool Defines(RevisionFiles files, ClusterKey cluster) =>
        files is RevisionFiles.Read read && read.Files.Any(file => reader.ListClusters(file).Contains(cluster));

    /// <summary>If an earlier mode was kept, returns a warning that describes what the current mode would change.</summary>
    /// <exception cref="IOException">The local Git mirror is damaged.</exception>
    public IEnumerable<Finding> Report(string revision, IReadingMeter? meter)
    {
        if (!_isEarlierModeKept)
        {
            return [];
        }

        if (_reported?.Revision != revision)
        {
            var (kept, next, rule) =
                mirror.Mode == RenderMode.Plain
                    ? ("plain", "kustomize", RepositoryRules.PlainReadingKept)
                    : ("kustomizeV1", "kustomizeV2", RepositoryRules.PreviousReadingKept);
            var message =
                $"the operator keeps the render mode {kept} from before its upgrade. With {next}, {DescribeDifference(revision, meter)}. "
                + $"Preview the change with \"plan PATH --render {next}\". Then set \"render: {next}\" for the repository in the "
                + $"operator's configuration, or set \"render: {kept}\" to keep the current mode";
            var folder = mirror.Options.Path.Length == 0 ? "." : mirror.Options.Path;
            _reported = (revision, new(FindingSeverity.Warning, new(folder, 1, 1), "", message, rule.Id));
        }

        return [_reported.Value.Warning];
    }

    private string DescribeDifference(string revision, IReadingMeter? meter)
    {
        try
        {
            var rendered = mirror.ReadFiles(revision, meter is null ? null : meter.Spend, RenderMode.KustomizeV2);
            return Compare(mirror.ReadFiles(revision), rendered, meter is null ? null : new SpendOnlyMeter(meter))
                ?? "the manifests are now the same";
        }
        catch (OverBudgetException)
        {
            return "the output exceeds the repository's limits";
        }
    }

    /// <returns>A clause that describes the difference between the two modes, or null if their results are equal.</returns>
    private string? Compare(RevisionFiles earlier, RevisionFiles rendered, IReadingMeter? meter) =>
        rendered is RevisionFiles.BuildFailed { Error: var error }
            ? $"the build fails at {error.Location}: {error.Message.TrimEnd('.')}"
            : ReadingDifference.Describe(Interpret(earlier, meter), Interpret(rendered, meter));

    private DesiredState? Interpret(RevisionFiles files, IReadingMeter? meter) =>
        files is RevisionFiles.Read read && reader.ReadBeside(read.Files, read.Refused, read.Skipped, meter) is var state
            ? state with
            {
                Findings = read.Findings.AddRange(state.Findings),
            }
            : null;

    /// <summary>
    /// Returns true if a cluster's path annotation points to a Kustomize, Flux or Argo CD source. The operator uses this check if the
    /// render mode is missing from the repository records ConfigMap.
    /// </summary>
    private bool WasRendered(KeyValuePair<ClusterKey, ClusterOrigin> cluster, RevisionFiles rendered)
    {
        var path = cluster.Value.Path;
        return Path.GetFileNameWithoutExtension(path) is "kustomization" or "Kustomization"
            || (
                rendered is RevisionFiles.Read read
                && read.Entries.Contains(path)
                && read.Files.Any(file => file.EntryPath == path && file.Path != path && reader.ListClusters(file).Contains(cluster.Key))
            );
    }

    /// <summary>
    /// Enforces the memory and CPU time budget while manifests are read only for comparison. These manifests are discarded afterward, so
    /// they do not replace the applied revision's memory reservation.
    /// </summary>
    private sealed class SpendOnlyMeter(IReadingMeter inner) : IReadingMeter
    {
        public void Spend(long bytes) => inner.Spend(bytes);

        public void Finish(DesiredState state) { }
    }
}
