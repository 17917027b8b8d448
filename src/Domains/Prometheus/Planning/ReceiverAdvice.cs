using GitOpsOperator.Domains.Prometheus.Rendering;

namespace GitOpsOperator.Domains.Prometheus.Planning;

/// <summary>Finds the clients that can no longer push samples, because a change disables their receiver.</summary>
internal static class ReceiverAdvice
{
    private static readonly Receiver[] Receivers =
    [
        new("remote write", "--web.enable-remote-write-receiver", "remote-write-receiver"),
        new("OTLP", "--web.enable-otlp-receiver", "otlp-write-receiver"),
    ];

    public static IEnumerable<string> ListLostSenders(PrometheusDesired desired, PrometheusLive live) =>
        from receiver in Receivers
        where live.FindShard(0)?.Set is { Replicas: > 0 } set && receiver.IsEnabledIn(set) && !receiver.IsEnabledIn(RenderSet(desired))
        select $"after the restart, each replica will reject the samples that clients push with {receiver.Protocol}";

    /// <summary>Renders the whole pod, because <c>spec.containers</c> can replace the server's arguments.</summary>
    private static ShardSetLive RenderSet(PrometheusDesired desired) =>
        SetReader.ReadShardSet(
            PrometheusRendering.RenderStatefulSet(desired, shard: 0, replicas: 1),
            PrometheusServer.Container.Name,
            isUpstream: false
        );

    /// <param name="Feature">The feature flag that enables the receiver in Prometheus 2. Later releases ignore it.</param>
    private sealed record Receiver(string Protocol, string Flag, string Feature)
    {
        public bool IsEnabledIn(ShardSetLive set)
        {
            var readsFeature = set.Version?.TrimStart('v') is ['2', '.', ..];
            return set.Arguments.Any(argument => argument == Flag || (readsFeature && argument.Split('=', ',').Contains(Feature)));
        }
    }
}
