using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Specs;
using static GitOpsOperator.Domains.Etcd.Planning.RuleAnswers;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>What somebody has changed of the live cluster: reverted, or in mode <c>report</c> only reported.</summary>
internal static class DriftRules
{
    /// <summary>
    /// Rules by which the operator looks after certificates, backups and the members' files. None of them answers a change that somebody
    /// has made of the live cluster.
    /// </summary>
    internal static readonly ImmutableHashSet<string> Duties =
    [
        "certificates",
        "snapshot-over",
        "size-reached",
        "room-meanwhile",
        "make-room",
        "space-again",
        "release-volume",
        "maintain",
        "certificate-of-nobody",
        "retire-authority",
    ];

    /// <summary>Rules that put back what somebody has changed, and on which no other rule depends.</summary>
    internal static readonly ImmutableHashSet<string> Reverting =
    [
        "shared-objects",
        "network-policy",
        "seal",
        "restore-member",
        "revert-drift",
        "cancel-downgrade",
        "client-labels",
        "users-meanwhile",
        "authentication",
    ];

    /// <summary>Rules that restart members one by one, which mode <c>report</c> lets them do for other authorities alone.</summary>
    internal static readonly ImmutableHashSet<string> Restarting = ["update-failed", "update-in-flight", "roll"];

    public static Act? Revert(EtcdPlanningContext context) =>
        context.Live.Drifts.FirstOrDefault(fact => fact.Reverts) is { } fact
            ? new(
                new EtcdStep.RevertDrift(
                    fact.Target,
                    context.Live.Members.Select(m => (int?)m.Index).FirstOrDefault(index => IsOf(context.Names, index!.Value, fact.Target)),
                    context.MinAvailable
                )
            )
            : null;

    private static bool IsOf(EtcdNames names, int index, string target) =>
        target == $"StatefulSet/{names.Member(index)}" || target == $"ConfigMap/{names.Boot(index)}" || target == $"Pod/{names.Pod(index)}";

    /// <summary>Nothing that git says is under way, and the mode lets nothing else be changed.</summary>
    public static bool IsReportOnly(EtcdPlanningContext context) =>
        context.Desired.KeepsChanges(context.Live) && context.Intent is null or EtcdIntent.Update;

    /// <summary>
    /// Decides among what the rules would do: a duty is done, and what would revert a change of the live cluster is only reported. Such a
    /// change may stay for months, so it keeps no duty from being done. Where a member would be replaced, that comes before all else, and
    /// nothing is done.
    /// </summary>
    /// <param name="decisions">In the order of the rules.</param>
    public static Decision<EtcdStep>? DecideInReportMode(
        EtcdPlanningContext context,
        IEnumerable<(Decision<EtcdStep> Decision, string Rule)> decisions
    )
    {
        var isRestarting = context.Intent is not null || HasOtherTrust(context);
        Blocked? notDone = null;
        foreach (var (decision, rule) in decisions)
        {
            if (decision is not Act { Step: var step })
            {
                return isRestarting ? decision : notDone ?? decision;
            }

            if (Duties.Contains(rule) || (isRestarting && Restarting.Contains(rule)))
            {
                return decision;
            }

            notDone ??= NotDone(context, step);
            if (!Reverting.Contains(rule))
            {
                return notDone;
            }
        }

        return notDone;
    }

    /// <summary>
    /// Whether the authorities of a member were replaced, or renewed with their keys. Once the old ones have expired it accepts nobody.
    /// </summary>
    private static bool HasOtherTrust(EtcdPlanningContext context) =>
        context.Accepted.Transport.TrustDigest is { } trusted
        && context.Live.Members.Any(member => member.StatefulSet?.TrustDigest is { } made && made != trusted);

    private static Blocked NotDone(EtcdPlanningContext context, EtcdStep step) =>
        new(
            ReconcileBlockers.ReportOnly,
            $"the mode is report, so this is not done: {step.Describe(context.Live).Sentence}",
            "Set spec.mode to correct, or change the live cluster back by hand"
        );

    public static Decision<EtcdStep>? Reached(EtcdPlanningContext context) =>
        context.Record.Unreached
        && context.Intent is null
        && ObjectRules.ClientServiceRefused(context) is null
        && (context.Record.Accepted == context.Desired.Source || VersionChangeRules.ChangeRefused(context) is not null)
            ? Write(
                context,
                context.Record with
                {
                    Unreached = false,
                },
                "what git says is reached; changes of the live cluster are only reported from now on"
            )
            : null;

    /// <summary>A document that changes nothing but the mode is reached already, unless the one before it is half way.</summary>
    public static bool IsUnreached(EtcdPlanningContext context) =>
        context.Desired.Mode == DriftMode.Report
        && (
            context.Record.Unreached
            || IsHalfWay(context)
            || context.Accepted.Spec with { Mode = null } != context.Desired.Spec with { Mode = null }
        );

    /// <summary>Whether members are still to be restarted, added or removed. One that was lost is none of these.</summary>
    private static bool IsHalfWay(EtcdPlanningContext context) =>
        context.Voters.Any(context.IsOutdated) || (context.Record.Voters > 0 && context.Record.Voters != context.Accepted.Spec.Size);
}
