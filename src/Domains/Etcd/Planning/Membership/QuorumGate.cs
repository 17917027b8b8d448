using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>Checks whether a step that changes etcd may run now.</summary>
internal delegate GateResult QuorumGate(EtcdPlanningContext context, IGatedStep step);

/// <summary>The safety checks that precede every step that changes etcd's membership or leader.</summary>
internal static class QuorumGateChecks
{
    public static GateResult CheckStep(EtcdPlanningContext context, IGatedStep step) =>
        new([
            CheckMembership(context),
            CheckClusterId(context),
            CheckLeader(context),
            CheckLearners(context, step),
            CheckAlarms(context, step),
            CheckVotersRespond(context, step),
            CheckQuorumAfterStep(context, step),
            CheckStability(context, step),
        ]);

    private static GateCheck CheckMembership(EtcdPlanningContext context) =>
        context.Live.Membership is { } membership
            ? Pass(EtcdBlockers.MembershipKnown, $"a linearizable read returned {Plural.Format(membership.Entries.Length, "member")}")
            : Wait(EtcdBlockers.MembershipKnown, "cannot read the member list from a quorum");

    private static GateCheck CheckClusterId(EtcdPlanningContext context)
    {
        var ids = context
            .Statuses.Select(status => status.ClusterId)
            .Append(context.Live.Membership?.ClusterId ?? 0)
            .Where(id => id != 0)
            .Distinct()
            .ToArray();
        var hasOnlyExpectedId = ids.Length == 1 && (context.Record.ClusterId is not { } recordedId || recordedId == ids[0]);
        return hasOnlyExpectedId
            ? Pass(EtcdBlockers.OneClusterId, $"all responding members report cluster ID {ids[0]:x}")
            : Block(EtcdBlockers.OneClusterId, "cluster ID mismatch: members report " + string.Join(", ", ids.Select(id => $"{id:x}")));
    }

    private static GateCheck CheckLeader(EtcdPlanningContext context)
    {
        var name = context.Leader is { } leader ? context.GetName(leader.Index) : context.ForeignLeader?.Member.Name;
        return name is not null
            ? Pass(EtcdBlockers.OneLeader, $"all responding members report {name} as the leader")
            : Wait(EtcdBlockers.OneLeader, "the responding members do not agree on a leader");
    }

    private static GateCheck CheckLearners(EtcdPlanningContext context, IGatedStep step)
    {
        // A user may have added a second learner. Promotion must still be allowed, or the two learners would block each other.
        var learners = step.Effect == GatedEffect.Promotes ? [] : context.Learners.Where(member => member.Index != step.Subject).ToArray();
        return learners.Length == 0
            ? Pass(EtcdBlockers.NoOtherLearner, "no other member is a learner")
            : Block(EtcdBlockers.NoOtherLearner, $"{context.JoinNames(learners)} is still a learner, and etcd allows only one at a time");
    }

    private static GateCheck CheckAlarms(EtcdPlanningContext context, IGatedStep step)
    {
        // A NOSPACE alarm does not block steps, because the fix is a restart with a larger quota and other changes are harmless. A corrupt
        // member could replicate its data to a new member, so the corrupt member must be removed first. A dead member may be removed even
        // during a corruption alarm.
        var isRemoval = step.Effect is GatedEffect.Removes or GatedEffect.RemovesForeign;
        var startsMember = step.Effect is GatedEffect.AddsLearner or GatedEffect.Promotes or GatedEffect.Restarts;
        var corrupt = context
            .Voters.Concat(context.Learners)
            .Where(member => step.Effect != GatedEffect.Removes && member.Index != step.Subject && AlarmRules.IsCorrupt(member));
        var corruptForeign = context.ForeignVoters.Where(member =>
            !isRemoval && member.Status?.Alarms.Contains(MemberAlarm.Corrupt) == true
        );
        var mayCopyCorruption = startsMember && AlarmRules.IsUnknownMemberCorrupt(context);
        string[] alarms =
        [
            .. corrupt.Select(member => $"{context.GetName(member.Index)} {MemberAlarm.Corrupt}"),
            .. corruptForeign.Select(member => $"{member.Member.Name} {MemberAlarm.Corrupt}"),
            .. mayCopyCorruption ? [$"{MemberAlarm.Corrupt} on an unidentified member"] : Array.Empty<string>(),
        ];
        return alarms.Length == 0
            ? Pass(EtcdBlockers.NoAlarm, "no corruption alarm blocks this step")
            : Block(EtcdBlockers.NoAlarm, $"etcd has active alarms: {string.Join(", ", alarms)}");
    }

    private static GateCheck CheckVotersRespond(EtcdPlanningContext context, IGatedStep step)
    {
        // Before 3.5.30, 3.6.11 and 3.7, etcd rejects a new member while any member is down, so the failed member must be removed first.
        // While a member is down, no other member is restarted and no healthy member is removed. The member that is down may be restarted
        // or removed.
        var unhealthy = context.UnhealthyVoters;
        var foreign = context.ForeignVoters.Where(member => !member.IsHealthy).ToArray();
        var isAnotherVoterDown = unhealthy.Any(member => member.Index != step.Subject) || foreign.Length > 0;
        var isSubjectHealthy = context.Voters.Any(member => member.Index == step.Subject && MemberHealth.IsHealthyVoter(member));
        var verb = step.Effect switch
        {
            GatedEffect.AddsLearner => "added",
            GatedEffect.Restarts when isAnotherVoterDown => "restarted",
            GatedEffect.Removes when isSubjectHealthy => "removed",
            GatedEffect.RemovesForeign when foreign.All(member => member.Id != step.ForeignSubject) => "removed",
            _ => null,
        };
        string[] names = [.. unhealthy.Select(member => context.GetName(member.Index)), .. foreign.Select(member => member.Member.Name)];
        if (verb is null || names.Length == 0)
        {
            return Pass(
                EtcdBlockers.VotersRespond,
                $"{context.HealthyCount} of {Plural.Format(context.VoterCount, "voting member")} responding"
            );
        }

        var isTransient = !unhealthy.Any(MemberHealth.IsUnresponsiveForLong) && !foreign.Any(member => member.IsUnresponsiveForLong);
        var cause = $"{string.Join(", ", names)} {(names.Length == 1 ? "is" : "are")} unresponsive";
        var message = $"no {(verb == "added" ? "new" : "healthy")} member can be {verb} while {cause}";
        return new(EtcdBlockers.VotersRespond, Ok: false, isTransient, message);
    }

    private static GateCheck CheckQuorumAfterStep(EtcdPlanningContext context, IGatedStep step)
    {
        var (voters, healthy) = CountVotersAfter(context, step);
        var message =
            $"this step leaves {healthy} of {Plural.Format(voters, "voting member")} healthy, and quorum requires "
            + $"{Quorum.GetMajority(voters)}";
        if (step.Effect == GatedEffect.Restarts && voters <= 2)
        {
            return Pass(
                EtcdBlockers.QuorumAfter,
                $"{message}. With only {Plural.Format(voters, "voting member")}, every restart causes an outage, as shown in the plan"
            );
        }

        var isPersistent =
            context.UnhealthyVoters.All(member => MemberHealth.IsUnresponsiveForLong(member) || MemberHealth.IsWiped(member))
            && context.ForeignVoters.All(member => member.IsHealthy || member.IsUnresponsiveForLong);
        return voters > 0 && healthy >= Quorum.GetMajority(voters)
            ? Pass(EtcdBlockers.QuorumAfter, message)
            : new(EtcdBlockers.QuorumAfter, Ok: false, IsTransient: !isPersistent, message);
    }

    private static (int Voters, int Healthy) CountVotersAfter(EtcdPlanningContext context, IGatedStep step)
    {
        var remaining =
            step.Effect == GatedEffect.Removes ? context.Voters.RemoveAll(member => member.Index == step.Subject) : context.Voters;
        var promoted = step.Effect == GatedEffect.Promotes ? context.Learners.Where(member => member.Index == step.Subject).ToArray() : [];
        var restartedIndex = step.Effect == GatedEffect.Restarts ? step.Subject : null;
        var foreign = context.ForeignVoters.RemoveAll(member => member.Id == step.ForeignSubject);
        return (
            remaining.Length + promoted.Length + foreign.Length,
            remaining.Count(member => member.Index != restartedIndex && MemberHealth.IsHealthyVoter(member))
                + promoted.Count(MemberHealth.IsUp)
                + foreign.Count(member => member.IsHealthy)
        );
    }

    private static GateCheck CheckStability(EtcdPlanningContext context, IGatedStep step)
    {
        // A promotion does not wait for the cluster to stabilize. The most recent change was the addition of this learner, and etcd itself
        // checks that the learner has caught up.
        if (step.Effect == GatedEffect.Promotes)
        {
            return Pass(EtcdBlockers.Settled, "promoting a learner does not require a stabilization period");
        }

        if (context.Live.Settled)
        {
            return Pass(EtcdBlockers.Settled, "membership, leader and health are stable");
        }

        return CanSkipStabilization(context, step)
            ? Pass(EtcdBlockers.Settled, "earlier restarts succeeded, and all voting members have caught up with the leader")
            : Wait(EtcdBlockers.Settled, "the cluster is still stabilizing after a change in membership, leader or health");
    }

    /// <summary>
    /// Returns whether a rolling restart may continue without waiting for the cluster to stabilize. The rollout waits only before and after
    /// the first restart, because a bad pod template causes a crash within seconds. For later restarts, the cluster has to be observed as
    /// healthy only once. etcd requires a period of stability only for membership changes.
    /// </summary>
    private static bool CanSkipStabilization(EtcdPlanningContext context, IGatedStep step) =>
        step.Effect is GatedEffect.Restarts or GatedEffect.MovesLeader
        && context.ForeignVoters.IsEmpty
        && context.Voters.Any(context.IsOutdated)
        && context.Voters.Count(member => !context.IsOutdated(member)) >= 2
        && context.Voters.All(member =>
            MemberHealth.IsHealthyVoter(member) && !MemberHealth.IsUnready(member) && context.IsCaughtUp(member)
        )
        && context.Voters.Select(member => MemberHealth.GetStatus(member)!.RaftTerm).Distinct().Count() == 1;

    private static GateCheck Pass(BlockerRule rule, string message) => new(rule, true, true, message);

    private static GateCheck Wait(BlockerRule rule, string message) => new(rule, false, true, message);

    private static GateCheck Block(BlockerRule rule, string message) => new(rule, false, false, message);
}
