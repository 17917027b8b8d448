using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Members;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Valkey.Steps.ValkeyStep>;

namespace GitOpsOperator.Domains.Valkey.Planning;

/// <summary>Keeps the Kubernetes objects in line with the record.</summary>
internal static class ObjectRules
{
    private static readonly ObjectId Settings = new(ObjectType.Settings);
    private static readonly ObjectId Authority = new(ObjectType.Authority);
    private static readonly ObjectId Certificate = new(ObjectType.Certificate);

    public static Decision<ValkeyStep>? Apply(PlanningContext context) =>
        ChooseFirstAllowed(
            context,
            from id in ObjectId.ListRequired(context.Record)
            where NeedsApply(context, id)
            select (id.GetTarget(context.Live.Names), (ValkeyStep)new ApplyObject(id))
        );

    public static Decision<ValkeyStep>? Revert(PlanningContext context) =>
        ChooseFirstAllowed(
            context,
            from fact in context.Live.Drifts
            where fact.Reverts && !IsProtected(context, fact.Target)
            where
                context.Desired.Mode == DriftMode.Correct || (fact.Target == Settings.GetTarget(context.Live.Names) && !context.KeepsDrift)
            select (fact.Target, (ValkeyStep)new RevertDrift(fact.Target))
        );

    /// <summary>
    /// Repairs pass a rejected object, and a rewrite that may wait for a window. They depend on the ConfigMap, and a cluster that does not
    /// serve yet needs all objects.
    /// </summary>
    public static bool MayGoFirst(PlanningContext context, Decision<ValkeyStep>? decision)
    {
        var live = context.Live;
        return decision is Act(var step)
            && step.FindTarget(live) is { } target
            && (live.Routed is null || target == Settings.GetTarget(live.Names) || !live.RejectedTargets.Contains(target));
    }

    /// <summary>Deletes the objects of removed members, so that a member that is added later starts without an old role.</summary>
    public static Decision<ValkeyStep>? DeleteRemoved(PlanningContext context)
    {
        var live = context.Live;
        foreach (var member in live.Slots.Skip(context.Record.Size))
        {
            var id = ObjectId.ForMember(member.Index);
            if (live.Objects.ContainsKey(id) && !live.Terminating.Contains(id) && !IsStarted(context, member))
            {
                return new Act(new DeleteObject(id, EndsService: false));
            }

            if (!live.Objects.ContainsKey(id) && member is { Pod: null, Claim: { IsTerminating: false, IsForeign: false } })
            {
                return new Act(new DeleteClaim(member.Index, LosesData: false));
            }
        }

        return null;
    }

    /// <summary>Returns true for the joining member if it has the current template. With another template, it is created again.</summary>
    public static bool IsStarted(PlanningContext context, MemberLive member)
    {
        var id = ObjectId.ForMember(member.Index);
        return member == context.Live.Joining
            && context.Live.Objects.GetValueOrDefault(id) == id.ComputeHash(context.Record)
            && !context.Live.Terminating.Contains(id);
    }

    public static Decision<ValkeyStep>? WaitForRemoval(PlanningContext context, IEnumerable<MemberLive> slots) =>
        slots.FirstOrDefault(slot =>
            slot is not { Pod: null, Claim: null } || context.Live.Objects.ContainsKey(ObjectId.ForMember(slot.Index))
        ) switch
        {
            { Pod.IsStranded: true } slot => context.WaitFor(slot),
            { Pod: null, Claim: { IsTerminating: false, IsForeign: true } } slot => new Blocked(
                ReconcileBlockers.ForeignObjects,
                $"cannot delete PVC {context.Live.Names.GetClaim(slot.Index)}, because the operator did not create it",
                "Find out who created the PVC. Delete it only if its data is no longer needed"
            ),
            { } slot => new Progress($"the deletion of {context.GetName(slot)}"),
            _ => null,
        };

    public static Decision<ValkeyStep>? ExpandVolumes(PlanningContext context) =>
        context.Accepted.Storage is MemberStorage.Persistent { Size: var size }
        && context
            .Live.Members.Where(member => member.Index < context.Accepted.Size || member == context.Live.Primary)
            .FirstOrDefault(member => member.Claim?.NeedsRequest(size) == true)
            is { } member
            ? new Act(new GrowClaim(member.Index, size))
            : null;

    public static Decision<ValkeyStep>? WaitForVolumes(PlanningContext context) =>
        context.Live.Members.FirstOrDefault(member =>
            member.Claim?.SizeBeforeExpansion < (context.Accepted.Storage as MemberStorage.Persistent)?.Size
        ) switch
        {
            { Claim.ExpansionError: { } error } member => new Blocked(
                ReconcileBlockers.StorageChange,
                $"cannot expand the volume of {context.GetName(member)}: {error}",
                "Check the events of its PVC, or correct spec.storage.size"
            ),
            { } member => new Progress($"the volume of {context.GetName(member)} to expand"),
            _ => null,
        };

    private static Decision<ValkeyStep>? ChooseFirstAllowed(
        PlanningContext context,
        IEnumerable<(string Target, ValkeyStep Step)> writes
    ) => writes.Select(write => CheckWrite(context, write.Target) ?? new Act(write.Step)).MaxBy(decision => MayGoFirst(context, decision));

    /// <summary>Checks each write that decides how a primary starts. A missing ConfigMap is exempt, because all pods need it.</summary>
    private static Decision<ValkeyStep>? CheckWrite(PlanningContext context, string target)
    {
        var live = context.Live;
        if (
            live
                .Members.Where(live.MayBePrimary)
                .FirstOrDefault(member => ObjectId.ForMember(member.Index).GetTarget(live.Names) == target) is
            { } primary
        )
        {
            return DataChecks.Check(context, context.Accepted) ?? DataChecks.FitFilesIntoMemory(context, primary);
        }

        if (
            target == Authority.GetTarget(live.Names)
            && !live.Objects.ContainsKey(Authority)
            && live.Certificate is { HasGeneratedCa: true }
        )
        {
            return new Blocked(ValkeyBlockers.CreateAuthorityBlocker(live.Names, $"Secret {live.Names.Authority} is missing"));
        }

        if (target == Certificate.GetTarget(live.Names) && live.Certificate?.Error is { } error)
        {
            return new Blocked(error);
        }

        if (target != Settings.GetTarget(live.Names) || !live.Objects.ContainsKey(Settings))
        {
            return null;
        }

        // The data of a primary that does not respond may depend on a manual edit.
        return context.Record.IsApplied && live.Primary is { Server: null, Pod.IsRunning: true }
            ? context.WaitFor(live.Primary)
            : DataChecks.Check(context, context.Accepted);
    }

    private static bool NeedsApply(PlanningContext context, ObjectId id)
    {
        var hash = context.Live.Objects.GetValueOrDefault(id);
        var member = context.Live.Slots[id.Index];

        // No later pod may depend on the backup's PVC, which the user may delete.
        var endsRestore = !context.IsNew && member.Pod is { MountsBackup: true } pod && pod.Hash == hash;

        // A running member gets its new template only with its restart, so that an eviction cannot spread a broken change.
        var awaitsRestart =
            id.Type == ObjectType.StatefulSet && !endsRestore && (context.IsOutdated(member) || (member.Pod is null && !MayRepair()));
        return hash is null
            || (id == Certificate && context.Live.Certificate is { IsOutdated: true })
            || NeedsNewRendering(context, id)
            || (hash != id.ComputeHash(context.Record) && !awaitsRestart && !IsProtected(context, id.GetTarget(context.Live.Names)));

        bool MayRepair() => member.IsOverdue && !context.HasTemplateFailed && !(context.Live.HasPrimary && context.IsLeaving(member));
    }

    /// <summary>
    /// The operator's release, configuration and namespace can change an object without a commit. A command may not know them. The
    /// NetworkPolicy must admit the operator in every mode, and a member that has a pod waits for its next restart.
    /// </summary>
    private static bool NeedsNewRendering(PlanningContext context, ObjectId id) =>
        context.Live is { IsEstimate: false } live
        && live.Drifts.Any(fact => fact.IsOlderRendering && fact.Target == id.GetTarget(live.Names))
        && id.Type switch
        {
            ObjectType.NetworkPolicy => true,
            _ when context.Desired.Mode == DriftMode.Report => false,
            ObjectType.StatefulSet => live.Slots[id.Index].Pod is null,
            ObjectType.ClientService => live.Routed == live.Primary.Index,
            _ => true,
        };

    /// <summary>Only the role rules move clients away from a member.</summary>
    private static bool IsProtected(PlanningContext context, string target) =>
        context.Live.Routed is { } routed && routed != context.Record.Primary && target == $"Service/{context.Live.Names.ClientService}";
}
