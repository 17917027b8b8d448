using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Members;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Rendering;

/// <summary>Compares the objects and the process of one member with the manifest that applies to that member.</summary>
internal sealed class MemberDrift(KubernetesView view, MemberTarget target, MemberLive member, RenderCache cache)
{
    private const string Recreated = "recreated without data loss";
    private const string RecreatedByController = "recreated by the StatefulSet controller";

    private readonly EtcdNames _names = new(target.Live.Cluster);
    private readonly EtcdRecord _record = target.Live.Record!;
    private readonly EtcdTarget _current = target.Current;
    private readonly bool _isVoter = RevertedObject.IsVoter(member);

    private string Namespace => _names.Cluster.Namespace;

    private bool IsRestarting => EtcdStateDrift.IsRestarting(_record.Intent, member);

    private V1StatefulSet Rendered => field ??= EtcdRendering.RenderStatefulSet(_current, member.Index, _isVoter);

    /// <param name="startedAt">Pods with manual edits from before this time are not restarted.</param>
    public IEnumerable<DriftFact> Detect(DriftMemory memory, DateTimeOffset startedAt)
    {
        var volumeFacts = CompareVolume(_current, target.Accepted, member, _names);
        if (!IsExpectedToRun())
        {
            if (member is not { StatefulSet: null, Boot: null, Pod: null })
            {
                return SkipMember(_names, member.Index);
            }

            // Without hibernation, the PVC belongs to a removed member, and may have the size from an earlier manifest.
            return _record.Hibernates ? volumeFacts : [];
        }

        var set = view.StatefulSets.Find(Namespace, _names.GetMemberName(member.Index));
        var pod = view.Pods.Find(Namespace, _names.GetPodName(member.Index));
        var setFacts = CompareStatefulSet(set);
        var metadataFacts = ComparePodMetadata(set, pod);
        DriftFact[] facts =
        [
            .. setFacts,
            .. memory.AddLoadedSettings(member.Index, pod, CompareBoot()),
            .. volumeFacts,
            .. memory.AwaitsRole(member.Index) ? metadataFacts.Select(MarkRoleAsUnchecked) : metadataFacts,
            .. ComparePodSpec(set, setFacts, pod, startedAt),
            .. IsRestarting
                ? [EtcdStateDrift.SkipProcess(_names.GetMemberName(member.Index), "the member is restarting")]
                : EtcdStateDrift.CompareMember(target.Accepted, member, _names, cache.Hashes),
        ];
        if (target.Live.Membership is not null)
        {
            return memory.IsResuming ? facts.Select(MarkMissingAsUnchecked) : facts;
        }

        var checkedFacts = memory.HasServed ? facts : facts.Select(MarkMissingAsUnchecked);
        return MemberExpectation.CanHoldData(member) ? checkedFacts : facts.Select(WithholdRevert);
    }

    private bool IsExpectedToRun()
    {
        // Without a member list, a joining or leaving member may be a voter that quorum depends on.
        var isRoleKnown = target.Live.Membership is not null || _record.Intent is EtcdIntent.Bootstrap;
        var isMoving = isRoleKnown && EtcdStateDrift.IsJoiningOrLeaving(_record.Intent, member);
        var isDiscarded = _record.Discarded?.Members.Any(volume => volume.BelongsTo(member)) == true;
        return !isMoving && !isDiscarded && MemberExpectation.ShouldRun(target, member);
    }

    private ImmutableArray<DriftFact> CompareStatefulSet(V1StatefulSet? set)
    {
        if (IsRecreatedForExpansion(target.Accepted, member, _record))
        {
            var name = $"StatefulSet/{_names.GetMemberName(member.Index)}";
            return [DriftFact.CreateNotChecked(name, "", "it is being recreated for a larger volume")];
        }

        return cache.Compare(
            nameof(CompareStatefulSet),
            member.Index,
            _current,
            (set, _isVoter),
            () => CompareStatefulSet(PlacementHint.CopyFromLive(Rendered, set), set)
        );
    }

    private ImmutableArray<DriftFact> CompareBoot()
    {
        var boot = view.ConfigMaps.Find(Namespace, _names.GetBootName(member.Index));
        return cache.Compare(
            nameof(CompareBoot),
            member.Index,
            target.Accepted,
            (boot, _record.Incarnation),
            () => CompareBoot(EtcdRendering.RenderSealedBoot(target.Accepted, member.Index, _record.Incarnation), boot)
        );
    }

    private ImmutableArray<DriftFact> ComparePodMetadata(V1StatefulSet? set, V1Pod? pod)
    {
        var name = _names.GetPodName(member.Index);
        if (member.StatefulSet is null || IsRestarting)
        {
            return
            [
                DriftFact.CreateNotChecked($"Pod/{name}", "", IsRestarting ? "the member is restarting" : "its StatefulSet is missing"),
            ];
        }

        // A deleted pod is recreated quickly, so the watch cache may already hold the replacement of the pod that was observed.
        var wasTerminating = member.Pod is { Terminating: true };
        return cache.Compare(
            nameof(CompareLabels),
            member.Index,
            _current,
            (set, pod, _isVoter, wasTerminating),
            () => [.. CompareLabels(Rendered, set, name, pod, wasTerminating)]
        );
    }

    private ImmutableArray<DriftFact> ComparePodSpec(
        V1StatefulSet? set,
        ImmutableArray<DriftFact> setFacts,
        V1Pod? pod,
        DateTimeOffset startedAt
    )
    {
        if (set?.Spec is null || pod?.Spec is null)
        {
            return [];
        }

        return cache.Compare(
            nameof(PodDrift),
            member.Index,
            _current,
            (set, setFacts, pod),
            () => [.. new PodDrift(Rendered.Spec.Template.Spec, set, setFacts, pod).Compare(startedAt)]
        );
    }

    private static IEnumerable<DriftFact> SkipMember(EtcdNames names, int index)
    {
        const string Reason = "the member is joining, leaving or stopping";
        string[] objects =
        [
            $"StatefulSet/{names.GetMemberName(index)}",
            $"ConfigMap/{names.GetBootName(index)}",
            $"Pod/{names.GetPodName(index)}",
            $"PersistentVolumeClaim/{names.GetClaimName(index)}",
        ];
        return objects
            .Select(target => DriftFact.CreateNotChecked(target, "", Reason))
            .Append(EtcdStateDrift.SkipProcess(names.GetMemberName(index), Reason));
    }

    /// <summary>A user may be restoring the volume. Scaling the member up would make Kubernetes create an empty PVC in its place.</summary>
    private static DriftFact WithholdRevert(DriftFact fact) =>
        fact.Reverts ? fact with { Reverts = false, Action = "not reverted until the member's volume or the quorum is restored" } : fact;

    /// <summary>The record does not distinguish a cluster that is still starting from one whose objects were deleted.</summary>
    public static DriftFact MarkMissingAsUnchecked(DriftFact fact) =>
        fact is { Class: DriftClass.Drift, Path: "", Live: null }
            ? DriftFact.CreateNotChecked(fact.Target, "", "the object was either deleted or has not been created yet")
            : fact;

    private static ImmutableArray<DriftFact> CompareStatefulSet(V1StatefulSet rendered, V1StatefulSet? live) =>
        ObjectDrift.DetectDrift(
            rendered,
            live,
            Recreated,
            existing =>
                existing.GetAnnotation(ObjectLabels.DesiredHashAnnotation) is { } desiredHash
                && desiredHash == rendered.GetAnnotation(ObjectLabels.DesiredHashAnnotation)
        );

    private static ImmutableArray<DriftFact> CompareBoot(V1ConfigMap sealedBoot, V1ConfigMap? live) =>
        IsAwaitingSeal(sealedBoot, live) ? [] : ObjectDrift.DetectDrift(sealedBoot, live, "recreated and sealed");

    /// <summary>Returns whether the operator has deleted the member's StatefulSet in order to change its immutable PVC template.</summary>
    private static bool IsRecreatedForExpansion(EtcdTarget accepted, MemberLive member, EtcdRecord record) =>
        member is { StatefulSet: null or { Terminating: true }, Pod.Terminating: false }
        && record.Waiting is { } waiting
        && waiting.Indexes.Contains(member.Index)
        && accepted.PreviousSpec.Storage != accepted.Spec.Storage;

    /// <summary>
    /// Reports a PVC that was expanded manually. The member keeps working, but a replacement member would get the smaller size from the
    /// manifest. During a change of the size, a PVC may have the size of either its StatefulSet or the accepted manifest.
    /// </summary>
    private static IEnumerable<DriftFact> CompareVolume(EtcdTarget current, EtcdTarget accepted, MemberLive member, EtcdNames names)
    {
        if (
            current.Spec.Storage is MemberStorage.Persistent { Size: var templateSize }
            && accepted.Spec.Storage is MemberStorage.Persistent { Size: var acceptedSize }
            && member.Claim is { Size: { } claimSize }
            && templateSize < claimSize
            && acceptedSize < claimSize
        )
        {
            yield return new(
                $"PersistentVolumeClaim/{names.GetClaimName(member.Index)}",
                "spec.resources.requests.storage",
                DriftClass.Immutable,
                $"{acceptedSize}",
                $"{claimSize}",
                null,
                Reverts: false,
                "not reverted, because Kubernetes cannot shrink a volume. Update spec.storage.size in Git so that new members match"
            );
        }
    }

    /// <summary>
    /// Returns true if the operator has not yet replaced the member's initial boot ConfigMap with the sealed version, which lists no peers.
    /// A joining member's ConfigMap lists the peers until the member has started.
    /// </summary>
    private static bool IsAwaitingSeal(V1ConfigMap sealedBoot, V1ConfigMap? live) =>
        live is not null
        && ObjectDrift.IsHashOwned(live.Metadata)
        && live.GetAnnotation(ObjectLabels.SpecHashAnnotation) != sealedBoot.GetAnnotation(ObjectLabels.SpecHashAnnotation);

    private static IEnumerable<DriftFact> CompareLabels(
        V1StatefulSet set,
        V1StatefulSet? liveSet,
        string name,
        V1Pod? pod,
        bool wasTerminating
    )
    {
        if (wasTerminating)
        {
            return [new($"Pod/{name}", "", DriftClass.Drift, "present", "being deleted", null, Reverts: false, RecreatedByController)];
        }

        if (pod is null)
        {
            return [ObjectDrift.DescribeMissing($"Pod/{name}", RecreatedByController)];
        }

        // A dedicated planner rule restores the role label, after checking that the member can serve clients.
        var facts = ObjectDrift
            .Compare(ObjectDrift.CreateExpectedPod(set, name), pod)
            .Where(fact => fact is not { Class: DriftClass.Foreign, Path: "spec" })
            .ToArray();
        const string RoleAction = "the label is restored once the member can serve clients";
        return ExcludePendingChanges(facts, liveSet, pod)
            .Select(fact => IsRoleLabel(fact) ? fact with { Reverts = false, Action = RoleAction } : fact);
    }

    private static DriftFact MarkRoleAsUnchecked(DriftFact fact) =>
        IsRoleLabel(fact)
            ? DriftFact.CreateNotChecked(fact.Target, fact.Path, "the label was either removed or has not been added yet")
            : fact;

    private static bool IsRoleLabel(DriftFact fact) => fact.Path.Contains(ObjectLabels.Role, StringComparison.Ordinal);

    /// <summary>
    /// Omits differences that result from a Git change that has not been rolled out yet. A pod field has not drifted if it matches the pod
    /// template of the live StatefulSet.
    /// </summary>
    private static IEnumerable<DriftFact> ExcludePendingChanges(DriftFact[] facts, V1StatefulSet? liveSet, V1Pod pod)
    {
        if (liveSet is null || !Array.Exists(facts, fact => fact.Class == DriftClass.Drift))
        {
            return facts;
        }

        var changedPaths = ObjectDrift
            .Compare(ObjectDrift.CreateExpectedPod(liveSet, pod.Metadata.Name), pod)
            .Select(fact => fact.Path)
            .ToHashSet(StringComparer.Ordinal);
        return facts.Where(fact => fact.Class != DriftClass.Drift || changedPaths.Contains(fact.Path));
    }
}
