using System.Diagnostics.Metrics;

namespace GitOpsOperator.Domains.Etcd.Live.Access;

/// <summary>Counts all calls to etcd. The counts make it possible to measure and limit the operator's load on idle clusters.</summary>
public static class EtcdMetrics
{
    public const string MeterName = "GitOpsOperator.Etcd";

    /// <summary>
    /// Counter with the tags <c>call</c> (such as <c>Status</c>) and <c>outcome</c> (<c>ok</c>, or the <see cref="EtcdFailure"/>).
    /// </summary>
    public const string CallsName = "gitops_operator.etcd.calls";

    private static readonly Meter Meter = new(MeterName);
    private static readonly Counter<long> Calls = Meter.CreateCounter<long>(CallsName, "{call}", "Number of calls to etcd members");

    private static readonly Histogram<double> Durations = Meter.CreateHistogram<double>(
        "gitops_operator.etcd.call.duration",
        "s",
        "Duration of calls to etcd members, by call and outcome"
    );

    internal static void RecordCall(string call, string outcome, TimeSpan duration)
    {
        Calls.Add(1, new("call", call), new("outcome", outcome));
        Durations.Record(duration.TotalSeconds, new("call", call), new("outcome", outcome));
    }
}
