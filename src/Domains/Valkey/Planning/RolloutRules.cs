using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Spec;
using GitOpsOperator.Domains.Valkey.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Valkey.Steps.ValkeyStep>;

namespace GitOpsOperator.Domains.Valkey.Planning;

/// <summary>Applies a planned change to one member at a time. The primary hands over its role before it restarts or leaves.</summary>
internal static class RolloutRules
{
    public static Decision<ValkeyStep>? Decide(PlanningContext context) =>
        ChooseNext(context) switch
        {
            Act(var step)
                when context is { Desired.IsFromRecord: true, Record.IsApplied: false }
                    && (step is RestartMember or SwitchOver or RemoveReplica || step.Describe(context.Live).IsDisruptive) =>
                WaitForManifest(),
            var decision => decision,
        };

    public static Decision<ValkeyStep> WaitForManifest() =>
        new Blocked(
            ReconcileBlockers.ManifestUnread,
            "the change in progress is paused, because a manifest that the operator cannot use may have withdrawn it",
            "The change continues when the operator can use the manifest in Git"
        );

    private static Decision<ValkeyStep>? ChooseNext(PlanningContext context) =>
        context.IsNew
            ? null
            : KeepFailedMember(context)
                ?? ObjectRules.DeleteRemoved(context)
                ?? CheckVersions(context)
                ?? Shrink(context)
                ?? Grow(context)
                ?? RestartReplica(context)
                ?? MovePrimary(context)
                ?? context.WaitUntilHealthy(context.Live.Members)
                ?? EncryptLink(context.Live)
                ?? ObjectRules.WaitForRemoval(
                    context,
                    context.Live.Slots.Skip(context.Record.Size).Where(slot => slot is not { Pod: null, Claim.IsForeign: true })
                )
                ?? ObjectRules.WaitForVolumes(context);

    /// <summary>A change may be the fix for a pod that cannot start, so this rule does not wait for a healthy cluster.</summary>
    public static Decision<ValkeyStep>? ReplaceFailedPod(PlanningContext context)
    {
        var failed = context
            .Live.Replicas.Prepend(context.Live.Primary)
            .FirstOrDefault(member => context.NeedsRestart(member) && (context.IsNew || (member.IsOverdue && MayReplace(member))));
        return failed is null ? null : PodStartChecks.Restart(context, failed);

        // A running server may hold the only copy of recent writes, unless the cluster has another primary or no other member.
        bool MayReplace(MemberLive member) =>
            member switch
            {
                _ when context.HasTemplateFailed => false,
                _ when Disputes.FindManualPrimary(context.Live) is not null || Disputes.IsDisputed(context.Live) => member.Pod
                    is { IsRunning: false },
                _ when context.Record.Size == 1 => member.Server is null,
                _ when member == context.Live.Primary => member.Pod is { IsRunning: false },
                _ when context.Live.HasPrimary && context.IsLeaving(member) => false,
                _ => member.IsDown && (context.Live.HasPrimary || member.Pod is { IsRunning: false }),
            };
    }

    public static Decision<ValkeyStep>? ApplySettings(PlanningContext context)
    {
        var member = context.Live.Members.FirstOrDefault(member =>
            member.Server is { IsLoading: false, Settings: { } settings } server && (server.Edits.Count > 0 || IsOutdated(settings))
        );

        // The checks cover only the recorded primary's data.
        var mayApply = !context.KeepsDrift && FailoverRules.HasUndisputedPrimary(context);
        return member is not null && mayApply && DataChecks.Check(context, context.Accepted) is null
            ? new Act(new ApplySettings(member.Index))
            : null;

        bool IsOutdated(ServerSettings settings) =>
            settings != context.Record.Settings && context.Record.Settings.ListChangesFrom(settings).Any();
    }

    /// <summary>A changed password applies in every mode. The step also stores the role, so it needs an undisputed primary.</summary>
    public static Decision<ValkeyStep>? ApplyAccess(PlanningContext context)
    {
        var outdated = context.Live.Members.FirstOrDefault(member =>
            member.Server is { IsLoading: false } server
            && (server.HasOutdatedPasswords || (server.HasOtherPermissions && !context.KeepsDrift))
        );
        return outdated is not null && FailoverRules.HasUndisputedPrimary(context) ? new Act(new ApplyAccess(outdated.Index)) : null;
    }

    /// <summary>Kubernetes ignores the tag of an image that has a digest.</summary>
    public static Decision<ValkeyStep>? CheckVersions(PlanningContext context) =>
        context.Live.Members.FirstOrDefault(member =>
            member is { Server: { } server, Pod.IsTerminating: false }
            && server.Version != context.Accepted.Version
            && !context.NeedsRestart(member)
        )
            is { } wrong
            ? new Blocked(
                ValkeyBlockers.WrongVersion,
                $"{context.GetName(wrong)} runs {wrong.Server!.Version} instead of {context.Accepted.Version}",
                "Correct spec.image, including its digest, or spec.version"
            )
            : null;

    /// <summary>Removing the member would erase the evidence against a template that no other replica could test.</summary>
    private static Decision<ValkeyStep>? KeepFailedMember(PlanningContext context) =>
        context.Accepted.Size == 1
        && TemplateGuard.FindFailure(context) is { } failure
        && (failure.Index < context.Record.Size || failure.Server is null)
        && context.IsLeaving(failure)
        && ListStaying(context).Any(context.IsOutdated)
            ? context.WaitFor(failure)
            : null;

    private static Decision<ValkeyStep>? Shrink(PlanningContext context)
    {
        var last = context.Live.Members.Last();
        if (!context.IsLeaving(last) || !ListStaying(context).All(context.Live.IsHealthy))
        {
            return null;
        }

        if (ListStaying(context).FirstOrDefault(member => member.HasEndangeredFiles) is { } endangered)
        {
            var cause = endangered.Claim is { IsTerminating: true } ? "its PVC is being deleted" : "it cannot rewrite its append-only file";
            return new Blocked(
                ValkeyBlockers.MemberDown,
                $"{context.GetName(endangered)} needs the other members, because {cause}",
                "Revert spec.size, and follow docs/valkey/repair.md"
            );
        }

        if (last != context.Live.Primary)
        {
            // A missed query must not skip the detachment.
            var wait = last is { Server: null, Pod.IsRunning: true } ? WaitUntilStable(context, []) : null;
            return wait ?? new Act(new RemoveReplica(last.Index));
        }

        // The disruption budget allows no restart until a failed member has left.
        return context.Live.Members.All(context.Live.IsHealthy) ? null : MovePrimary(context);
    }

    /// <summary>Restarts wait for a new member, because its pod could take their node, or may show that the template fails.</summary>
    private static Decision<ValkeyStep>? Grow(PlanningContext context)
    {
        if (context.Live.Joining is not { } member)
        {
            return null;
        }

        if (ObjectRules.IsStarted(context, member) && member is { Server: not null, Pod.IsTerminating: false })
        {
            return new Act(new WriteRecord(context.Record with { Size = member.Index + 1 }, $"{context.GetName(member)} has started"));
        }

        if (context.WaitUntilHealthy(context.Live.Members) is { } waitForMember)
        {
            // A restart may be the fix for a member that stays unhealthy.
            return context.Live.Members.Any(other => other.HasLastingFailure) ? null : waitForMember;
        }

        if (!ObjectRules.IsStarted(context, member))
        {
            return ObjectRules.WaitForRemoval(context, [member])
                ?? PodStartChecks.FindRejection(context)
                ?? new Act(new AddReplica(member.Index));
        }

        const string Alternative = "If the other members must make room first, revert spec.size and raise it in a later commit";
        var wait = context.WaitFor(member);
        return wait.Blocker is { } blocker ? new Blocked(blocker.Kind, blocker.Reason, $"{blocker.Remediation}. {Alternative}") : wait;
    }

    private static Decision<ValkeyStep>? RestartReplica(PlanningContext context)
    {
        var live = context.Live;
        var replica = live
            .Replicas.Where(member => !context.IsLeaving(member) && context.NeedsRestart(member))
            .MinBy(member => (live.IsHealthy(member), member.Pod!.IsReady, !member.HasLastingFailure));
        if (replica is null)
        {
            return null;
        }

        // An unhealthy replica goes first, unless the primary needs it for writes.
        var others = ListNeeded(context).Except([replica]);
        var isInUse = live.IsHealthy(replica) || live.IsLastLink(replica) || (live.IsSynchronized(replica) && !replica.HasLastingFailure);
        bool IsRestarting(MemberLive other) =>
            other == live.Primary ? other.Pod is { IsTerminating: true } : !live.IsSynchronized(other) && !other.HasLastingFailure;
        var awaited = others.Where(other => isInUse || (replica.Pod!.IsReady && IsRestarting(other)));
        return WaitUntilStable(context, awaited) ?? PodStartChecks.Restart(context, replica);
    }

    private static Decision<ValkeyStep>? MovePrimary(PlanningContext context)
    {
        var primary = context.Live.Primary;
        if (!context.IsLeaving(primary) && !context.NeedsRestart(primary))
        {
            return null;
        }

        // The primary need not be ready, because the change may be the fix for a failing sidecar.
        var replicas = ListNeeded(context).Where(member => member != primary).ToList();
        var target = Successors.Rank(context.Live, replicas).FirstOrDefault();
        if (primary.Server is { HasDiskError: true })
        {
            return context.WaitFor(primary);
        }

        if (target is null && (context.IsLeaving(primary) || (context.Accepted.Size > 1 && !primary.IsOutOfService)))
        {
            return null;
        }

        return WaitUntilStable(context, replicas)
            ?? (target is null ? PodStartChecks.Restart(context, primary) : HandOver(context, target));
    }

    /// <summary>A member that has restarted with TLS keeps its stored link, because its primary may not have had TLS yet.</summary>
    private static Act? EncryptLink(ValkeyLive live) =>
        live.Replicas.FirstOrDefault(member => !member.Server!.HasTlsLink && live.CanLinkOverTls(member.Index, live.Primary.Index))
            is { } replica
            ? new(new AttachReplica(replica.Index))
            : null;

    private static Decision<ValkeyStep> HandOver(PlanningContext context, MemberLive target)
    {
        var loss =
            $"{context.GetName(target)} could not run some commands, so a handover may lose writes. "
            + "To copy the data again instead, delete its pod while the primary serves";
        if (
            target.Server!.HasSkippedCommands && context.RequireApproval(new("skipped commands", target.Server.RunId, loss)) is { } approval
        )
        {
            return approval;
        }

        return context.Live.HandoverError is { } error
            ? new Blocked(
                ValkeyBlockers.HandoverFailed,
                $"cannot hand over the primary role: {error}",
                $"Check the logs of both members, or reduce the writes. "
                    + $"The operator retries every {Duration.Format(StepHistory.HandoverPause)}"
            )
            : new Act(new SwitchOver(target.Index));
    }

    private static Decision<ValkeyStep>? WaitUntilStable(PlanningContext context, IEnumerable<MemberLive> members) =>
        context.WaitUntilHealthy(members) ?? (context.Live.IsSettled ? null : new Progress("the cluster to stabilize"));

    /// <summary>Lists the members that a restart waits for. If clients cannot connect, the fix does not wait for failed members.</summary>
    private static IEnumerable<MemberLive> ListNeeded(PlanningContext context) =>
        ListStaying(context)
            .Except([context.Live.Primary])
            .Append(context.Live.Primary)
            .Where(member => !(member.IsOutOfService && context.Live.Primary.IsOutOfService));

    private static IEnumerable<MemberLive> ListStaying(PlanningContext context) => context.Live.Members.Take(context.Accepted.Size);
}
