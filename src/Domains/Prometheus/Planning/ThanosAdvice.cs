using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Rendering;

namespace GitOpsOperator.Domains.Prometheus.Planning;

/// <summary>
/// Warns about the effects on stored data when uploads by the Thanos sidecar are enabled or disabled. This class has no side effects.
/// </summary>
internal static class ThanosAdvice
{
    /// <summary>Thanos recommends retaining at least three blocks, so that a temporary object storage outage does not lose data.</summary>
    private const int LeastBlocks = 3;

    public static IEnumerable<string> List(PrometheusDesired desired, PrometheusLive live)
    {
        var replicas = live.Shards.SelectMany(shard => shard.Replicas).ToArray();
        var uploads = ThanosBlocks.AreUploaded(desired.Spec);
        var did = replicas.Any(replica => Uploads(replica));
        if (!uploads && did)
        {
            yield return "the sidecar that uploads history goes: what it has not uploaded yet, two to three hours at least, is in the "
                + (
                    PrometheusRendering.Claim(desired) is null
                        ? "replicas alone, which have no volumes: it is lost with their restart"
                        : $"replicas' volumes alone, and is deleted after {desired.Retention.Text}; raise spec.retention to keep it longer"
                );
        }

        if (!uploads)
        {
            yield break;
        }

        if (!did && replicas.Length > 0)
        {
            yield return ThanosBlocks.CompactionOf(desired.Spec) == Compaction.Never
                ? "Prometheus compacts no more, so that blocks can be uploaded: queries of long ranges read more of them; blocks that were "
                    + "compacted before stay here alone, unless thanos.additionalArgs has shipper.upload-compacted"
                : "blocks that were compacted before are not uploaded, and are deleted here with spec.retention";
        }

        var block = desired.Spec["thanos"]["blockSize"].NonEmptyText ?? "2h";
        if (Spec.PrometheusDuration.TryParse(block, out var length) && desired.Retention.Time is { } kept && kept < LeastBlocks * length)
        {
            yield return $"a retention of {desired.Retention.Text} deletes blocks that wait to be uploaded while the object storage is "
                + $"out of reach; give at least {LeastBlocks * length.TotalHours:0.#}h";
        }

        if (desired.Replicas > 1 && desired.Spec["replicaExternalLabelName"] is { Exists: true, NonEmptyText: null })
        {
            yield return "all replicas upload under the same labels, which Thanos' compactor takes for damage and stops; remove "
                + "spec.replicaExternalLabelName";
        }
    }

    private static bool Uploads(ReplicaLive replica) =>
        replica.Arguments.Any(argument => argument.StartsWith("--objstore.config", StringComparison.Ordinal));
}
