using GitOpsOperator.Cli.Planning;
using GitOpsOperator.Operator.Planning.Charts;
using GitOpsOperator.Specs.Checkouts;
using GitOpsOperator.Sync.Rendering;

namespace GitOpsOperator.Cli.Folders;

/// <summary>Adds Helm releases to <c>plan PATH</c>: those that the checkout changes, or the output of Helm.</summary>
/// <param name="chartOutput">The file of <c>--chart-output</c>, or null.</param>
internal sealed class FolderCharts(LocalFolder localFolder, SourceFile? chartOutput)
{
    public bool HasOutput => chartOutput is not null;

    /// <summary>The parts of the chart's output that were not read.</summary>
    public List<string> SkippedChecks { get; } = [];

    public async Task<ChartReview> ReviewAsync(
        FolderManifests folder,
        OperatorStatusDto? status,
        LiveClusterSession session,
        CancellationToken cancellationToken
    )
    {
        var manifests = folder.Manifests.Select(item => item.Manifest).ToList();
        var change = RenderedChange.Empty with { After = CheckoutVersion.FromClusters(manifests) };
        change = chartOutput is null
            ? await AddReleasesAsync(change, folder.Location, status, session, cancellationToken)
            : change with
            {
                Releases = [ChartOutputReader.Read(chartOutput, manifests, SkippedChecks)],
            };
        List<ChartEffect> effects = [];
        foreach (var manifest in change.Releases.Count == 0 ? [] : manifests)
        {
            if (session.DomainsByName[manifest.Key.Domain] is IChartConsumer consumer)
            {
                effects.Add(await consumer.PredictAsync(manifest, change.Releases, cancellationToken));
            }
        }

        return new(change, [.. effects]);
    }

    /// <summary>Compares the checkout with the commit at which it left the operator's revision.</summary>
    private async Task<RenderedChange> AddReleasesAsync(
        RenderedChange change,
        FolderLocation? location,
        OperatorStatusDto? status,
        LiveClusterSession session,
        CancellationToken cancellationToken
    )
    {
        var followsChart = change.After.Manifests.Manifests.Any(manifest => manifest.AwaitsSpec);
        if (location?.Repositories is not [var repository] || localFolder.CheckoutRoot is not { } root)
        {
            const string Reason = "the folder is not in a clone of one configured repository. Use --chart-output";
            return change with { ReleaseError = followsChart ? Reason : null };
        }

        if (!followsChart && repository.Helm is null)
        {
            return change;
        }

        var baseRef = status?.Repositories?.FirstOrDefault(report => report.Name == repository.Name)?.Revision
            ?? repository.Ref.Replace("refs/heads/", "");
        using var scratch = new ScratchFolder();
        using var revisions = new CheckoutPair(root, baseRef, scratch.Path);
        using var charts = repository.OpenCharts(RepositoryCharts.UserCacheFolder, session.Capabilities, TimeProvider.System);
        try
        {
            return change with { Releases = await charts.ReadAsync(revisions, offlineReason: null, cancellationToken) };
        }
        catch (IOException error)
        {
            return change with { ReleaseError = error.Message.TrimEnd('.') };
        }
    }
}
