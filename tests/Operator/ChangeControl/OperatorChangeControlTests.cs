using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Reconcile.Engine.Loop;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Operator.Tests.ChangeControl;

public sealed class OperatorChangeControlTests
{
    private static readonly StepRequest Restart = new(new("etcd", "shop", "orders"), Disruptive: true, Urgent: false);

    private readonly FakeTimeProvider _time = new(new(2026, 11, 25, 12, 0, 0, TimeSpan.Zero));

    /// <summary>Disruption slots are not persisted, so a restarted operator does not know which clusters held a slot.</summary>
    [Fact]
    public void Restarted_operator_finishes_a_started_change_after_the_window_closes()
    {
        Assert.Equal("maintenance-window", Started().ReserveSlotOrDeny(Restart)?.Rule.Id);
        Assert.Null(Started().ReserveSlotOrDeny(Restart with { HasStarted = true }));
    }

    [Fact]
    public void Stop_switch_also_blocks_a_change_that_has_already_started()
    {
        var denied = new Denied(ChangeControlBlockers.OperatorStopped, "storage is being moved", "Resume");

        Assert.Equal(denied, Started(denied).ReserveSlotOrDeny(Restart with { HasStarted = true }));
    }

    [Fact]
    public void Superseded_manifest_postpones_only_a_planned_disruption_that_has_not_begun()
    {
        _time.Advance(TimeSpan.FromHours(11));
        var held = new Denied(ChangeControlBlockers.WaveNotStarted, "the canary is not done", "Wait");
        var restart = Restart with { SupersededDenial = held };

        Assert.Equal(held, Started().ReserveSlotOrDeny(restart));
        Assert.Null(Started().ReserveSlotOrDeny(restart with { HasStarted = true }));
        Assert.Null(Started().ReserveSlotOrDeny(restart with { Urgent = true }));
        Assert.Null(Started().ReserveSlotOrDeny(restart with { Disruptive = false }));
        var changing = Started();
        Assert.Null(changing.ReserveSlotOrDeny(Restart));
        Assert.Null(changing.ReserveSlotOrDeny(restart));
    }

    private OperatorChangeControl Started(Denied? stopped = null)
    {
        var changes = new ChangeSignal();
        var night = new MaintenanceWindowConfiguration { Cron = "0 22 * * *", Duration = TimeSpan.FromHours(4) };
        var windows = new MaintenanceWindows([night.Window], _time);
        return new(() => stopped, new(limit: 5, changes, _time), _ => windows, changes);
    }
}
