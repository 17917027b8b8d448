using GitOpsOperator.Domains.Prometheus.Rendering;
using GitOpsOperator.Monitoring.Steps.Comparison;

namespace GitOpsOperator.Domains.Prometheus.Steps;

public sealed class PrometheusFileComparison(PrometheusComparison context) : FileComparison
{
    private PrometheusLive Live => context.Live;

    public override FileVariants Variants =>
        new(Live.Rendered.Files, Live.Rendered.ForRunningPods, ChooseLoadableFiles(), Live.Rendered.Fallback);

    public override (string Reason, string Remediation)? RenderingError =>
        Live.Rendered.Files is null
            ? (
                Live.Rendered.Refusal ?? "cannot render the configuration",
                "Correct the manifest, Secret or permission named in the error. Until then, the operator leaves the Prometheus "
                    + "settings and pods unchanged"
            )
            : null;

    public override bool IsPublished(ServerFiles files) =>
        ListChangedShards(files, Live.Shards.Select(shard => shard.Index)).IsEmpty
        && Live.RuleDigests.OfType<string>().SequenceEqual(((PrometheusFiles)files).Rules.Select(rules => rules.Digest));

    public override bool HasPublishedOtherThan(ServerFiles files)
    {
        var rules = ((PrometheusFiles)files).Rules;
        var publishedShards = Live.Shards.Where(shard => shard.ConfigurationDigest is not null).Select(shard => shard.Index);
        bool HasDifferentRuleDigest(string? digest, int index) => digest is not null && digest != rules.ElementAtOrDefault(index)?.Digest;
        return !ListChangedShards(files, publishedShards).IsEmpty || Live.RuleDigests.Where(HasDifferentRuleDigest).Any();
    }

    /// <summary>A pod that finds a retention neither in its flags nor in the files deletes all data older than 15 days.</summary>
    public override bool CanStartWith(ServerFiles files) =>
        ((PrometheusFiles)files).SetsRetention
        || !context.Pods.RetainedShards.Any(shard => !shard.Set!.IsUpstream && Live.NeedsRetentionInFiles(shard));

    public override ImmutableArray<int> ListChangedShards(ServerFiles files, IEnumerable<int> shards)
    {
        var shardFiles = ((PrometheusFiles)files).Shards;
        bool HasChanged(int shard) => Live.FindShard(shard)?.ConfigurationDigest != shardFiles[shard].Digest;
        return [.. shards.Where(shard => shard < shardFiles.Length && HasChanged(shard))];
    }

    public override ImmutableSortedDictionary<string, string> GetResourceDigests(ServerFiles files) =>
        ResourceDigests.GetDigests((PrometheusFiles)files);

    public override ImmutableArray<ConfiguredItem> ListItems(ServerFiles files) =>
        RenderedItems.ListJobsAndRuleGroups((PrometheusFiles)files);

    /// <summary>True if the manifest shortens the retention and the resulting data loss has not been approved.</summary>
    private bool HasUnapprovedRetentionCut =>
        !Live.Approval.Effects.Contains(context.Desired.Retention.Effect) && PrometheusLosses.ShortensRetention(context);

    private PrometheusFiles? ChooseLoadableFiles()
    {
        if (UnsentSamples.HoldsFiles(context))
        {
            return null;
        }

        var hasUnapprovedRetentionCut = HasUnapprovedRetentionCut;
        var readsRetention = VersionGates.Storage.Retention.Supports(PrometheusRendering.GetVersion(context.Desired));
        if (hasUnapprovedRetentionCut && readsRetention && Live.Rendered.ForRunningPods is null)
        {
            // The files from Git contain the shorter retention, so they must not be published yet.
            return null;
        }

        var mustSuitRunningPods =
            context.WaitsForShards
            || MovedAlerts.HoldShards(context.Desired.Manifest, Live)
            || hasUnapprovedRetentionCut
            || Live.VersionStillServing is not null
            || !context.Pods.DesiredShardsWithWorkload.All(context.Pods.IsTemplateAsDesired);
        var desiredFiles = Live.Rendered.Files;
        var filesForRunningPods = Live.Rendered.ForRunningPods;
        var files = mustSuitRunningPods ? (filesForRunningPods ?? desiredFiles) : (desiredFiles ?? filesForRunningPods);
        if (files is null)
        {
            return null;
        }

        var fitsAllShards = context.Pods.DesiredShardsWithWorkload.All(shard => shard.Set!.IsUpstream || files.FitsInto(shard.Set.Layout));
        return fitsAllShards ? files : null;
    }
}
