using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Enforces the repository's policy when the operator uses the manifest stored in the cluster's record ConfigMap instead of the manifest in
/// Git.
/// </summary>
/// <remarks>
/// The record may have been edited, so its current content is checked. Imports need no check, because the operator never contacts an
/// external endpoint for a manifest that comes from the record.
/// </remarks>
internal sealed class EtcdPolicy(ManifestPolicy policy, EtcdDesired stored, EtcdLive live)
{
    private readonly EtcdTarget _effective = stored.GetEffectiveTarget(live);

    /// <summary>
    /// Returns a copy of the live state in which objects that violate the policy are marked as rejected. The planner skips these objects.
    /// </summary>
    public EtcdLive MarkRefused(EtcdHashes hashes)
    {
        var violations = EvaluateSpec(_effective.Spec);
        var service = $"Service/{new EtcdNames(live.Cluster).ClientService}";
        var markedLive = live with
        {
            RequestedSnapshotError = violations.Pods is { } podViolation ? Describe(podViolation) : live.RequestedSnapshotError,
            Members = [.. live.Members.Select(member => IsFormerSetRefused(member) ? member with { IsSetRefused = true } : member)],
            Drifts = [.. live.Drifts.Select(MarkDrift)],
        };
        if (violations.OpenService is not { } serviceViolation)
        {
            return markedLive;
        }

        var hash = hashes.Shared(_effective, null).ClientServiceHash!;
        var isIntact = live.Shared.ClientServiceHash == hash && !live.Drifts.Any(drift => drift.Reverts && drift.Target == service);
        return isIntact
            ? markedLive
            : markedLive with
            {
                RefusedClientService = new(hash, ReconcileBlockers.CreateNotAllowed(service, serviceViolation)),
            };

        DriftFact MarkDrift(DriftFact drift)
        {
            if (!drift.Reverts)
            {
                return drift;
            }

            var violation = drift.Target == service ? violations.OpenService : EvaluateStatefulSet(drift.Target, hashes);
            return violation is null ? drift : drift with { Reverts = false, Action = $"not reverted: {Describe(violation)}" };
        }
    }

    public PolicyViolations EvaluateAccepted() => EvaluateSpec(_effective.Spec);

    public Finding? FindViolation(EtcdStep step)
    {
        var violations = EvaluateSpec(_effective.Spec);
        return step switch
        {
            EtcdStep.IssueCertificate => null,
            _ when violations.Cluster is { } clusterViolation => clusterViolation,
            EtcdStep.ApplyShared { SkipsClientService: false } when live.RefusedClientService is { IsForbidden: true } =>
                violations.OpenService,
            EtcdStep.DeleteClaim when stored.Tombstone is not null => violations.VolumeDeletion ?? EvaluateSpec(stored.Spec).VolumeDeletion,
            EtcdStep.WriteRecord { Record: { Intent: EtcdIntent.Remove } record }
                when live.Record?.Intent is null && EvaluateSpec(GetStartingSpec(record.NextIndex)).Pods is { } podViolation =>
                podViolation,
            _ => FindPodSpec(step) is { } spec ? EvaluateSpec(spec).Pods : null,
        };
    }

    /// <summary>
    /// Returns the spec for the pod that the step creates. If the step removes a pod, returns the spec for the replacement pod. Returns
    /// null if the step leads to no new pod.
    /// </summary>
    private EtcdSpec? FindPodSpec(EtcdStep step) =>
        step switch
        {
            EtcdStep.StartSeed seed => GetStartingSpec(seed.Index),
            EtcdStep.StartMember start => GetStartingSpec(start.Index),
            EtcdStep.AddLearner learner => GetStartingSpec(learner.Index),
            EtcdStep.OrphanStatefulSet orphan => GetStartingSpec(orphan.Index),
            EtcdStep.RestoreMember restore when !HasStatefulSet(restore.Index) => GetStartingSpec(restore.Index),
            EtcdStep.UpdateMember { IsRepair: true } repair => GetTarget(repair.Index).Repaired.Spec,
            EtcdStep.UpdateMember or EtcdStep.TakeSnapshot => _effective.Spec,
            EtcdStep.WriteRecord { Record: { Intent: not null } record } when live.Record?.Intent is null => record.Accepted?.Spec,
            EtcdStep.RestoreSnapshot => live.Record?.Successor?.Accepted.Spec ?? _effective.Spec,
            EtcdStep.DeleteMember => live.Record?.Successor?.Accepted.Spec,
            _ => null,
        };

    private MemberTarget GetTarget(int index) => new(_effective, live, index, EtcdHashes.Rendered);

    private EtcdSpec GetStartingSpec(int index) => GetTarget(index).OnCreation.Spec;

    private bool HasStatefulSet(int index) => live.Members.Any(member => member.Index == index && member.StatefulSet is not null);

    /// <summary>
    /// Returns whether the policy forbids recreating a member's missing StatefulSet from the previous manifest. This applies only while a
    /// rollout is incomplete.
    /// </summary>
    private bool IsFormerSetRefused(MemberLive member) =>
        member.StatefulSet is null && live.Record?.Waiting is not null && EvaluateSpec(GetStartingSpec(member.Index)).Pods is not null;

    private Finding? EvaluateStatefulSet(string target, EtcdHashes hashes)
    {
        var owner = live.Members.FirstOrDefault(member =>
            target == $"StatefulSet/{new EtcdNames(live.Cluster).GetMemberName(member.Index)}"
        );
        return owner is null ? null : EvaluateSpec(new MemberTarget(_effective, live, owner.Index, hashes).Current.Spec).Pods;
    }

    private static string Describe(Finding violation) => $"{violation.Field}: {violation.Message}";

    private PolicyViolations EvaluateSpec(EtcdSpec spec) =>
        new(
            policy,
            "EtcdCluster",
            new EtcdClusterManifest(
                stored.Cluster,
                new(stored.Source.Path, stored.Source.Line, 1),
                stored.Source.BlobId,
                ImmutableSortedDictionary<string, string>.Empty,
                ImmutableSortedDictionary<string, string>.Empty,
                spec
            )
        );
}
