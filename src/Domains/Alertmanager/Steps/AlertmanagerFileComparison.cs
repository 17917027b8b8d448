using GitOpsOperator.Monitoring.Steps.Comparison;

namespace GitOpsOperator.Domains.Alertmanager.Steps;

public sealed class AlertmanagerFileComparison(AlertmanagerComparison context) : FileComparison
{
    private AlertmanagerLive Live => context.Live;

    public override FileVariants Variants => new(Live.Rendered.Files, Live.Rendered.ForRunningPods, PreferredFiles, Live.Rendered.Fallback);

    /// <summary>
    /// The configuration that the operator last wrote to the mounted Secret. Null if no configuration was written or the operator no longer
    /// has its text.
    /// </summary>
    public ConfigurationFiles? Published =>
        new[] { Live.Rendered.Files, Live.Rendered.ForRunningPods, Live.Rendered.Fallback, Live.Confirmed }
            .OfType<ConfigurationFiles>()
            .FirstOrDefault(IsPublished);

    public override (string Reason, string Remediation)? RenderingError
    {
        get
        {
            if (Live.Rendered.Files is null)
            {
                return (
                    Live.Rendered.Refusal ?? "cannot render the configuration",
                    "Correct the manifest, Secret, ConfigMap or permission named in the error. Until then, the operator leaves the base "
                        + "configuration and the pods unchanged"
                );
            }

            if (
                Live is { Confirmed: { } confirmed, Rendered.MissingBase: { } missingBaseMessage }
                && !BaseConfiguration.UsesDefaultBase(confirmed)
            )
            {
                return (
                    $"{missingBaseMessage}. The operator keeps the last known good base configuration, so that notifications are "
                        + "still sent",
                    "Restore the Secret, or set spec.configSecret to a different Secret"
                );
            }

            return null;
        }
    }

    public override bool IsPublished(ServerFiles files) => files.Digest == Live.PublishedDigest;

    public override bool HasPublishedOtherThan(ServerFiles files) => Live.PublishedDigest is not null && !IsPublished(files);

    public override ImmutableArray<int> ListChangedShards(ServerFiles files, IEnumerable<int> shards) =>
        IsPublished(files) ? [] : [.. shards.Where(shard => shard == 0)];

    public override ImmutableSortedDictionary<string, string> GetResourceDigests(ServerFiles files) =>
        ResourceDigests.ComputeDigestsByOwner((ConfigurationFiles)files);

    public override ImmutableArray<ConfiguredItem> ListItems(ServerFiles files) =>
        [.. ((ConfigurationFiles)files).ListReceivers().Select(name => new ConfiguredItem(ConfiguredKind.Receiver, name))];

    /// <summary>
    /// The configuration from Git, rendered for the oldest running Alertmanager version. If the base configuration is unusable, the last
    /// known good base configuration is used instead.
    /// </summary>
    private ConfigurationFiles? PreferredFiles
    {
        get
        {
            if (RenderingError is not null)
            {
                return Live.Rendered.Fallback;
            }

            return Live.Rendered.ForRunningPods is { } olderFiles && Live.Replicas.Any(RunsOlderRelease) ? olderFiles : Live.Rendered.Files;
        }
    }

    private bool RunsOlderRelease(ReplicaLive replica) =>
        AlertmanagerVersion.TryParse(replica.Server?.Version, out var version) && version < context.Desired.Version;
}
