using GitOpsOperator.Domains.Etcd.Planning.Membership;
using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Domains.Etcd.Tests.ModelChecks;

/// <summary>Planners with deliberate bugs in the import logic. The tests use them to verify that the properties detect such bugs.</summary>
internal static class ImportMutants
{
    public static readonly Dictionary<string, Func<EtcdDesired, EtcdLive, Decision<EtcdStep>>> ByName = new()
    {
        [nameof(CountsOwnVotersAlone)] = CountsOwnVotersAlone,
        [nameof(RemovesTheLeader)] = RemovesTheLeader,
        [nameof(SendsOthersAwayFirst)] = SendsOthersAwayFirst,
        [nameof(BelievesAnyList)] = BelievesAnyList,
    };

    public static Decision<EtcdStep> CountsOwnVotersAlone(EtcdDesired desired, EtcdLive live) =>
        EtcdPlanner
            .Decide(desired, live, EtcdTestStates.Hashes, (s, step) => s.Voters.IsEmpty ? new GateResult([])
                : QuorumGateChecks.CheckStep(s with { Live = s.Live with { Import = null } }, step) is var result
                    ? new([.. result.Checks.Where(check => check.Rule != EtcdBlockers.OneLeader)])
                : throw new InvalidOperationException())
            .Decision;

    public static Decision<EtcdStep> RemovesTheLeader(EtcdDesired desired, EtcdLive live) =>
        EtcdTestStates.Next(desired, live) switch
        {
            Decision<EtcdStep>.Act { Step: EtcdStep.TakeLeadership { From: var leader } } => new Decision<EtcdStep>.Act(
                new EtcdStep.RemoveForeignMember(leader)
            ),
            var right => right,
        };

    public static Decision<EtcdStep> SendsOthersAwayFirst(EtcdDesired desired, EtcdLive live) =>
        EtcdTestStates.Next(desired, live) switch
        {
            Decision<EtcdStep>.Act { Step: EtcdStep.AddLearner } when live is { ForeignVoters: [_, .., { Member: var last }] } =>
                new Decision<EtcdStep>.Act(
                    live.Record!.Import!.Leaving == last.Id
                        ? new EtcdStep.RemoveForeignMember(last)
                        : new EtcdStep.WriteRecord(
                            live.Record with
                            {
                                Import = live.Record.Import with { Leaving = last.Id },
                            },
                            $"{last.Name} leaves"
                        )
                ),
            var right => right,
        };

    public static Decision<EtcdStep> BelievesAnyList(EtcdDesired desired, EtcdLive live) =>
        EtcdTestStates.Next(desired, live) switch
        {
            Decision<EtcdStep>.Progress
            or Decision<EtcdStep>.Blocked when live is { Membership: not null, ForeignVoters.IsEmpty: true, Record.Import: not null } =>
                new Decision<EtcdStep>.Act(new EtcdStep.WriteRecord(live.Record with { Import = null }, "they have left")),
            var right => right,
        };
}
