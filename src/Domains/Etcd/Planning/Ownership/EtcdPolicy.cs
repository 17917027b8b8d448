using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Enforces the repository's policy when the operator uses the manifest stored in the cluster's record ConfigMap instead of the manifest in
/// Git.
/// </summary>
/// <remarks>
/// The record may have been edited, so its current content is checked. Imports need no check, because the operator never contacts an
/// external endpoint for a manifest that comes from the record.
/// </remarks>
internal sealed class EtcdPolicy(DocumentPolicy policy, EtcdDesired recalled, EtcdLive live)
{
    private readonly EtcdTarget _inForce = recalled.InForce(live);

    /// <summary>
    /// Returns a copy of the live state in which objects that violate the policy are marked as rejected. The planner skips these objects.
    /// </summary>
    public EtcdLive MarkRefused(EtcdHashes hashes)
    {
        var violations = Judge(_inForce.Spec);
        var service = $"Service/{new EtcdNames(live.Cluster).ClientService}";
        var marked = live with
        {
            AskedSnapshotFault = violations.Pods is { } pods ? Describe(pods) : live.AskedSnapshotFault,
            Members = [.. live.Members.Select(member => IsFormerSetRefused(member) ? member with { IsSetRefused = true } : member)],
            Drifts = [.. live.Drifts.Select(Mark)],
        };
        if (violations.OpenService is not { } open)
        {
            return marked;
        }

        var hash = hashes.Shared(_inForce, null).ClientServiceHash!;
        var isIntact = live.Shared.ClientServiceHash == hash && !live.Drifts.Any(fact => fact.Reverts && fact.Target == service);
        return isIntact ? marked : marked with { RefusedClientService = new(hash, ReconcileBlockers.NotAllowed(service, open)) };

        DriftFact Mark(DriftFact fact) =>
            fact.Reverts && (fact.Target == service ? violations.OpenService : JudgeSet(fact.Target, hashes)) is { } violation
                ? fact with
                {
                    Reverts = false,
                    Action = $"not reverted: {Describe(violation)}",
                }
                : fact;
    }

    /// <summary>Returns all policy violations of the accepted manifest.</summary>
    public PolicyViolations JudgeInForce() => Judge(_inForce.Spec);

    /// <summary>Returns the policy violation that forbids the step, or null if the step may run.</summary>
    public Finding? FindViolation(EtcdStep step)
    {
        var violations = Judge(_inForce.Spec);
        return step switch
        {
            EtcdStep.IssueCertificate => null,
            _ when violations.Cluster is { } cluster => cluster,
            EtcdStep.ApplyShared { SkipsClientService: false } when live.RefusedClientService is { IsForbidden: true } =>
                violations.OpenService,
            EtcdStep.DeleteClaim when recalled.Tombstone is not null => violations.VolumeDeletion ?? Judge(recalled.Spec).VolumeDeletion,
            EtcdStep.WriteRecord { Record: { Intent: EtcdIntent.Remove } next }
                when live.Record?.Intent is null && Judge(StartingSpec(next.NextIndex)).Pods is { } replacement => replacement,
            _ => FindPodSpec(step) is { } spec ? Judge(spec).Pods : null,
        };
    }

    /// <summary>
    /// Returns the spec for the pod that the step creates. If the step removes a pod, returns the spec for the replacement pod. Returns
    /// null if the step leads to no new pod.
    /// </summary>
    private EtcdSpec? FindPodSpec(EtcdStep step) =>
        step switch
        {
            EtcdStep.StartSeed seed => StartingSpec(seed.Index),
            EtcdStep.StartMember start => StartingSpec(start.Index),
            EtcdStep.AddLearner learner => StartingSpec(learner.Index),
            EtcdStep.OrphanStatefulSet orphan => StartingSpec(orphan.Index),
            EtcdStep.RestoreMember restore when !HasSet(restore.Index) => StartingSpec(restore.Index),
            EtcdStep.UpdateMember { IsRepair: true } repair => Target(repair.Index).Repaired.Spec,
            EtcdStep.UpdateMember or EtcdStep.TakeSnapshot => _inForce.Spec,
            EtcdStep.WriteRecord { Record: { Intent: not null } next } when live.Record?.Intent is null => next.Accepted?.Spec,
            EtcdStep.RestoreSnapshot => live.Record?.Successor?.Accepted.Spec ?? _inForce.Spec,
            EtcdStep.DeleteMember => live.Record?.Successor?.Accepted.Spec,
            _ => null,
        };

    private MemberTarget Target(int index) => new(_inForce, live, index, EtcdHashes.Rendered);

    private EtcdSpec StartingSpec(int index) => Target(index).OnCreation.Spec;

    private bool HasSet(int index) => live.Members.Any(member => member.Index == index && member.StatefulSet is not null);

    /// <summary>
    /// Returns whether the policy forbids recreating a member's missing StatefulSet from the previous manifest. This applies only while a
    /// rollout is incomplete.
    /// </summary>
    private bool IsFormerSetRefused(MemberLive member) =>
        member.StatefulSet is null && live.Record?.Waiting is not null && Judge(StartingSpec(member.Index)).Pods is not null;

    /// <summary>
    /// Returns the policy violation that forbids reverting drift in a member's StatefulSet. Returns null if the revert is allowed or the
    /// target is not a member's StatefulSet.
    /// </summary>
    private Finding? JudgeSet(string target, EtcdHashes hashes) =>
        live.Members.FirstOrDefault(member => target == $"StatefulSet/{new EtcdNames(live.Cluster).Member(member.Index)}") is { } owner
            ? Judge(new MemberTarget(_inForce, live, owner.Index, hashes).Current.Spec).Pods
            : null;

    private static string Describe(Finding violation) => $"{violation.Field}: {violation.Message}";

    private PolicyViolations Judge(EtcdSpec spec) =>
        new(
            policy,
            "EtcdCluster",
            new EtcdClusterDocument(
                recalled.Cluster,
                new(recalled.Source.Path, recalled.Source.Line, 1),
                recalled.Source.BlobId,
                ImmutableSortedDictionary<string, string>.Empty,
                ImmutableSortedDictionary<string, string>.Empty,
                spec
            )
        );
}
