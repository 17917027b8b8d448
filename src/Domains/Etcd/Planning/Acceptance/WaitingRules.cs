using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Spec;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Tracks the members that do not run the accepted manifest yet. The cluster record lists these members, and every write of the record
/// updates the list.
/// </summary>
internal static class WaitingRules
{
    public static EtcdRecord WithWaitingMembers(EtcdPlanningContext context, EtcdRecord newRecord)
    {
        if (context.Live.Record is not { Accepted: { } before } record || newRecord is not { ClusterId: not null, Accepted: { } accepted })
        {
            return newRecord with { Waiting = null };
        }

        if (record.Waiting is null && before == accepted)
        {
            return newRecord;
        }

        var desired = context.Desired.CreateTarget(accepted, context.Live);
        int[] indexes = [.. context.Live.Members.Where(member => IsOutdated(context, member, desired)).Select(member => member.Index)];
        if (indexes.Length == 0)
        {
            return newRecord with { Waiting = null };
        }

        // Record the oldest manifest that is still in use. A member whose own manifest is unknown reverts to it.
        var oldestInUse = indexes.Any(index => RunsPreviousManifest(context, index)) ? FindOldestInUse(context, record.Waiting!) : before;
        var areManifestsUnchanged = before == accepted && (oldestInUse == before || oldestInUse == record.Waiting!.Previous);
        var intermediate = areManifestsUnchanged ? record.Waiting!.Intermediate : ListIntermediate(context, indexes, oldestInUse);
        var waiting = new WaitingMembers(oldestInUse, [.. indexes]) { Intermediate = intermediate };
        return waiting == record.Waiting ? newRecord : newRecord with { Waiting = waiting };
    }

    /// <summary>
    /// Returns the recorded previous manifest while a member may still run it. Afterward, a repair would bring its settings back,
    /// so the manifest of the waiting member with the lowest version takes its place.
    /// </summary>
    private static AcceptedSpec FindOldestInUse(EtcdPlanningContext context, WaitingMembers waiting)
    {
        var versions = context.Live.Members.Select(member => context.GetTarget(member).LastVersion).ToArray();
        var manifests = context
            .Live.Members.Where(member => RunsPreviousManifest(context, member.Index))
            .Select(member => context.GetTarget(member).KnownManifest)
            .ToArray();
        var isSuperseded = manifests.All(source => source is not null && source.Commit != waiting.Previous.Commit);
        var isPreviousInUse = !isSuperseded && versions.Contains(waiting.Previous.Spec.Version);
        if (isPreviousInUse || versions.Any(version => version is null))
        {
            return waiting.Previous;
        }

        var oldest = manifests
            .Where(source => source is not null && versions.Contains(source.Spec.Version))
            .MinBy(source => source!.Spec.Version);

        // The manifest may include the cure of a repair, so it does not match its Git blob.
        return oldest is null ? waiting.Previous : oldest with { BlobId = "" };
    }

    /// <summary>Lists the other manifests of the waiting members. They cannot be derived once a newer manifest is accepted.</summary>
    private static ValueList<AcceptedSpec>? ListIntermediate(EtcdPlanningContext context, int[] indexes, AcceptedSpec oldestInUse)
    {
        var manifests = indexes.Select(index => context.GetTarget(new(index)).KnownManifest).OfType<AcceptedSpec>();
        var others = manifests.Where(source => source.Spec != oldestInUse.Spec).DistinctBy(source => source.Spec).ToArray();
        return others.Length > 0 && EtcdSpecSize.FitInSpareCapacity(others.Select(source => source.Spec)) ? [.. others] : null;
    }

    private static bool IsOutdated(EtcdPlanningContext context, MemberLive member, EtcdTarget desired)
    {
        if (member.StatefulSet is { Terminating: false })
        {
            return OutdatedMember.NeedsRestart(desired, member, context.Hashes);
        }

        // Hibernation or a user deleted the StatefulSet, so only the cluster record shows which manifest the member ran.
        var runningTarget = RunsPreviousManifest(context, member.Index)
            ? context.Desired.CreateTarget(context.Record.Waiting!.Previous, context.Live)
            : context.Accepted;
        return context.Hashes.Desired(runningTarget, member.Index) != context.Hashes.Desired(desired, member.Index);
    }

    private static bool RunsPreviousManifest(EtcdPlanningContext context, int index) =>
        context.Record.Waiting is { } waiting
        && waiting.Indexes.Contains(index)
        && context.FindMember(index) switch
        {
            { StatefulSet.Terminating: false } member => context.IsOutdated(member),
            // The member may have been updated before its StatefulSet was deleted. The pod's hash shows which manifest the pod runs.
            { Pod.DesiredHash: { } podHash } => podHash != context.Hashes.Desired(context.Accepted, index),
            _ => true,
        };
}
