using GitOpsOperator.Domains.Etcd.Planning.Recovery;
using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning;

/// <summary>
/// Runs the planner on only the state that the observer can see. The etcd member list is unavailable without quorum, for example during
/// hibernation. Responses from discarded members are ignored.
/// </summary>
internal static class ObservedStateWalk
{
    private const int MaxTurns = 1000;

    /// <summary>Runs the planner until no work remains or <paramref name="stop"/> returns true, and returns the resulting state.</summary>
    /// <param name="look">A callback that receives each observed state and the planner's decision for it.</param>
    public static EtcdLive Until(
        EtcdDesired desired,
        EtcdLive live,
        EtcdHashes hashes,
        Func<EtcdLive, bool>? stop = null,
        Action<EtcdLive, Decision<EtcdStep>>? look = null
    )
    {
        var model = new EtcdModel(desired, hashes);
        for (var turn = 0; turn < MaxTurns; turn++)
        {
            var seen = See(desired, live);
            if (stop?.Invoke(seen) == true)
            {
                return live;
            }

            var decision = EtcdPlanner.Decide(desired, seen, hashes).Decision;
            look?.Invoke(seen, decision);
            var next = decision switch
            {
                Decision<EtcdStep>.Act act => model.ApplyTo(live, act.Step),
                Decision<EtcdStep>.Progress => model.Advance(live),
                _ => live,
            };
            if (ReferenceEquals(next, live))
            {
                return live;
            }

            live = next;
        }

        throw new InvalidOperationException("It does not come to rest");
    }

    public static EtcdLive See(EtcdDesired desired, EtcdLive live) =>
        HistoryChoice.MaskDiscardedMembers(desired, ObservableStateValidator.Checked(EtcdModel.SimulateObservation(live)));
}
