using GitOpsOperator.Reconcile.Decisions.Steps;

namespace GitOpsOperator.Domains.Etcd.Tests.Steps.Execution;

public sealed class StepLimitTests
{
    [Fact]
    public void Maintenance_steps_outlast_their_etcd_calls()
    {
        IStep<EtcdLive>[] steps = [new EtcdStep.Compact(), new EtcdStep.Defragment(0)];

        Assert.All(steps, step => Assert.True(step.TimeLimit > EtcdEndpoint.LongDeadline));
    }
}
