using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Specs;
using static GitOpsOperator.Domains.Etcd.Planning.RuleAnswers;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// A cluster that nobody needs for a while: its members are stopped, and their volumes, addresses and secrets stay. They come back all at
/// once, each with its own data and none as a new one, so that nobody has to found anything.
/// </summary>
internal static class HibernationRules
{
    public static Decision<EtcdStep>? Hibernate(EtcdPlanningContext context) =>
        (context.Desired.Spec.Hibernate, context.Record.Hibernates) switch
        {
            (false, false) => null,
            (false, true) => Wake(context),
            (true, true) when context.Live.Snapshot is { Terminating: false, Uid: var done } => new Act(new EtcdStep.EndSnapshot(done)),
            (true, true) => ObjectRules.DeleteObjects(
                context,
                context.Live.Members.OrderByDescending(member => member.Index),
                withClaims: false
            )
                ?? (Decision<EtcdStep>?)RestoreRequest.RestoreRefused(context)
                ?? new Converged(),

            _ => MayBegin(context) ? Begin(context) : null,
        };

    /// <summary>Waits where nothing else is left to do and the members still run, although git says that they are to stop.</summary>
    public static Progress? HibernationAwaited(EtcdPlanningContext context) =>
        context.Desired.Spec.Hibernate && !context.Record.Hibernates
            ? new("the members to agree on a leader and to say their version, before they are stopped")
            : null;

    /// <summary>
    /// A document that is refused or held back stops nobody. What is broken or half done would be so in the end as well, and nobody would
    /// see it.
    /// </summary>
    private static bool MayBegin(EtcdPlanningContext context) =>
        context.Accepted.Spec.Hibernate
        && context.Record is { ClusterId: not null, Intent: null, Import: null, DowngradedFrom: null }
        && context.Live.Membership is not null
        && context.Leader is not null
        && context.HealthyVoters >= context.Record.Voters
        && context.Learners.IsEmpty
        && !context.Voters.Any(context.IsOutdated);

    /// <summary>A document of which a part is refused wakes nobody: nothing of it is applied.</summary>
    private static Decision<EtcdStep> Wake(EtcdPlanningContext context)
    {
        if (VersionChangeRules.ChangeRefused(context) is { } refused)
        {
            return refused;
        }

        // All members ran the accepted release when they were stopped, whatever the record of an earlier operator says.
        var awake = context.Record with
        {
            Hibernates = false,
            Unreached = context.Desired.Mode == DriftMode.Report,
            DowngradedFrom = null,
        };
        if (awake.Accepted is { Spec: { Hibernate: true } spec } accepted)
        {
            // Else the cluster would fall asleep again if the operator were started anew and could not use the document.
            awake = awake with
            {
                Accepted = accepted.InPart(spec with { Hibernate = false }),
            };
        }

        return Write(context, awake, "the members come back with what their volumes hold");
    }

    /// <summary>While they sleep nobody would notice that a volume is lost.</summary>
    private static Decision<EtcdStep>? Begin(EtcdPlanningContext context)
    {
        var purpose = $"{PlanText.ShortCommit(context.Desired.Source.Commit)}-before-hibernation";
        if (context.Record.Snapshot?.For == purpose && !context.Record.SnapshotDue)
        {
            return SnapshotRules.TakeAgain(context)
                ?? Write(
                    context,
                    context.Record with
                    {
                        Hibernates = true,
                    },
                    "the members are stopped, as git says; their volumes are kept"
                );
        }

        var member = context.Voters.OrderBy(voter => voter.Index == context.Leader?.Index).First();
        return member is { Pod.Image: { } image } && MemberHealth.VersionOf(member) is { } of
            ? KeptSnapshots.Keep(
                context,
                $"{purpose}.db",
                "the snapshot before hibernation",
                "or put spec.hibernate back",
                KeptSnapshots.Take(context, $"{purpose}.db", member.Index, of, image),
                kept => KeptSnapshots.WithKept(context, kept, of) with { SnapshotDue = false }
            )
            : null;
    }
}
