using GitOpsOperator.Domains.Etcd.Live.Timers;
using GitOpsOperator.Domains.Etcd.Planning.Membership;
using GitOpsOperator.Domains.Etcd.Planning.Ownership;
using GitOpsOperator.Domains.Etcd.Planning.Recovery;
using GitOpsOperator.Domains.Etcd.Planning.Security;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Decides the next step for an etcd cluster. The planner is a pure function that uses no clock or network. Its only state is the cluster
/// record in <see cref="EtcdLive"/>. The planner can be called at any time, regardless of which earlier steps completed.
/// </summary>
public static class EtcdPlanner
{
    /// <summary>The rule IDs in evaluation order.</summary>
    public static ImmutableArray<string> RuleIds => [.. PlannerRules.All.Select(rule => rule.Id)];

    public static Planner<EtcdLive, EtcdStep> Create(EtcdDesired desired, EtcdHashes hashes)
    {
        // A tombstone in the cluster record means that the deletion has started, so the operator must not recreate any member.
        var isDeleted = desired is { IsFromGit: false, Tombstone: not null };
        return new(live => Decide(desired, live, hashes))
        {
            DecideInstead = (live, mayRun) => DecideWhilePostponed(desired, live, hashes, step => !isDeleted && mayRun(step)),
            ListWrites = (live, step) => new EtcdDryRun(new(desired, live, hashes)).List(step),
            ListBackupWrites = live => EtcdDryRun.ListBackup(desired, live, hashes),
            AwaitFirstUpload = live =>
                live.Record is { Hibernates: false, Deleted: null } record
                    ? ScheduledSnapshots.FindSchedule(record)?.AwaitFirstUpload<EtcdStep>()
                    : null,
            FindReplacement = (live, step) => new EtcdReplacements(desired, live).FindPodReplacement(step),
            FindProposedPod = live => new EtcdReplacements(desired, live).FindProposedPod(),
            FindViolation = (live, step) => live.Policy is { } policy ? new EtcdPolicy(policy, desired, live).FindViolation(step) : null,
        };
    }

    public static Decision<EtcdStep> DecideNextStep(EtcdDesired desired, EtcdLive live) =>
        Decide(desired, live, EtcdHashes.Rendered).Decision;

    /// <summary>
    /// Returns the decision and the ID of the rule that made the decision. The ID is <c>converged</c> if no rule returned a decision.
    /// </summary>
    public static (Decision<EtcdStep> Decision, string Rule) Decide(EtcdDesired desired, EtcdLive live, EtcdHashes hashes) =>
        Decide(desired, live, hashes, QuorumGateChecks.CheckStep);

    /// <summary>
    /// Decides the next step, using the quorum safety checks that the caller provides. Tests pass checks that allow every step, to prove
    /// that the model checker detects the resulting safety violations.
    /// </summary>
    internal static (Decision<EtcdStep> Decision, string Rule) Decide(
        EtcdDesired desired,
        EtcdLive live,
        EtcdHashes hashes,
        QuorumGate gate
    )
    {
        var context = new EtcdPlanningContext(desired, live, hashes, gate);
        var (decision, rule, _) = SelectionMode.Normal.SelectDecision(context, PlannerRules.All);
        if (decision is null || rule is null)
        {
            return (new Decision<EtcdStep>.Converged(), RuleTable<EtcdPlanningContext, EtcdStep>.Converged);
        }

        // A cluster can be blocked for months, and members and clients reject expired certificates.
        var isBlocked = decision is Decision<EtcdStep>.Blocked or Decision<EtcdStep>.Refused;
        var mayRenew = isBlocked && !rule.HasAnyTrait(RuleTraits.StopsRenewal);
        if (mayRenew && CertificateRules.DecideCertificateRenewal(context) is { } renewal)
        {
            return (renewal, PlannerRules.Certificates);
        }

        return (decision, rule.Id);
    }

    /// <summary>
    /// Decides which work can proceed while the next step is postponed or refused. Returns null if there is no such work.
    /// </summary>
    public static (Decision<EtcdStep> Decision, string Rule)? DecideWhilePostponed(
        EtcdDesired desired,
        EtcdLive live,
        EtcdHashes hashes,
        Func<EtcdStep, bool> mayRun
    )
    {
        if (live.Record is null)
        {
            return null;
        }

        var context = new EtcdPlanningContext(desired, live, hashes, QuorumGateChecks.CheckStep) { IsPostponed = true };
        if (CertificateRules.DecideCertificateRenewal(context) is { } renewal && mayRun(renewal.Step))
        {
            return (renewal, PlannerRules.Certificates);
        }

        // Under a full quota, a replacement's certificate needs the place of the lost member's Secret.
        var lacksSecret =
            live.Membership is not null
            && live.Refusals.Any(refusal => refusal.FailedStep is EtcdStep.CertificateStep(CertificateChange.IssueCertificate));
        if (lacksSecret && CertificateRules.DecideOrphanedCertificateDeletion(context) is { } deletion && mayRun(deletion.Step))
        {
            return (deletion, PlannerRules.Certificates);
        }

        var mode = SelectionMode.ForPostponedStep(context, mayRun);
        var selection = mode.SelectDecision(context, PlannerRules.All);
        var isRestoreWithheld = selection is { Decision: null, Rule.Traits: RuleTraits.Restores };
        if (isRestoreWithheld)
        {
            selection = PendingRestoreRules.SelectMaintenance(context, mode);
        }

        return selection is { Decision: { } decision, Rule: { } rule } ? (decision, rule.Id) : null;
    }

    internal static EtcdPlanningContext CreateContext(EtcdDesired desired, EtcdLive live) =>
        new(desired, live, EtcdHashes.Rendered, QuorumGateChecks.CheckStep);
}
