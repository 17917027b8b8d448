using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Reconcile.Writing;

namespace GitOpsOperator.Domains.Etcd.Steps;

public sealed record EtcdExecutorOptions
{
    /// <inheritdoc cref="EtcdManagement.Image"/>
    public string? Image { get; init; }

    /// <summary>The name that identifies this operator instance when it writes a cluster record.</summary>
    public string Writer { get; init; } = RecordWriters.NewName();

    /// <summary>
    /// The operator changes etcd only if its last observation of the cluster is at most this old. The age is checked right before the
    /// request is sent. Observing a cluster with unresponsive members can take up to 6 seconds (three timeouts of 2 seconds each). The
    /// default is 10 seconds.
    /// </summary>
    public TimeSpan Freshness { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The state of the operator's leader election. The executor verifies leadership before a step starts and again right before each
    /// change is sent.
    /// </summary>
    public ILeadership Leadership { get; init; } = Reconcile.Writing.Leadership.Unconditional;
}
