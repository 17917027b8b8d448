using GitOpsOperator.Domains.Etcd.Drifts;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Domains.Etcd.Planning.Acceptance;

/// <summary>
/// Tracks the members that do not run the accepted manifest yet. The cluster record lists these members, and every write of the record
/// updates the list.
/// </summary>
internal static class WaitingRules
{
    public static EtcdRecord WithWaitingMembers(EtcdPlanningContext context, EtcdRecord newRecord)
    {
        var recordedManifest = context.Live.Record?.Accepted;
        var newManifest = newRecord.Accepted;
        if (recordedManifest is null || newManifest is null || newRecord.ClusterId is null)
        {
            return newRecord with { Waiting = null };
        }

        var oldWaiting = context.Record.Waiting;
        if (oldWaiting is null && recordedManifest == newManifest)
        {
            return newRecord;
        }

        var newTarget = context.Desired.CreateTarget(newManifest, context.Live);
        var outdatedMembers = context.Live.Members.Where(member => IsOutdated(context, member, newTarget));
        int[] waitingIndexes = [.. outdatedMembers.Select(member => member.Index)];
        if (waitingIndexes.Length == 0)
        {
            return newRecord with { Waiting = null };
        }

        var newWaiting = oldWaiting is null
            ? CreateWaitingMembers(context, waitingIndexes, recordedManifest)
            : UpdateWaitingMembers(context, oldWaiting, waitingIndexes, recordedManifest, newManifest);
        return newWaiting == oldWaiting ? newRecord : newRecord with { Waiting = newWaiting };
    }

    private static WaitingMembers CreateWaitingMembers(EtcdPlanningContext context, int[] waitingIndexes, AcceptedSpec oldestManifest) =>
        new(oldestManifest, [.. waitingIndexes]) { Intermediate = ListIntermediateManifests(context, waitingIndexes, oldestManifest) };

    private static WaitingMembers UpdateWaitingMembers(
        EtcdPlanningContext context,
        WaitingMembers oldWaiting,
        int[] waitingIndexes,
        AcceptedSpec recordedManifest,
        AcceptedSpec newManifest
    )
    {
        // Record the oldest manifest that is still in use. A member whose own manifest is unknown reverts to it.
        var isAnyStillWaiting = waitingIndexes.Any(index => RunsPreviousManifest(context, index));
        var oldestManifest = isAnyStillWaiting ? FindOldestManifestInUse(context, oldWaiting) : recordedManifest;
        var isOldestAlreadyRecorded = oldestManifest == recordedManifest || oldestManifest == oldWaiting.Previous;
        var areManifestsUnchanged = recordedManifest == newManifest && isOldestAlreadyRecorded;
        return areManifestsUnchanged
            ? new(oldestManifest, [.. waitingIndexes]) { Intermediate = oldWaiting.Intermediate }
            : CreateWaitingMembers(context, waitingIndexes, oldestManifest);
    }

    /// <summary>
    /// Returns the recorded previous manifest while a member may still run it. Afterward, a repair would bring its settings back,
    /// so the manifest of the waiting member with the lowest version takes its place.
    /// </summary>
    private static AcceptedSpec FindOldestManifestInUse(EtcdPlanningContext context, WaitingMembers waiting)
    {
        var runningVersions = context.Live.Members.Select(member => context.GetTarget(member).LastVersion).ToArray();
        var manifests = context
            .Live.Members.Where(member => RunsPreviousManifest(context, member.Index))
            .Select(member => context.GetTarget(member).KnownManifest)
            .ToArray();
        var mayRunPreviousCommit = manifests.Any(manifest => manifest is null || manifest.Commit == waiting.Previous.Commit);
        var isPreviousInUse = mayRunPreviousCommit && runningVersions.Contains(waiting.Previous.Spec.Version);
        var isAnyVersionUnknown = runningVersions.Any(version => version is null);
        if (isPreviousInUse || isAnyVersionUnknown)
        {
            return waiting.Previous;
        }

        var oldestManifest = manifests
            .OfType<AcceptedSpec>()
            .Where(manifest => runningVersions.Contains(manifest.Spec.Version))
            .MinBy(manifest => manifest.Spec.Version);

        // The manifest may include the cure of a repair, so it does not match its Git blob.
        return oldestManifest is null ? waiting.Previous : oldestManifest with { BlobId = "" };
    }

    /// <summary>Lists the other manifests of the waiting members. They cannot be derived once a newer manifest is accepted.</summary>
    private static ValueList<AcceptedSpec>? ListIntermediateManifests(
        EtcdPlanningContext context,
        int[] waitingIndexes,
        AcceptedSpec oldestManifest
    )
    {
        var intermediateManifests = waitingIndexes
            .Select(index => context.GetTarget(new MemberLive(index)).KnownManifest)
            .OfType<AcceptedSpec>()
            .Where(manifest => manifest.Spec != oldestManifest.Spec)
            .DistinctBy(manifest => manifest.Spec)
            .ToArray();
        if (intermediateManifests.Length == 0)
        {
            return null;
        }

        var fitsInRecord = EtcdSpecSize.FitInSpareCapacity(intermediateManifests.Select(manifest => manifest.Spec));
        return fitsInRecord ? [.. intermediateManifests] : null;
    }

    private static bool IsOutdated(EtcdPlanningContext context, MemberLive member, EtcdTarget desiredTarget)
    {
        if (member.StatefulSet is { Terminating: false })
        {
            return OutdatedMember.NeedsRestart(desiredTarget, member, context.Hashes);
        }

        // Hibernation or a user deleted the StatefulSet, so only the cluster record shows which manifest the member ran.
        var runningTarget = RunsPreviousManifest(context, member.Index)
            ? context.Desired.CreateTarget(context.Record.Waiting!.Previous, context.Live)
            : context.Accepted;
        return context.Hashes.MemberSettings(runningTarget, member.Index) != context.Hashes.MemberSettings(desiredTarget, member.Index);
    }

    private static bool RunsPreviousManifest(EtcdPlanningContext context, int memberIndex)
    {
        var waiting = context.Record.Waiting;
        if (waiting is null || !waiting.Indexes.Contains(memberIndex))
        {
            return false;
        }

        return context.FindMember(memberIndex) switch
        {
            { StatefulSet.Terminating: false } member => context.IsOutdated(member),

            // The member may have been updated before its StatefulSet was deleted. The pod's hash shows which manifest the pod runs.
            { Pod.DesiredHash: { } podHash } => podHash != context.Hashes.MemberSettings(context.Accepted, memberIndex),
            _ => true,
        };
    }
}
