using GitOpsOperator.Drift.Comparison;
using static GitOpsOperator.Domains.Valkey.Tests.ValkeyTestStates;

namespace GitOpsOperator.Domains.Valkey.Tests.Drifts;

public sealed class RoleDriftTests
{
    [Theory]
    [InlineData(false, DriftClass.Domain)]
    [InlineData(true, DriftClass.NotChecked)]
    public void Wrong_role_is_drift_unless_the_member_has_restarted_with_it(bool hasRestarted, DriftClass expected)
    {
        var desired = Desire();
        var live = Converge(desired);
        var memory = new RoleMemory();
        Assert.Empty(new ValkeyStateDrift(desired, live, live.Record!, memory).Detect());

        var server = live.Slots[1].Server!;
        live = live.WithMember(1, member =>
            member with
            {
                Server = server with { Follows = null, RunId = hasRestarted ? "new" : server.RunId },
            }
        );

        Assert.Equal(expected, Assert.Single(new ValkeyStateDrift(desired, live, live.Record!, memory).Detect()).Class);
    }
}
