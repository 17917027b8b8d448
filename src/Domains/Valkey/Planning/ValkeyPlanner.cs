using GitOpsOperator.Reconcile.Backups.Steps;
using GitOpsOperator.Reconcile.Members.Objects;
using GitOpsOperator.Reconcile.Members.Volumes;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Domains.Valkey.Planning;

/// <summary>
/// Chooses the next step. The first rule that applies decides. Repairs of the primary come first, so that no rejected write and no refused
/// manifest can delay them. Rules that only wait come after the rules that can end the wait.
/// </summary>
internal static class ValkeyPlanner
{
    private const string FinishRule = "finish";

    public static RuleTable<PlanningContext, ValkeyStep> Rules { get; } =
        // These three rules precede "guard", so they also run during a suspension, in which the primary can fail and the certificate can
        // expire. After a failed write of the record, the evidence waits for "retry-evidence", so that repairs can run. During a
        // suspension, it waits until that failure expires.
        new(
            new("evidence", context => context.Live.FailedStep == nameof(WriteRecord) ? null : EvidenceRules.Decide(context)),
            new("switches", LifecycleRules.DecideSuspendAndDeleteFlags),
            new("renew", ObjectRules.DecideRenewalWhileSuspended),
            // Stop if the cluster is suspended or its state is lost. After "create", every rule can rely on the record.
            new("guard", LifecycleRules.DecideSafetyBlock),
            new("delete", DeletionRules.DecideClusterDeletion),
            new("create", CreationRules.DecideRecordCreation),
            // The rules below would replace or restart the members that hibernation stops.
            new("hibernate", context => new HibernationRules(context).DecideWhileHibernating()),
            // Restore a primary, and then the roles. After a failed step, space comes first, because a full volume cannot store a role. An
            // interrupted promotion resumes, if it can, before a new failover begins. "await-primary" reports a failover that must wait.
            new("free-space", DecideExpansionAfterFailedStep),
            new("resume", RoleRules.DecideInterruptedOperation),
            new("fail-over", context => FailoverRules.Decide(context) as Decision<ValkeyStep>.Act),
            // A failed label waits for "await-reads", so that it does not starve the rules in between.
            new("reads", context =>
                context.Live.FailedStep == nameof(RouteReads) ? null : ReadRules.Decide(context) as Decision<ValkeyStep>.Act
            ),
            new("roles", RoleRules.DecideRoleRepair),
            new("wake-up", HibernationRules.DecideMemberStart),
            // Accept a new manifest before objects and pods are repaired, because it may be their fix. "refuse" reports a refusal.
            new("accept", context =>
                AcceptanceRules.Decide(context) is Decision<ValkeyStep>.Act act && context.MayRun(act.Step) ? act : null
            ),
            new("relieve-primary", RoleRules.DecideHandoverFromUnreadyPrimary),
            new("objects", context =>
                ObjectRules.DecideObjectApply(context) is var apply && ObjectRules.MayRunBeforeRepairs(context, apply) ? apply : null
            ),
            new("revert", context =>
                ObjectRules.DecideDriftRevert(context) is var revert && ObjectRules.MayRunBeforeRepairs(context, revert) ? revert : null
            ),
            new("repair-pod", context => RolloutRules.DecideFailedPodReplacement(context) as Decision<ValkeyStep>.Act),
            // Volumes, users and settings change without a restart, so they do not wait for a rollout. A failed expansion waits for
            // "retry-volumes", or for one of the waits below, so that it does not starve the rules in between.
            new("volumes", context => context.Live.FailedStep == nameof(GrowClaim) ? null : ObjectRules.DecideVolumeExpansion(context)),
            new("access", RolloutRules.DecideUserUpdate),
            new("settings", RolloutRules.DecideSettingsUpdate),
            new("retry-evidence", EvidenceRules.Decide),
            // A rotation is the fix for a lost CA, so it precedes the rule that reports one.
            new("rotate-ca", CertificateRules.DecideRotationStep),
            // No repair above can run now. Continue a restore or the bootstrap, or report what the repairs and the failover wait for.
            new("restore", context => DecideWaitOrVolumeExpansion(context, RestoreRules.Decide(context))),
            new("await-repair", context => DecideWaitOrVolumeExpansion(context, DecideRepairUnlessFailoverAwaitsApproval(context))),
            new("bootstrap", context => BootstrapRules.Decide(context) as Decision<ValkeyStep>.Act),
            new("await-primary", context =>
                DecideWaitOrVolumeExpansion(context, TemplateGuard.AddStoppedRolloutAdvice(context, FailoverRules.Decide(context)))
            ),
            // Roll out the accepted spec. A pod that already matches it is kept before the rollout would restart it. The refusal comes
            // before the rollout, because the refused manifest may withdraw the change in progress.
            new("keep-pod", RolloutRules.DecideKeptPod),
            new("refuse", AcceptanceRules.Decide),
            new("additional-service", ObjectRules.DecideAdditionalServiceChange),
            new("roll-out", context => RolloutRules.Decide(context) as Decision<ValkeyStep>.Act),
            // Report what the bootstrap or the rollout waits for. The manifest counts as applied only after these waits.
            new("await-bootstrap", context => DecideWaitOrVolumeExpansion(context, BootstrapRules.Decide(context))),
            new("await-members", context =>
                DecideWaitOrVolumeExpansion(context, TemplateGuard.AddStoppedRolloutAdvice(context, RolloutRules.Decide(context)))
            ),
            new("retry-volumes", ObjectRules.DecideVolumeExpansion),
            new("await-reads", ReadRules.Decide),
            new("await-rotation", CertificateRules.DecideRotation),
            new("start-hibernation", context => new HibernationRules(context).DecideStart()),
            new(FinishRule, CompletionRules.DecideRolloutCompletion),
            new("hibernation-awaited", context => new HibernationRules(context).DecideWait())
        );

    /// <param name="decideBackup">Receives the rules' decision, or null while their step cannot run.</param>
    public static Planner<ValkeyLive, ValkeyStep> Create(
        ValkeyDesired desired,
        bool isForLoop = false,
        Func<ValkeyLive, Decision<ValkeyStep>?, BackupStep?>? decideBackup = null,
        KubernetesView? view = null
    )
    {
        (Decision<ValkeyStep>, string)? FindBackup(ValkeyLive live, Decision<ValkeyStep>? decision) =>
            decideBackup?.Invoke(live, decision) is { } step ? (new Decision<ValkeyStep>.Act(step), "backup") : null;

        return new(live =>
        {
            var choice = Rules.Decide(new(desired, live, isForLoop));
            return FindBackup(live, choice.Decision) ?? choice;
        })
        {
            DecideInstead = (live, mayRun) =>
            {
                var decision = DecideInstead(new(desired, live, isForLoop) { MayRun = mayRun });
                var backup = decision is Decision<ValkeyStep>.Act ? null : FindBackup(live, decision);
                return backup ?? (decision is null ? null : (decision, "repair"));
            },
            ListWrites = (live, step) => new ValkeyDryRun(desired, live).List(step.ListWrites(live)),
            FindReplacement = (live, step) => ValkeyReplacements.Find(desired, live, step),
            FindProposedPod = live => ValkeyReplacements.FindProposedPod(desired, live, view),
            FindViolation = (live, step) => FindViolation(desired, live, step),
        };
    }

    public static PolicyViolations CheckPolicy(ValkeyDesired desired, ValkeyLive live) =>
        new(live.Policy ?? desired.Manifest.Policy, "Valkey", desired.Manifest with { Spec = live.Record?.Spec ?? desired.Spec });

    /// <summary>Steps use the record even while Git has a manifest, and a user of the namespace may have edited the record.</summary>
    private static Finding? FindViolation(ValkeyDesired desired, ValkeyLive live, ValkeyStep step)
    {
        if (live.Policy is null && step is WriteRecord or Common(BackupStep))
        {
            return null;
        }

        var violations = CheckPolicy(desired, live);
        var mayCreatePod = step is AddReplica or RestartMember || step.FindTarget(live)?.Split('/')[0] is "StatefulSet" or "Pod";
        var appliesService = step.FindTarget(live) == $"Service/{live.Names.ClientService}";
        return violations.Cluster ?? (mayCreatePod ? violations.Pods : null) ?? (appliesService ? violations.OpenService : null);
    }

    /// <summary>The rules for objects and volumes skip a refused write. After any other refusal, only repairs continue.</summary>
    private static Decision<ValkeyStep>? DecideInstead(PlanningContext context)
    {
        var (decision, rule) = Rules.Decide(context);
        if (rule == FinishRule && decision is Decision<ValkeyStep>.Act(WriteRecord))
        {
            return new Decision<ValkeyStep>.Converged();
        }

        if (decision is not Decision<ValkeyStep>.Act(var step) || context.MayRun(step))
        {
            return decision;
        }

        var isManaged = LifecycleRules.DecideSafetyBlock(context) is null && context.Live.Record is { IsDeleted: false };
        return (isManaged ? DecideRepair(context) : null) switch
        {
            Decision<ValkeyStep>.Act repair when !context.MayRun(repair.Step) => null,
            null when isManaged => AcceptanceRules.Decide(context) as Decision<ValkeyStep>.Refused,
            var repair => repair,
        };
    }

    /// <summary>A cluster whose deletion waits for a maintenance window keeps serving, so it keeps its failover.</summary>
    public static Decision<ValkeyStep>? DecideRepair(PlanningContext context) =>
        context.Live.Record is null or { Hibernates: true }
            ? null
            : RoleRules.DecideInterruptedOperation(context)
                ?? FailoverRules.Decide(context)
                ?? RoleRules.DecideRoleRepair(context)
                ?? RoleRules.DecideHandoverFromUnreadyPrimary(context)
                ?? ObjectRules.DecideVolumeExpansion(context)
                ?? ReadRules.Decide(context) as Decision<ValkeyStep>.Act;

    /// <summary>A failover can end an outage without the repair, so its approval comes first.</summary>
    private static Decision<ValkeyStep>? DecideRepairUnlessFailoverAwaitsApproval(PlanningContext context)
    {
        var repair = ObjectRules.DecideObjectApply(context)
            ?? ObjectRules.DecideDriftRevert(context)
            ?? RolloutRules.DecideFailedPodReplacement(context);
        if (repair is null)
        {
            return null;
        }

        if (FailoverRules.Decide(context)?.Blocker is { } failoverBlocker && failoverBlocker.NeedsApproval())
        {
            return repair.Blocker is { } repairBlocker ? DecideCombinedBlock(failoverBlocker, "a repair is blocked", repairBlocker) : null;
        }

        return repair;
    }

    /// <summary>A failed expansion may be the reason for a wait, so it is repeated and reported unless it would hide an approval.</summary>
    private static Decision<ValkeyStep>? DecideWaitOrVolumeExpansion(PlanningContext context, Decision<ValkeyStep>? decision) =>
        DecideWaitOrRefusal(context, decision) switch
        {
            null => null,
            { Blocker: { } blocker } approvalBlock when blocker.NeedsApproval() => approvalBlock,
            var wait => ObjectRules.DecideVolumeExpansion(context) ?? wait,
        };

    /// <summary>The manifest in Git may be the fix for the wait, so the status shows what keeps it from being accepted.</summary>
    private static Decision<ValkeyStep>? DecideWaitOrRefusal(PlanningContext context, Decision<ValkeyStep>? wait)
    {
        if (wait is null || context.AcceptedSpec == context.Desired.Spec)
        {
            return wait;
        }

        var acceptance = AcceptanceRules.Decide(context);
        if (acceptance?.Blocker is null)
        {
            return wait;
        }

        return wait.Blocker is { } waitBlocker && waitBlocker.NeedsApproval()
            ? DecideCombinedBlock(waitBlocker, "the latest manifest is not accepted", acceptance.Blocker)
            : acceptance;
    }

    private static Decision<ValkeyStep>.Blocked DecideCombinedBlock(Blocker blocker, string subject, Blocker secondBlocker) =>
        new(
            blocker with
            {
                Remediation = $"{blocker.Remediation}. In addition, {subject}: {secondBlocker.Reason}. {secondBlocker.Remediation}",
            }
        );

    /// <summary>A full volume cannot store a role, so a failing step takes turns with a pending expansion.</summary>
    private static Decision<ValkeyStep>? DecideExpansionAfterFailedStep(PlanningContext context) =>
        context.MayLackSpace
            ? AcceptanceRules.Decide(context) as Decision<ValkeyStep>.Act ?? ObjectRules.DecideVolumeExpansion(context)
            : null;
}
