using GitOpsOperator.Sandbox.History;
using static GitOpsOperator.Sandbox.History.LeaseCall;
using static GitOpsOperator.Sandbox.History.LeaseOutcome;

namespace GitOpsOperator.Sandbox.Tests.History;

/// <summary>
/// Tests the checker with lease histories that are known to be valid or invalid. Every lease has a TTL of ten seconds, and every call takes
/// 100 ms.
/// </summary>
public sealed class LeaseHistoryTests
{
    private static readonly string Key = LeaseEvent.FormatKey(1);

    [Fact]
    public void Key_present_while_renewed_and_absent_after_revocation_is_valid()
    {
        var result = Verify(At(0, Grant), At(1, Attach), At(4, Renew), At(13, Read), At(14, Revoke), At(15, Read, Gone));

        Assert.True(result.Holds);
        Assert.Equal((1, 1), (result.Leases, result.Demanded));
    }

    [Fact]
    public void Key_missing_despite_timely_renewal_is_flagged_as_expired_early() =>
        Assert.Equal([Key], Verify(At(0, Grant), At(1, Attach), At(4, Renew), At(13, Read, Gone)).EndedEarly);

    [Fact]
    public void Early_expiry_is_tolerated_on_etcd_releases_known_for_it() =>
        Assert.True(LeaseHistory.Of([At(0, Grant), At(1, Attach), At(4, Renew), At(13, Read, Gone)]).Verify(["3.4.23", "3.5.30"]).Holds);

    [Theory]
    [InlineData(13.95)] // The response arrives after the lease has expired.
    [InlineData(20)]
    public void Lease_may_expire_without_further_renewal(double read) =>
        Assert.True(Verify(At(0, Grant), At(1, Attach), At(4, Renew), At(read, Read, Gone)).Holds);

    [Fact]
    public void Late_renewal_does_not_guarantee_the_key() =>
        Assert.True(Verify(At(0, Grant), At(1, Attach), At(10, Renew), At(11, Read, Gone)).Holds);

    [Fact]
    public void Key_may_be_present_or_absent_after_a_revocation_with_unknown_outcome()
    {
        Assert.True(Verify(At(0, Grant), At(1, Attach), At(2, Revoke, Unknown), At(3, Read, Gone)).Holds);
        Assert.True(Verify(At(0, Grant), At(1, Attach), At(2, Revoke, Unknown), At(3, Read)).Holds);
    }

    [Fact]
    public void Key_present_after_revocation_is_flagged() =>
        Assert.Equal([Key], Verify(At(0, Grant), At(1, Attach), At(2, Revoke), At(3, Read)).Stayed);

    [Fact]
    public void Key_present_long_after_expiry_under_one_leader_is_flagged()
    {
        Assert.True(Verify(At(0, Grant), At(1, Attach), At(35, Read)).Holds);
        Assert.Equal([Key], Verify(At(0, Grant), At(1, Attach), At(45, Read)).Stayed);
    }

    [Fact]
    public void Leader_change_restarts_the_expiry_deadline()
    {
        Assert.True(Verify(At(0, Grant), At(1, Attach), At(30, Read, term: 3), At(45, Read, term: 3)).Holds);
        Assert.Equal([Key], Verify(At(0, Grant), At(1, Attach), At(30, Read, term: 3), At(75, Read, term: 3)).Stayed);
    }

    [Fact]
    public void Renewal_with_unknown_outcome_may_take_effect_at_any_time() =>
        Assert.True(Verify(At(0, Grant), At(1, Attach), At(4, Renew, Unknown), At(60, Read)).Holds);

    [Fact]
    public void Renewal_that_a_deposed_leader_may_have_acknowledged_does_not_extend_the_lease()
    {
        Assert.True(Verify(At(0, Grant), At(1, Attach), At(2, Read), At(8, Renew), At(13, Read, Gone, term: 3)).Holds);
        Assert.True(Verify(At(0, Grant), At(1, Attach), At(3, Read, term: 3), At(8, Renew), At(14, Read, Gone, term: 3)).Holds);
    }

    [Fact]
    public void Election_does_not_shorten_a_lease_that_was_renewed_under_a_confirmed_leader() =>
        Assert.Equal([Key], Verify(At(0, Grant), At(1, Attach), At(8, Renew), At(9, Read), At(17, Read, Gone, term: 3)).EndedEarly);

    private static LeaseEvent At(double seconds, LeaseCall call, LeaseOutcome outcome = Ok, ulong term = 2) =>
        new(1, call, outcome, (long)(seconds * 1000), (long)(seconds * 1000) + 100, 10, outcome == Unknown ? 0 : term);

    private static LeaseResult Verify(params LeaseEvent[] events) => LeaseHistory.Of(events).Verify(["3.5.16"]);
}
