using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>Checks whether a step that changes etcd may run now.</summary>
internal delegate GateResult QuorumGate(EtcdPlanningContext context, IGatedStep step);

/// <summary>The safety checks that precede every step that changes etcd's membership or leader.</summary>
internal static class QuorumGateChecks
{
    public static GateResult Check(EtcdPlanningContext context, IGatedStep step) =>
        new([
            MembershipKnown(context),
            OneClusterId(context),
            OneLeader(context),
            NoOtherLearner(context, step),
            NoAlarm(context, step),
            VotersAnswer(context, step),
            QuorumAfter(context, step),
            Settled(context, step),
        ]);

    private static GateCheck MembershipKnown(EtcdPlanningContext context) =>
        context.Live.Membership is { } membership
            ? Ok(EtcdBlockers.MembershipKnown, $"a linearizable read returned {Count(membership.Entries.Length, "member")}")
            : Waits(EtcdBlockers.MembershipKnown, "cannot read the member list from a quorum");

    private static GateCheck OneClusterId(EtcdPlanningContext context)
    {
        var ids = context
            .Statuses.Select(status => status.ClusterId)
            .Append(context.Live.Membership?.ClusterId ?? 0)
            .Where(id => id != 0)
            .Distinct()
            .ToArray();
        return ids.Length == 1 && (context.Record.ClusterId is not { } latched || latched == ids[0])
            ? Ok(EtcdBlockers.OneClusterId, $"all responding members report cluster ID {ids[0]:x}")
            : Stops(EtcdBlockers.OneClusterId, "cluster ID mismatch: members report " + string.Join(", ", ids.Select(id => $"{id:x}")));
    }

    private static GateCheck OneLeader(EtcdPlanningContext context) =>
        (context.Leader is { } leader ? context.Name(leader.Index) : context.ForeignLeader?.Member.Name) is { } name
            ? Ok(EtcdBlockers.OneLeader, $"all responding members report {name} as the leader")
            : Waits(EtcdBlockers.OneLeader, "the responding members do not agree on a leader");

    private static GateCheck NoOtherLearner(EtcdPlanningContext context, IGatedStep step)
    {
        // A user may have added a second learner. Promotion must still be allowed, or the two learners would block each other.
        var others = step.Effect == GatedEffect.Promotes ? [] : context.Learners.Where(m => m.Index != step.Subject).ToArray();
        return others.Length == 0
            ? Ok(EtcdBlockers.NoOtherLearner, "no other member is a learner")
            : Stops(EtcdBlockers.NoOtherLearner, $"{context.NamesOf(others)} is still a learner, and etcd allows only one at a time");
    }

    private static GateCheck NoAlarm(EtcdPlanningContext context, IGatedStep step)
    {
        // A NOSPACE alarm does not block steps, because the fix is a restart with a larger quota and other changes are harmless. A corrupt
        // member could replicate its data to a new member, so the corrupt member must be removed first. A dead member may be removed even
        // during a corruption alarm.
        var isRemoval = step.Effect is GatedEffect.Removes or GatedEffect.RemovesForeign;
        var startsMember = step.Effect is GatedEffect.AddsLearner or GatedEffect.Promotes or GatedEffect.Restarts;
        string[] raised =
        [
            .. context
                .Voters.Concat(context.Learners)
                .Where(m => step.Effect != GatedEffect.Removes && m.Index != step.Subject && AlarmRules.IsCorrupt(m))
                .Select(m => $"{context.Name(m.Index)} {MemberAlarm.Corrupt}"),
            .. context
                .ForeignVoters.Where(m => !isRemoval && m.Status?.Alarms.Contains(MemberAlarm.Corrupt) == true)
                .Select(m => $"{m.Member.Name} {MemberAlarm.Corrupt}"),
            .. startsMember && AlarmRules.IsUnknownMemberCorrupt(context)
                ? [$"{MemberAlarm.Corrupt} on an unidentified member"]
                : Array.Empty<string>(),
        ];
        return raised.Length == 0
            ? Ok(EtcdBlockers.NoAlarm, "no corruption alarm blocks this step")
            : Stops(EtcdBlockers.NoAlarm, $"etcd has active alarms: {string.Join(", ", raised)}");
    }

    private static GateCheck VotersAnswer(EtcdPlanningContext context, IGatedStep step)
    {
        // Before 3.5.30, 3.6.11 and 3.7, etcd rejects a new member while any member is down, so the failed member must be removed first.
        // While a member is down, no other member is restarted and no healthy member is removed. The member that is down may be restarted
        // or removed.
        var unhealthy = context.UnhealthyVoters;
        var foreign = context.ForeignVoters.Where(m => !m.IsHealthy).ToArray();
        var did = step.Effect switch
        {
            GatedEffect.AddsLearner => "added",
            GatedEffect.Restarts when unhealthy.Any(m => m.Index != step.Subject) || foreign.Length > 0 => "restarted",
            GatedEffect.Removes when context.Voters.Any(m => m.Index == step.Subject && MemberHealth.IsHealthyVoter(m)) => "removed",
            GatedEffect.RemovesForeign when foreign.All(m => m.Id != step.ForeignSubject) => "removed",
            _ => null,
        };
        string[] names = [.. unhealthy.Select(m => context.Name(m.Index)), .. foreign.Select(m => m.Member.Name)];
        if (did is null || names.Length == 0)
        {
            return Ok(EtcdBlockers.VotersAnswer, $"{context.HealthyCount} of {Count(context.VoterCount, "voting member")} responding");
        }

        var isTransient = !unhealthy.Any(MemberHealth.IsUnresponsiveForLong) && !foreign.Any(m => m.IsUnresponsiveForLong);
        var cause = $"{string.Join(", ", names)} {(names.Length == 1 ? "is" : "are")} unresponsive";
        return new(
            EtcdBlockers.VotersAnswer,
            false,
            isTransient,
            $"no {(did == "added" ? "new" : "healthy")} member can be {did} while {cause}"
        );
    }

    private static GateCheck QuorumAfter(EtcdPlanningContext context, IGatedStep step)
    {
        var (voters, healthy) = After(context, step);
        var says = $"this step leaves {healthy} of {Count(voters, "voting member")} healthy, and quorum requires {Quorum.Majority(voters)}";
        if (step.Effect == GatedEffect.Restarts && voters <= 2)
        {
            return Ok(
                EtcdBlockers.QuorumAfter,
                $"{says}. With only {Count(voters, "voting member")}, every restart causes an outage, as shown in the plan"
            );
        }

        var known =
            context.UnhealthyVoters.All(m => MemberHealth.IsUnresponsiveForLong(m) || MemberHealth.IsWiped(m))
            && context.ForeignVoters.All(m => m.IsHealthy || m.IsUnresponsiveForLong);
        return voters > 0 && healthy >= Quorum.Majority(voters)
            ? Ok(EtcdBlockers.QuorumAfter, says)
            : new(EtcdBlockers.QuorumAfter, false, !known, says);
    }

    private static (int Voters, int Healthy) After(EtcdPlanningContext context, IGatedStep step)
    {
        var left = step.Effect == GatedEffect.Removes ? context.Voters.RemoveAll(m => m.Index == step.Subject) : context.Voters;
        var promoted = step.Effect == GatedEffect.Promotes ? context.Learners.Where(m => m.Index == step.Subject).ToArray() : [];
        var down = step.Effect == GatedEffect.Restarts ? step.Subject : null;
        var foreign = context.ForeignVoters.RemoveAll(m => m.Id == step.ForeignSubject);
        return (
            left.Length + promoted.Length + foreign.Length,
            left.Count(m => m.Index != down && MemberHealth.IsHealthyVoter(m))
                + promoted.Count(MemberHealth.IsUp)
                + foreign.Count(m => m.IsHealthy)
        );
    }

    private static GateCheck Settled(EtcdPlanningContext context, IGatedStep step)
    {
        // A promotion does not wait for the cluster to stabilize. The most recent change was the addition of this learner, and etcd itself
        // checks that the learner has caught up.
        if (step.Effect == GatedEffect.Promotes)
        {
            return Ok(EtcdBlockers.Settled, "promoting a learner does not require a stabilization period");
        }

        if (context.Live.Settled)
        {
            return Ok(EtcdBlockers.Settled, "membership, leader and health are stable");
        }

        return IsRollingOn(context, step)
            ? Ok(EtcdBlockers.Settled, "earlier restarts succeeded, and all voting members have caught up with the leader")
            : Waits(EtcdBlockers.Settled, "the cluster is still stabilizing after a change in membership, leader or health");
    }

    /// <summary>
    /// Returns whether a rolling restart may continue without waiting for the cluster to stabilize. The rollout waits only before and after
    /// the first restart, because a bad pod template causes a crash within seconds. For later restarts, the cluster has to be observed as
    /// healthy only once. etcd requires a period of stability only for membership changes.
    /// </summary>
    private static bool IsRollingOn(EtcdPlanningContext context, IGatedStep step) =>
        step.Effect is GatedEffect.Restarts or GatedEffect.MovesLeader
        && context.ForeignVoters.IsEmpty
        && context.Voters.Any(context.IsOutdated)
        && context.Voters.Count(member => !context.IsOutdated(member)) >= 2
        && context.Voters.All(member =>
            MemberHealth.IsHealthyVoter(member) && !MemberHealth.IsUnready(member) && context.IsCaughtUp(member)
        )
        && context.Voters.Select(member => MemberHealth.Status(member)!.RaftTerm).Distinct().Count() == 1;

    private static GateCheck Ok(BlockerRule rule, string says) => new(rule, true, true, says);

    private static GateCheck Waits(BlockerRule rule, string says) => new(rule, false, true, says);

    private static GateCheck Stops(BlockerRule rule, string says) => new(rule, false, false, says);

    private static string Count(int count, string noun) => count == 1 ? $"1 {noun}" : $"{count} {noun}s";
}
