using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Spec;
using GitOpsOperator.Domains.Valkey.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Members;
using k8s.Models;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Valkey.Steps.ValkeyStep>;

namespace GitOpsOperator.Domains.Valkey.Planning;

internal static class LifecycleRules
{
    private const string RestoreObject = "Restore the object as described in docs/valkey/repair.md. Until then, no failover happens";

    public static Decision<ValkeyStep>? RecordSwitches(PlanningContext context)
    {
        if (context.Live.Obstacle is not null)
        {
            return null;
        }

        // The members that an interrupted deletion has left can fail over without a new pod.
        var needsPod = !context.Live.Members.Any(member => member.Pod is { IsTerminating: false });
        if (
            needsPod
            && context is { Live.Record.IsDeleted: true, Desired.Manifest.Tombstone: null }
            && CheckFirstPod(context) is { } problem
        )
        {
            return problem;
        }

        var isEmpty = context.Live.Slots.All(member => member is { Pod: null, Claim: null });
        if (isEmpty && context is { Live.Record.IsDeleted: true, Desired.Manifest: { Tombstone: null, IsSuspended: false } })
        {
            return new Act(
                new WriteRecord(context.Desired.CreateRecord(), "the deleted cluster has no volumes, so a new one is being created")
            );
        }

        if (context is { Live.Record.IsDeleted: true, Desired.Manifest.Tombstone: null } && WaitForClaims(context) is { } wait)
        {
            return wait;
        }

        // A plan omits this step, because it does not change the cluster.
        if (context is not { Live.Record: { } record, ComputePlan: not null })
        {
            return null;
        }

        // A deletion may wait for a window. It counts from the moment when it stops the primary.
        var updated = record with
        {
            IsSuspended = context.Desired.Manifest.IsSuspended,
            IsDeleted =
                (HasStopped(context.Live) && context.Desired.Deletes(record)) || (record.IsDeleted && context.Desired.Manifest.IsSuspended),
        };
        return updated == record ? null : new Act(new WriteRecord(updated, "spec.suspend or the tombstone has changed"));
    }

    public static Decision<ValkeyStep>? StopIfUnsafe(PlanningContext context)
    {
        var live = context.Live;
        if (context.Desired.Manifest.IsSuspended)
        {
            return new Blocked(
                ValkeyBlockers.Suspended,
                "the cluster is suspended, so no failover happens",
                "Remove spec.suspend to resume"
            );
        }

        if (live.Obstacle is { } obstacle)
        {
            return new Blocked(obstacle);
        }

        var hasMembers = live.Slots.Any(member => member.Claim is not null || member.Pod is not null);
        if (live.Record is null && (hasMembers || live.RecordVersion is not null))
        {
            return new Blocked(
                ValkeyBlockers.StateLost,
                $"ConfigMap {live.Names.Record} is missing or unreadable, so the primary is unknown",
                RestoreObject
            );
        }

        return live.Slots.Any(member => member.Pod is not null) && !live.Objects.ContainsKey(new(ObjectType.Secret))
            ? new Blocked(
                ValkeyBlockers.StateLost,
                $"Secret {live.Names.Secret} is missing, and new passwords would lock out clients",
                RestoreObject
            )
            : null;
    }

    /// <summary>Keeps the record and the Secrets, so that removing the tombstone starts the cluster again from its volumes.</summary>
    public static Decision<ValkeyStep>? Delete(PlanningContext context)
    {
        if (!context.Desired.Deletes(context.Live.Record))
        {
            return null;
        }

        // A cluster whose deletion Kubernetes rejects keeps serving.
        var live = context.Live;
        if (live.FailedStep == nameof(DeleteObject) && !HasStopped(live) && ValkeyPlanner.Repair(context) is Act repair)
        {
            return repair;
        }

        // The replicas stop last, so that they have every write of the primary.
        var remaining = ObjectId
            .List(ValkeyNames.MaxMembers)
            .Reverse()
            .Prepend(ObjectId.ForMember(live.Primary.Index))
            .Where(id => id.Kind != V1Secret.KubeKind && live.Objects.ContainsKey(id));
        if (remaining.ToList() is [var next, ..])
        {
            return live.Terminating.Contains(next)
                ? ObjectRules.WaitForRemoval(context, next.Type == ObjectType.StatefulSet ? [live.Slots[next.Index]] : [])
                    ?? new Progress($"the deletion of {next.GetTarget(live.Names)}")
                : new Act(new DeleteObject(next, EndsService: next.Type == ObjectType.StatefulSet));
        }

        return
            context.Desired.Manifest.DeleteVolumes
            && live.Slots.FirstOrDefault(member => member.Claim is { IsTerminating: false }) is { } member
            ? (
                member.Claim!.IsForeign
                    ? ObjectRules.WaitForRemoval(context, [member])
                    : new Act(new DeleteClaim(member.Index, LosesData: true))
            )
            : WaitForClaims(context) ?? new Converged();
    }

    public static Decision<ValkeyStep>? CreateRecord(PlanningContext context)
    {
        var desired = context.Desired;
        if (context.Live.Record is not null)
        {
            return null;
        }

        return CheckFirstPod(context)
            ?? (desired.Spec is { Import: null, Storage: MemberStorage.Persistent } ? ProtectLostCluster(context) : null)
            ?? new Act(new WriteRecord(desired.CreateRecord(), "the cluster is being created"));
    }

    public static Decision<ValkeyStep>? Finish(PlanningContext context)
    {
        if (context.Live.Members.FirstOrDefault(member => member.Server is { HasRewriteError: true }) is { } failing)
        {
            return DataChecks.RewriteFiles(context, failing);
        }

        if (context.Record.HeldMaxMemory is not null)
        {
            return new Blocked(
                ValkeyBlockers.MemoryLimit,
                "cannot raise maxmemory, because a resize or a webhook has lowered the memory limit of a pod",
                "Exempt the pods from that change and run gitops-operator restart, or commit the lower limit"
            );
        }

        if (!context.Record.IsApplied)
        {
            return new Act(
                new WriteRecord(
                    context.Record with
                    {
                        IsApplied = true,
                        AppliedCount = context.Record.AppliedCount + 1,
                    },
                    "the manifest is applied"
                )
            );
        }

        if (context.Live.Primary.Server is { IsFull: true })
        {
            return new Blocked(
                ValkeyBlockers.MemoryFull,
                "the primary has reached maxmemory",
                "Delete keys, raise config.maxmemory, or set config.maxmemory-policy. A higher memory limit needs a restart"
            );
        }

        if (context.Live.PasswordError is { } error)
        {
            return new Blocked(ValkeyBlockers.CreatePasswordBlocker(error));
        }

        if (context.Live.Certificate?.Error is { } certificateError)
        {
            return new Blocked(certificateError);
        }

        if (context.Desired.Manifest.Tombstone is not null)
        {
            return new Refused(
                ValkeyBlockers.Tombstone,
                "the tombstone names another cluster",
                (Remedy)$"Remove the annotation. To delete this cluster, set {new BlockerFix.DeleteCluster(context.Record.Uid)}"
            );
        }

        return context.Desired.Mode == DriftMode.Report && context.Live.Drifts.FirstOrDefault(fact => fact.IsDrift) is { } drift
            ? new Blocked(
                ReconcileBlockers.ReportOnly,
                $"{drift.Location} differs from Git",
                "Revert the change, or set the mode to correct"
            )
            : null;
    }

    private static bool HasStopped(ValkeyLive live) =>
        ObjectId.ForMember(live.Primary.Index) is var primary && (!live.Objects.ContainsKey(primary) || live.Terminating.Contains(primary));

    private static Decision<ValkeyStep>? CheckFirstPod(PlanningContext context) =>
        context.Live.PodCheck?.Rejection is { } rejection ? new Blocked(rejection) : PodStartChecks.WaitForDryRun(context);

    private static Decision<ValkeyStep>? ProtectLostCluster(PlanningContext context)
    {
        var (source, file) = (context.Desired.Source, context.Desired.Spec.Restore?.File);
        if ((context.Live.LastUid ?? source.RecordedStatus?.Uid) is not { } uid)
        {
            return source.StatusReadError is { } error
                ? new Progress($"access to the status branch, to check whether this cluster existed before: {error}")
                : null;
        }

        var content = file is null ? "empty" : $"from {file}";
        var loss = $"the cluster existed before, but its record and volumes are gone. A new cluster starts {content}";
        return context.RequireApproval(new($"recreate {file}", uid, loss));
    }

    private static Decision<ValkeyStep>? WaitForClaims(PlanningContext context) =>
        ObjectRules.WaitForRemoval(
            context,
            context.Live.Slots.Where(member =>
                member.Claim is { IsTerminating: true } && !context.Live.Objects.ContainsKey(ObjectId.ForMember(member.Index))
            )
        );
}
