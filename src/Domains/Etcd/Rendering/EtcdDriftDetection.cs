using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Owners;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Rendering;

/// <summary>
/// Compares the rendered objects of an etcd cluster with the live objects in the watch cache. The result also includes the differences from
/// <see cref="EtcdStateDrift"/> and <see cref="EtcdDesiredChanges"/>. This class makes no API calls.
/// </summary>
internal sealed class EtcdDriftDetection(KubernetesView view)
{
    private const string Recreated = "recreated without data loss";
    private const string RecreatedByController = "recreated by the StatefulSet controller";

    public ImmutableArray<DriftFact> DetectDrift(EtcdDesired desired, EtcdLive live)
    {
        // Detect drift only if the cluster exists and has no name conflicts with objects of another owner.
        if (live.Record is not { ClusterId: not null, Deleted: null, Accepted: { } accepted } record || !live.Foreign.IsEmpty)
        {
            return [];
        }

        var inForce = desired.InForce(live);
        var names = new EtcdNames(live.Cluster);
        var hashes = EtcdHashes.Rendered.Remembering();
        DriftFact[] facts =
        [
            .. EtcdDesiredChanges.Find(desired, accepted),
            .. Shared(inForce, live, hashes),
            .. record.Import is { } import && !desired.RequestsImport(import) ? [] : NetworkPolicy(inForce),
            .. live
                .Members.Where(member => !EtcdStateDrift.IsMoving(record.Intent, member))
                .SelectMany(member => Member(inForce, live, member, names, record, hashes)),
            .. EtcdStateDrift.Membership(inForce, live, names, record),
            .. EtcdStateDrift.Authentication(inForce, live),
        ];
        return [.. facts.Where(fact => !PruneProtection.Concerns(fact.Path))];
    }

    private IEnumerable<DriftFact> Shared(EtcdTarget inForce, EtcdLive live, EtcdHashes hashes)
    {
        var minAvailable = VoterBudget.MinAvailable(inForce, live, hashes);
        return
        [
            .. ObjectDrift.DetectDrift(EtcdRendering.PeerService(inForce), view.Services, "reapplied"),
            .. ObjectDrift.DetectDrift(EtcdRendering.ClientService(inForce), view.Services, "reapplied"),
            .. minAvailable is { } least
                ? ObjectDrift.DetectDrift(EtcdRendering.DisruptionBudget(inForce, least), view.DisruptionBudgets, "reapplied")
                : [],
        ];
    }

    private ImmutableArray<DriftFact> NetworkPolicy(EtcdTarget inForce) =>
        view.NetworkPolicies is { } policies ? ObjectDrift.DetectDrift(EtcdRendering.NetworkPolicy(inForce), policies, "reapplied") : [];

    private IEnumerable<DriftFact> Member(
        EtcdTarget inForce,
        EtcdLive live,
        MemberLive member,
        EtcdNames names,
        EtcdRecord record,
        EtcdHashes hashes
    )
    {
        if (member.Entry is not { Started: true })
        {
            return [];
        }

        var own = new MemberTarget(inForce, live, member.Index, hashes).Current;
        var set = EtcdRendering.StatefulSet(own, member.Index, RevertedObject.IsVoter(member));
        var boot = EtcdRendering.SealedBoot(inForce, member.Index, record.Incarnation);

        // The operator is restarting this member, so a missing pod is expected.
        var isRestarting = EtcdStateDrift.IsRestarting(record.Intent, member);
        return
        [
            .. IsRecreatedForExpansion(inForce, member, record)
                ? []
                : ObjectDrift.DetectDrift(
                    set,
                    view.StatefulSets,
                    Recreated,
                    there =>
                        there.GetAnnotation(ObjectLabels.DesiredHashAnnotation) is { } asked
                        && asked == set.GetAnnotation(ObjectLabels.DesiredHashAnnotation)
                ),
            .. IsUnsealedByUs(boot) ? [] : ObjectDrift.DetectDrift(boot, view.ConfigMaps, "recreated and sealed"),
            .. Volume(own, inForce, member, names),
            .. member.StatefulSet is null || isRestarting ? [] : PodOf(set, names.Pod(member.Index), member.Pod),
            .. isRestarting ? [] : EtcdStateDrift.Member(inForce, member, names, hashes),
        ];
    }

    /// <summary>Returns whether the operator has deleted the member's StatefulSet in order to change its immutable PVC template.</summary>
    private static bool IsRecreatedForExpansion(EtcdTarget inForce, MemberLive member, EtcdRecord record) =>
        member is { StatefulSet: null or { Terminating: true }, Pod.Terminating: false }
        && record.Waiting is { } waiting
        && waiting.Indexes.Contains(member.Index)
        && inForce.PreviousSpec.Storage != inForce.Spec.Storage;

    /// <summary>
    /// Reports a PVC that was expanded manually. The member keeps working, but a replacement member would get the smaller size from the
    /// manifest. During a change of the size, a PVC may have the size of either its StatefulSet or the accepted manifest.
    /// </summary>
    private static IEnumerable<DriftFact> Volume(EtcdTarget own, EtcdTarget inForce, MemberLive member, EtcdNames names)
    {
        if (
            (own.Spec.Storage, inForce.Spec.Storage)
                is (EtcdStorage.Persistent { Size: var made }, EtcdStorage.Persistent { Size: var asked })
            && member.Claim is { Size: { } has }
            && made < has
            && asked < has
        )
        {
            yield return new(
                $"PersistentVolumeClaim/{names.Claim(member.Index)}",
                "spec.resources.requests.storage",
                DriftClass.Immutable,
                $"{asked}",
                $"{has}",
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
    private bool IsUnsealedByUs(V1ConfigMap sealedBoot) =>
        view.ConfigMaps.Find(sealedBoot.Metadata.NamespaceProperty, sealedBoot.Metadata.Name) is { } live
        && ObjectDrift.HashIsOurs(live.Metadata)
        && live.GetAnnotation(ObjectLabels.SpecHashAnnotation) != sealedBoot.GetAnnotation(ObjectLabels.SpecHashAnnotation);

    /// <param name="seen">
    /// The member's pod as it was at the start of the observation. A deleted pod is recreated quickly, so the watch cache may already hold
    /// the replacement pod.
    /// </param>
    private IEnumerable<DriftFact> PodOf(V1StatefulSet set, string name, PodLive? seen)
    {
        if (seen is { Terminating: true })
        {
            return [new($"Pod/{name}", "", DriftClass.Drift, "present", "being deleted", null, Reverts: false, RecreatedByController)];
        }

        if (view.Pods.Find(set.Metadata.NamespaceProperty, name) is not { } pod)
        {
            return [ObjectDrift.Missing($"Pod/{name}", RecreatedByController)];
        }

        // Ignore the pod's spec, because the spec is a copy of the pod template and the template is compared separately. Do not revert the
        // role label here. A dedicated planner rule restores that label after checking that the member can serve clients.
        var facts = ObjectDrift
            .Compare(ObjectDrift.PodOf(set, name), pod)
            .Where(fact => fact is not { Class: DriftClass.Foreign, Path: "spec" })
            .ToArray();
        return WithoutChangesOfGit(facts, set, pod)
            .Select(fact =>
                fact.Path.Contains(ObjectLabels.Role, StringComparison.Ordinal)
                    ? fact with
                    {
                        Reverts = false,
                        Action = "the label is restored once the member can serve clients",
                    }
                    : fact
            );
    }

    /// <summary>
    /// Omits differences that result from a Git change that has not been rolled out yet. A pod field has not drifted if it matches the pod
    /// template of the live StatefulSet.
    /// </summary>
    private IEnumerable<DriftFact> WithoutChangesOfGit(DriftFact[] facts, V1StatefulSet set, V1Pod pod)
    {
        if (
            !Array.Exists(facts, fact => fact.Class == DriftClass.Drift)
            || view.StatefulSets.Find(set.Metadata.NamespaceProperty, set.Metadata.Name) is not { } applied
        )
        {
            return facts;
        }

        var changed = ObjectDrift
            .Compare(ObjectDrift.PodOf(applied, pod.Metadata.Name), pod)
            .Select(fact => fact.Path)
            .ToHashSet(StringComparer.Ordinal);
        return facts.Where(fact => fact.Class != DriftClass.Drift || changed.Contains(fact.Path));
    }
}
