using GitOpsOperator.Domains.Etcd.Live.Access;
using GitOpsOperator.Reconcile.Objects.Writing;

namespace GitOpsOperator.Domains.Etcd.Steps.Execution;

public sealed record EtcdExecutorOptions
{
    /// <inheritdoc cref="EtcdManagement.Image"/>
    public string? Image { get; init; }

    /// <summary>The name that identifies this operator instance when it writes a cluster record.</summary>
    public string Writer { get; init; } = RecordWriters.GenerateName();

    /// <summary>
    /// The operator changes etcd only if its last observation of the cluster is at most this old. The age is checked right before the
    /// request is sent. The default is 10 seconds.
    /// </summary>
    public TimeSpan Freshness { get; init; } = GetFreshness(EtcdEndpoints.DefaultDeadline);

    /// <summary>
    /// The state of the operator's leader election. The executor verifies leadership before a step starts and again right before each
    /// change is sent.
    /// </summary>
    public ILeadership Leadership { get; init; } = GitOpsOperator.Reconcile.Objects.Writing.Leadership.Unconditional;

    /// <summary>
    /// Returns the <see cref="Freshness"/> for the timeout of a call to a member. With hung members, the observation and a step's final
    /// check take up to four timeouts together. A lower limit would therefore prevent the removal of those members.
    /// </summary>
    internal static TimeSpan GetFreshness(TimeSpan callTimeout) => 5 * callTimeout;
}
