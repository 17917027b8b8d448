using GitOpsOperator.Cli.Planning;
using GitOpsOperator.Operator.Planning.Charts;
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
        var review = chartOutput is null
            ? await ReadCheckoutAsync(folder, status, session, cancellationToken)
            : new([ChartOutputReader.Read(chartOutput, manifests, SkippedChecks)], []);
        foreach (var manifest in review.Releases.IsEmpty ? [] : manifests)
        {
            if (session.DomainsByName[manifest.Key.Domain] is IChartConsumer consumer)
            {
                review = review with
                {
                    Effects = review.Effects.Add(await consumer.PredictAsync(manifest, review.Releases, cancellationToken)),
                };
            }
        }

        return review;
    }

    /// <summary>Compares the checkout with the commit at which it left the operator's revision.</summary>
    private async Task<ChartReview> ReadCheckoutAsync(
        FolderManifests folder,
        OperatorStatusDto? status,
        LiveClusterSession session,
        CancellationToken cancellationToken
    )
    {
        var followsChart = folder.Manifests.Any(item => item.Manifest.AwaitsSpec);
        if (folder.Location?.Repositories is not [var repository] || localFolder.CheckoutRoot is not { } root)
        {
            const string Reason = "the folder is not in a clone of one configured repository. Use --chart-output";
            return ChartReview.None with { SearchError = followsChart ? Reason : null };
        }

        if (!followsChart && repository.Helm is null)
        {
            return ChartReview.None;
        }

        var baseRef = status?.Repositories?.FirstOrDefault(report => report.Name == repository.Name)?.Revision
            ?? repository.Ref.Replace("refs/heads/", "");
        using var scratch = new ScratchFolder();
        using var revisions = new CheckoutPair(root, baseRef, scratch.Path);
        using var charts = repository.OpenCharts(RepositoryCharts.UserCacheFolder, session.Capabilities, TimeProvider.System);
        try
        {
            return new(await charts.ReadAsync(revisions, offlineReason: null, cancellationToken), []);
        }
        catch (IOException error)
        {
            return ChartReview.None with { SearchError = error.Message.TrimEnd('.') };
        }
    }
}
