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
    /// The maximum age of an observation that the operator may use to change etcd. The age is checked right before the request is sent.
    /// Observing a cluster with unresponsive members takes up to three timeouts of 2 seconds. The default is 10 seconds.
    /// </summary>
    public TimeSpan Freshness { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The leader election state. The executor checks it before a step starts and again right before each change is sent.
    /// </summary>
    public ILeadership Leadership { get; init; } = Reconcile.Writing.Leadership.Unconditional;
}
