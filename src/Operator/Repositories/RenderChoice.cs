using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Records;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Specs;
using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Rendering;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>
/// Resolves <c>render: auto</c> for one repository. Earlier releases read every YAML file as a complete manifest, and an upgrade must not
/// move or change the clusters that they created. The plain reading is therefore kept if Kustomize would give a different result.
/// </summary>
/// <param name="records">Stores the choice. Null if it need not survive a restart.</param>
internal sealed class RenderChoice(
    string repository,
    GitMirror mirror,
    DocumentReader reader,
    ClusterSupervisor clusters,
    RepositoryRecords? records
)
{
    private const string Kustomize = "kustomize";
    private const string Plain = "plain";

    private bool _isPlainKept;
    private (string Revision, Finding Warning)? _reported;

    private string RecordKey => $"{repository}.render";

    /// <summary>Sets the mirror's mode, unless it is already known. The live clusters must have been listed.</summary>
    /// <param name="revision">The newest revision.</param>
    /// <exception cref="IOException">The API server does not respond, or the mirror is damaged.</exception>
    public async Task DecideAsync(string revision, CancellationToken cancellationToken)
    {
        if (mirror.Mode != RenderMode.Auto)
        {
            return;
        }

        var running = clusters.RunningInAllShardsFrom(repository).ToList();
        if (mirror.Renderer is null || running.Count == 0 || await ReadAsync(RecordKey, cancellationToken) == Kustomize)
        {
            mirror.Mode = RenderMode.Kustomize;
            return;
        }

        // The clusters follow the last admitted revision. A newer one may already rely on Kustomize.
        var admitted = await ReadAsync(AdmittedDocuments.KeyFor(repository), cancellationToken);
        var inForce = admitted is not null && mirror.Has(admitted) ? admitted : revision;
        var rendered = mirror.ReadFiles(inForce, mode: RenderMode.Kustomize);
        _isPlainKept = !running.Exists(cluster => WasRendered(cluster, rendered)) && Compare(inForce, rendered, meter: null) is not null;
        mirror.Mode = _isPlainKept ? RenderMode.Plain : RenderMode.Kustomize;
    }

    /// <exception cref="IOException">The API server does not respond.</exception>
    public Task RememberAsync(CancellationToken cancellationToken) =>
        records is null || mirror.Renderer is null || mirror.Mode == RenderMode.Auto
            ? Task.CompletedTask
            : records.WriteAsync(RecordKey, mirror.Mode == RenderMode.Plain ? Plain : Kustomize, cancellationToken);

    /// <summary>Returns a warning with the difference if the plain reading was kept without the user's choice.</summary>
    /// <exception cref="IOException">The mirror is damaged.</exception>
    public IEnumerable<Finding> Report(string revision, IReadingMeter? meter)
    {
        if (!_isPlainKept)
        {
            return [];
        }

        if (_reported?.Revision != revision)
        {
            var message =
                "every YAML file is still read as a complete manifest, because the running clusters were created that way. "
                + $"{DescribeDifference(revision, meter)}. Preview the change with \"plan PATH --render kustomize\". Then set \"render: "
                + "kustomize\" for the repository in the operator's configuration, or set \"render: plain\" to keep this reading";
            var folder = mirror.Options.Path.Length == 0 ? "." : mirror.Options.Path;
            _reported = (revision, new(FindingSeverity.Warning, new(folder, 1, 1), "", message, RepositoryRules.PlainReadingKept.Id));
        }

        return [_reported.Value.Warning];
    }

    private string DescribeDifference(string revision, IReadingMeter? meter)
    {
        try
        {
            var rendered = mirror.ReadFiles(revision, meter is null ? null : meter.Spend, RenderMode.Kustomize);
            return Compare(revision, rendered, meter is null ? null : new SpendOnlyMeter(meter)) ?? "Kustomize now gives the same result";
        }
        catch (OverBudgetException)
        {
            return "The result of Kustomize exceeds the repository's limits";
        }
    }

    /// <returns>A sentence that describes the difference between the two readings, or null if there is none.</returns>
    private string? Compare(string revision, RevisionFiles rendered, IReadingMeter? meter) =>
        rendered is RevisionFiles.BuildFailed { Error: var error }
            ? $"With Kustomize, the folder fails at {error.Location}: {error.Message.TrimEnd('.')}"
            : ReadingDifference.Describe(Interpret(mirror.ReadFiles(revision, mode: RenderMode.Plain), meter), Interpret(rendered, meter));

    private DesiredState? Interpret(RevisionFiles files, IReadingMeter? meter) =>
        files is RevisionFiles.Read read && reader.ReadBeside(read.Files, read.Refused, read.Skipped, meter) is var state
            ? state with
            {
                Findings = read.Findings.AddRange(state.Findings),
            }
            : null;

    /// <summary>The record can be lost. A cluster's path annotation also shows that it came from a build, Flux or Argo CD.</summary>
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

    private async Task<string?> ReadAsync(string key, CancellationToken cancellationToken) =>
        records is null ? null : await records.ReadAsync(key, cancellationToken);

    /// <summary>Limits a reading whose result is not kept, so that it does not replace the followed revision's share of memory.</summary>
    private sealed class SpendOnlyMeter(IReadingMeter inner) : IReadingMeter
    {
        public void Spend(long bytes) => inner.Spend(bytes);

        public void Finish(DesiredState state) { }
    }
}
