using GitOpsOperator.Reconcile.Objects.Writing;

namespace GitOpsOperator.Domains.Etcd.Tests.Steps.Execution;

/// <summary>A fake that loses leadership after a set number of checks.</summary>
internal sealed class LimitedLeadership : ILeadership
{
    public int Left { get; set; } = int.MaxValue;

    public bool IsLeader => Left-- > 0;
}
