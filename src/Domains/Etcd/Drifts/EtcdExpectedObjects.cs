using GitOpsOperator.Domains.Etcd.Live.Observing;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Objects.Drifts;

namespace GitOpsOperator.Domains.Etcd.Drifts;

/// <summary>Lists the objects of a running etcd cluster. Each member is rendered from the manifest that applies to that member.</summary>
internal sealed class EtcdExpectedObjects(EtcdTarget acceptedTarget, EtcdLive live, EtcdHashes hashes)
{
    private readonly EtcdNames _names = new(live.Cluster);
    private readonly EtcdRecord _record = live.Record!;

    /// <summary>Affects only how differences are reported, so a revert does not need it.</summary>
    public DriftMemory Memory { get; init; } = new();

    public bool IsImportUnrequested { get; init; }

    /// <summary>The newest manifest in Git, which may adopt manual edits before the operator has accepted it.</summary>
    public EtcdTarget Proposed
    {
        get => field ?? acceptedTarget;
        init;
    }

    public ExpectedObjects List() =>
        new(
            live.Cluster,
            [
                .. ListSharedObjects(),
                .. live.Members.SelectMany(ListMemberObjects),
                new MemberClaims($"data-{live.Cluster.Name}-", acceptedTarget.Owner),
            ]
        );

    /// <summary>Returns the reason why a member is not compared, or null if it should be running.</summary>
    public string? FindSkipReason(MemberLive member)
    {
        // Without a member list, a joining or leaving member may be a voter that quorum depends on.
        var isRoleKnown = live.Membership is not null || _record.Intent is EtcdIntent.Bootstrap;
        var isJoiningOrLeaving = isRoleKnown && EtcdStateDrift.IsJoiningOrLeaving(_record.Intent, member);
        var isDiscarded = _record.Discarded is { } discardedData && discardedData.Members.Any(volume => volume.BelongsTo(member));
        const string SkipReason = "the member is joining, leaving or stopping";
        if (isJoiningOrLeaving || isDiscarded)
        {
            return SkipReason;
        }

        var memberTarget = new MemberTarget(acceptedTarget, live, member.Index, hashes);
        return MemberExpectation.ShouldRun(memberTarget, member) ? null : SkipReason;
    }

    /// <summary>Returns whether a member was stopped on purpose, and has at most a PVC left.</summary>
    public bool IsAbsent(MemberLive member) => member is { StatefulSet: null, Boot: null, Pod: null } && FindSkipReason(member) is not null;

    /// <summary>The record does not distinguish a cluster that is still starting from one whose objects were deleted.</summary>
    public static DriftFact MarkMissingAsUnchecked(DriftFact fact)
    {
        var isObjectMissing = fact is { Class: DriftClass.Drift, Path: "", Live: null };
        return isObjectMissing
            ? DriftFact.CreateNotChecked(fact.Target, "", "the object was either deleted or has not been created yet")
            : fact;
    }

    private IEnumerable<ExpectedObject> ListSharedObjects()
    {
        var inputs = new TargetValues(acceptedTarget);
        yield return new(V1Service.KubeKind, _names.PeerService, _ => EtcdRendering.RenderPeerService(acceptedTarget))
        {
            CacheInputs = inputs,
        };
        yield return new(V1Service.KubeKind, _names.ClientService, _ => EtcdRendering.RenderClientService(acceptedTarget))
        {
            CacheInputs = inputs,
            RenderProposed = Proposed.Spec == acceptedTarget.Spec ? null : _ => EtcdRendering.RenderClientService(Proposed),
        };
        if (VoterBudget.ComputeMinAvailable(acceptedTarget, live, hashes) is { } minAvailable)
        {
            yield return new(V1PodDisruptionBudget.KubeKind, _names.DisruptionBudget, _ =>
                EtcdRendering.RenderDisruptionBudget(acceptedTarget, minAvailable)
            )
            {
                CacheInputs = (inputs, minAvailable),
            };
        }

        yield return new(V1NetworkPolicy.KubeKind, _names.NetworkPolicy, _ => EtcdRendering.RenderNetworkPolicy(acceptedTarget))
        {
            CacheInputs = inputs,
            SkipReason = IsImportUnrequested ? "the manifest does not request the current import" : null,
        };
    }

    private IEnumerable<Expectation> ListMemberObjects(MemberLive member)
    {
        var memberTarget = new MemberTarget(acceptedTarget, live, member.Index, hashes).Current;
        var claim = ExpectClaim(member, memberTarget);
        if (IsAbsent(member))
        {
            // Without hibernation, the PVC belongs to a removed member, and may have the size from an earlier manifest.
            return _record.Hibernates ? [claim] : [];
        }

        var statefulSet = ExpectStatefulSet(member, memberTarget);
        var skipReason = FindSkipReason(member);
        Expectation[] objects = [statefulSet, ExpectBootConfigMap(member), claim, ExpectPod(member, statefulSet)];
        return objects.Select(expectation => expectation with { SkipReason = skipReason ?? expectation.SkipReason });
    }

    private ExpectedObject ExpectStatefulSet(MemberLive member, EtcdTarget memberTarget)
    {
        var isVoter = VoterBudget.HasVoterLabel(member);
        V1StatefulSet Render(EtcdTarget target, object liveSet) =>
            PlacementHint.CopyFromLive(EtcdRendering.RenderStatefulSet(target, member.Index, isVoter), (V1StatefulSet)liveSet);

        return new(V1StatefulSet.KubeKind, _names.GetMemberName(member.Index), liveObject => Render(memberTarget, liveObject))
        {
            CacheInputs = (new TargetValues(memberTarget), isVoter),
            IsSameManifest = null,
            RenderProposed = OutdatedMember.NeedsRestart(Proposed, member, hashes) ? liveObject => Render(Proposed, liveObject) : null,
            Fields = EtcdWorkloadFields.Instance,
            ActionWhenMissing = "recreated without data loss",
            SkipReason = IsRecreatedForExpansion(member) ? "it is being recreated for a larger volume" : null,
            Interpret = fact => AdjustDriftForMemberState(member, fact),
        };
    }

    /// <summary>A joining member's ConfigMap lists the peers until the member has started. The operator then seals it.</summary>
    private ExpectedObject ExpectBootConfigMap(MemberLive member) =>
        new(V1ConfigMap.KubeKind, _names.GetBootName(member.Index), _ =>
            EtcdRendering.RenderSealedBoot(acceptedTarget, member.Index, _record.Incarnation)
        )
        {
            CacheInputs = (new TargetValues(acceptedTarget), _record.Incarnation),
            HasInitialForm = true,
            ActionWhenMissing = "recreated and sealed",
            Interpret = fact => AdjustDriftForMemberState(member, fact),
        };

    /// <summary>During a change of the size, a PVC may have the size of either its StatefulSet or the accepted manifest.</summary>
    private ExpectedClaim ExpectClaim(MemberLive member, EtcdTarget memberTarget)
    {
        var templateSize = (memberTarget.Spec.Storage as MemberStorage.Persistent)?.Size;
        var acceptedSize = (acceptedTarget.Spec.Storage as MemberStorage.Persistent)?.Size;
        var isLargerThanTemplate = templateSize < member.Claim?.Size;
        var isAdopted = (Proposed.Spec.Storage as MemberStorage.Persistent)?.Size >= member.Claim?.Size;
        var sizeOverride = isLargerThanTemplate && !isAdopted ? acceptedSize : null;
        return new ExpectedClaim(_names.GetClaimName(member.Index), sizeOverride);
    }

    private ExpectedPod ExpectPod(MemberLive member, ExpectedObject statefulSet)
    {
        var pod = new ExpectedPod(_names.GetPodName(member.Index), statefulSet)
        {
            IsBeingReplaced = member.Pod is { Terminating: true } || EtcdStateDrift.IsRestarting(_record.Intent, member),
            ReportsDeletedClaims = false,
            Interpret = fact => AdjustPodDrift(member, fact),
        };
        return statefulSet.RenderProposed is null ? pod : AddStorageConditions(pod, member);
    }

    /// <summary>A member's hashes also cover its volume, which the pod template does not show.</summary>
    private ExpectedPod AddStorageConditions(ExpectedPod pod, MemberLive member)
    {
        var runningStorage = new MemberTarget(acceptedTarget, live, member.Index, hashes).RunningSpec?.Storage;
        if (runningStorage == Proposed.Spec.Storage)
        {
            return pod;
        }

        return
            Proposed.Spec.Storage is MemberStorage.Persistent storage
            && runningStorage is not null
            && EtcdVolume.CanKeepVolume(member.Claim, runningStorage, storage)
            ? pod with
            {
                GrowingClaim =
                    (runningStorage as MemberStorage.Persistent)?.Size == storage.Size
                        ? null
                        : new(_names.GetClaimName(member.Index), storage.Size),
            }
            : pod with
            {
                MayKeep = false,
            };
    }

    private DriftFact AdjustPodDrift(MemberLive member, DriftFact fact)
    {
        var isAboutRoleLabel = fact.Path.Contains(ObjectLabels.Role, StringComparison.Ordinal);
        return isAboutRoleLabel ? AdjustRoleLabelDrift(member, fact) : AdjustDriftForMemberState(member, fact);
    }

    /// <summary>A dedicated planner rule restores the role label, after checking that the member can serve clients.</summary>
    private DriftFact AdjustRoleLabelDrift(MemberLive member, DriftFact fact) =>
        Memory.IsAwaitingVoterLabel(member.Index)
            ? DriftFact.CreateNotChecked(fact.Target, fact.Path, "the label was either removed or has not been added yet")
            : fact with
            {
                Reverts = false,
                Action = "the label is restored once the member can serve clients",
            };

    private DriftFact AdjustDriftForMemberState(MemberLive member, DriftFact fact)
    {
        var hasQuorum = live.Membership is not null;
        if (!hasQuorum && !MemberExpectation.CanHoldData(member))
        {
            // A user may be restoring the volume. Scaling the member up would make Kubernetes create an empty PVC in its place.
            const string PostponedRevertAction = "not reverted until the member's volume or the quorum is restored";
            return fact.Reverts ? fact with { Reverts = false, Action = PostponedRevertAction } : fact;
        }

        var mayBeStarting = hasQuorum ? Memory.IsResuming : !Memory.HasServed;
        return mayBeStarting ? MarkMissingAsUnchecked(fact) : fact;
    }

    /// <summary>
    /// Returns whether the operator has deleted the member's StatefulSet in order to change its immutable PVC template. If Kubernetes
    /// refused the expansion at first, the record lists no waiting members, and only the pod shows the earlier size.
    /// </summary>
    private bool IsRecreatedForExpansion(MemberLive member) =>
        member is { StatefulSet: null or { Terminating: true }, Pod.Terminating: false }
        && (
            _record.Waiting is { } waiting
                ? waiting.Indexes.Contains(member.Index) && acceptedTarget.PreviousSpec.Storage != acceptedTarget.Spec.Storage
                : member.Pod.DesiredHash is { } podHash && podHash != hashes.MemberSettings(acceptedTarget, member.Index)
        );
}
