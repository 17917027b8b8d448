using System.Collections.Immutable;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Forecasting;

public sealed class EtcdOutlineTests
{
    [Theory]
    [InlineData("restart 3 members one at a time", 2, 1, 0)]
    [InlineData("restart 3 members one at a time (4 restarts)", 0, 2, 1, 0)]
    public void Outline_counts_each_restarted_member_once(string expected, params int[] members)
    {
        var live = EtcdTestStates.Running(3);
        ImmutableArray<EtcdStep> restarts = [.. members.Select(index => new EtcdStep.UpdateMember(index, null, new(3, 5, 16), false))];

        var outline = EtcdOutline.Summarize([.. restarts.Select(step => PlannedStep.FromStep(step, live, []))], restarts);

        Assert.Equal(expected, Assert.Single(outline));
    }
}
