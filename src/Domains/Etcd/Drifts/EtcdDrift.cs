using System.Collections.Concurrent;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Objects.Drifts;

namespace GitOpsOperator.Domains.Etcd.Drifts;

/// <summary>Combines the engine's comparison of the objects with the checks of etcd's processes, certificates and users.</summary>
internal sealed class EtcdDrift(KubernetesView view, DriftDetector detector)
{
    private readonly ConcurrentDictionary<ClusterKey, DriftMemory> _memoryByCluster = [];

    public void Forget(ClusterKey cluster) => _memoryByCluster.TryRemove(cluster, out _);

    public static bool CanCompare(EtcdLive live) =>
        live is { Record: { ClusterId: not null, Accepted: not null, Deleted: null }, ForeignObjects.IsEmpty: true };

    public async Task<ImmutableArray<DriftFact>> DetectAsync(EtcdDesired desired, EtcdLive live, CancellationToken cancellationToken)
    {
        var memory = live.Record is null ? new DriftMemory() : _memoryByCluster.GetOrAdd(live.Cluster, _ => new DriftMemory());
        memory.UpdateFromObservation(live);
        if (CanCompare(live) && live.Record is { Accepted: { } accepted } record)
        {
            return await CompareAsync(desired, live, record, accepted, memory, cancellationToken);
        }

        return ExplainSkippedComparison(live);
    }

    private async Task<ImmutableArray<DriftFact>> CompareAsync(
        EtcdDesired desired,
        EtcdLive live,
        EtcdRecord record,
        AcceptedSpec accepted,
        DriftMemory memory,
        CancellationToken cancellationToken
    )
    {
        var target = desired.GetEffectiveTarget(live);
        var hashes = RenderCache.For(desired).Hashes;
        var expectedObjects = new EtcdExpectedObjects(target, live, hashes)
        {
            Memory = memory,
            Proposed = desired.Spec == accepted.Spec ? target : desired.CreateTarget(desired.Source, live),
            IsImportUnrequested = record.Import is { } import && !desired.RequestsImport(import),
        };
        var objectFacts = await detector.DetectAsync(expectedObjects.List(), cancellationToken);

        List<DriftFact> facts = [.. EtcdDesiredChanges.Find(desired, accepted)];
        facts.AddRange(objectFacts.Where(fact => !PruneProtection.IsProtectionPath(fact.Path)));
        foreach (var member in live.Members.Where(member => !expectedObjects.IsAbsent(member)))
        {
            facts.AddRange(DetectProcessDrift(member, target, live, hashes, expectedObjects, objectFacts));
        }

        facts.AddRange(CertificateDrift.Detect(view, target, live));
        if (!record.Hibernates)
        {
            facts.AddRange(DetectMembershipAndAuthDrift(target, live, record, memory));
        }

        // An import knows the cluster's ID before the operator has created any object.
        var isImportStarting = record.Import is not null && live.Members.All(member => member.StatefulSet is null);
        if (isImportStarting || memory.IsRecreating)
        {
            return [.. facts.Select(EtcdExpectedObjects.MarkMissingAsUnchecked)];
        }

        return [.. facts];
    }

    private static List<DriftFact> DetectMembershipAndAuthDrift(EtcdTarget target, EtcdLive live, EtcdRecord record, DriftMemory memory)
    {
        var membershipFacts = EtcdStateDrift.CompareMembership(target, live, new EtcdNames(live.Cluster), record).ToArray();
        var authFacts = EtcdStateDrift.CompareAuthentication(target, live).ToArray();
        return
        [
            .. membershipFacts,
            .. memory.TrackAndMarkPendingAuthChanges(target.Spec.Auth, live, authFacts),
            .. EtcdStateDrift.ListUndeclaredUsers(target, live),
        ];
    }

    private static ImmutableArray<DriftFact> ExplainSkippedComparison(EtcdLive live)
    {
        if (live.Record is { Deleted: not null })
        {
            return [];
        }

        var reason = live.ForeignObjects.IsEmpty ? "the operator has no record of a running cluster" : "some objects have another owner";
        return [DriftFact.CreateNotChecked(DriftFact.AllTargets, "", reason)];
    }

    private IEnumerable<DriftFact> DetectProcessDrift(
        MemberLive member,
        EtcdTarget target,
        EtcdLive live,
        EtcdHashes hashes,
        EtcdExpectedObjects expectedObjects,
        ImmutableArray<DriftFact> objectFacts
    )
    {
        var names = new EtcdNames(live.Cluster);
        var memberName = names.GetMemberName(member.Index);
        if (expectedObjects.FindSkipReason(member) is { } skipReason)
        {
            return [EtcdStateDrift.CreateUncheckedProcessFact(memberName, skipReason)];
        }

        var pod = view.Pods.Find(live.Cluster.Namespace, names.GetPodName(member.Index));
        var bootConfigMapFacts = objectFacts.RemoveAll(fact => fact.Target != $"ConfigMap/{names.GetBootName(member.Index)}");
        var staleSettingFacts = expectedObjects.Memory.TrackRemovedSettingsStillInUse(member.Index, pod, bootConfigMapFacts);
        if (EtcdStateDrift.IsRestarting(live.Record!.Intent, member))
        {
            return staleSettingFacts.Append(EtcdStateDrift.CreateUncheckedProcessFact(memberName, "the member is restarting"));
        }

        return staleSettingFacts.Concat(EtcdStateDrift.CompareMember(target, member, names, hashes));
    }
}
