namespace GitOpsOperator.Domains.Prometheus.Planning;

internal static class ThanosAdvice
{
    /// <summary>Thanos recommends retaining at least three blocks, so that a temporary object storage outage does not lose data.</summary>
    private const int MinBlocks = 3;

    public static IEnumerable<string> ListWarnings(PrometheusDesired desired, PrometheusLive live)
    {
        var replicas = live.Shards.SelectMany(shard => shard.Replicas).ToArray();
        var willUpload = ThanosBlocks.AreUploaded(desired.Spec);
        var wasUploading = replicas.Any(IsUploading);
        if (!willUpload)
        {
            return wasUploading ? [DescribeStoppedUploads(desired, replicas)] : [];
        }

        return ListUploadWarnings(desired, startsUploading: !wasUploading && replicas.Length > 0);
    }

    private static string DescribeStoppedUploads(PrometheusDesired desired, ReplicaLive[] replicas)
    {
        var consequence = replicas.All(replica => replica.DataInPod)
            ? "The replicas have no persistent volumes, so this data is lost when they restart"
            : $"This data exists only on the replicas' volumes and is deleted after {desired.Retention.Text}. "
                + "Increase spec.retention to keep it longer";
        return "this change stops Thanos uploads, so the most recent data (two to three hours or more) will not be uploaded. "
            + consequence;
    }

    private static IEnumerable<string> ListUploadWarnings(PrometheusDesired desired, bool startsUploading)
    {
        if (startsUploading)
        {
            yield return ThanosBlocks.GetCompaction(desired.Spec) == Compaction.Never
                ? "enabling Thanos uploads disables local compaction, so long-range queries read more blocks. Previously compacted blocks "
                    + "are not uploaded unless you add shipper.upload-compacted to thanos.additionalArgs"
                : "Thanos does not upload previously compacted blocks, and Prometheus deletes them at the end of the retention period";
        }

        var blockSize = desired.Spec["thanos"]["blockSize"].NonEmptyText ?? "2h";
        if (
            Spec.PrometheusDuration.TryParse(blockSize, out var blockDuration)
            && desired.Retention.Time is { } retention
            && retention < MinBlocks * blockDuration
        )
        {
            yield return $"with a retention of {desired.Retention.Text}, an object storage outage can cause blocks to be deleted before "
                + $"they are uploaded. Set spec.retention to at least {MinBlocks * blockDuration.TotalHours:0.#}h";
        }

        if (desired.Replicas > 1 && desired.Spec["replicaExternalLabelName"] is { Exists: true, NonEmptyText: null })
        {
            yield return "all replicas upload blocks with identical labels, which causes the Thanos compactor to halt. To restore the "
                + "default replica label, remove spec.replicaExternalLabelName";
        }
    }

    private static bool IsUploading(ReplicaLive replica) =>
        replica.Arguments.Any(argument => argument.StartsWith("--objstore.config", StringComparison.Ordinal));
}
