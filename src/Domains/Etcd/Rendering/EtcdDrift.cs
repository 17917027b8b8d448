using System.Collections.Concurrent;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Drifts;

namespace GitOpsOperator.Domains.Etcd.Rendering;

/// <summary>Combines the engine's comparison of the objects with the checks of etcd's processes, certificates and users.</summary>
internal sealed class EtcdDrift(KubernetesView view, DriftDetector detector)
{
    private readonly ConcurrentDictionary<ClusterKey, DriftMemory> _memories = [];

    public void Forget(ClusterKey cluster) => _memories.TryRemove(cluster, out _);

    public static bool CanCompare(EtcdLive live) =>
        live is { Record: { ClusterId: not null, Accepted: not null, Deleted: null }, Foreign.IsEmpty: true };

    public async Task<ImmutableArray<DriftFact>> DetectAsync(EtcdDesired desired, EtcdLive live, CancellationToken cancellationToken)
    {
        var memory = live.Record is null ? new() : _memories.GetOrAdd(live.Cluster, _ => new());
        memory.Observe(live);
        if (!CanCompare(live))
        {
            var reason = live.Foreign.IsEmpty ? "the operator has no record of a running cluster" : "some objects have another owner";
            return live.Record is { Deleted: not null } ? [] : [DriftFact.CreateNotChecked(DriftFact.AllTargets, "", reason)];
        }

        var record = live.Record!;
        var names = new EtcdNames(live.Cluster);
        var target = desired.GetEffectiveTarget(live);
        var hashes = RenderCache.For(desired).Hashes;
        var expected = new EtcdExpectedObjects(target, live, hashes)
        {
            Memory = memory,
            IsImportUnrequested = record.Import is { } import && !desired.RequestsImport(import),
        };
        var objectFacts = await detector.DetectAsync(expected.List(), cancellationToken);
        DriftFact[] facts =
        [
            .. EtcdDesiredChanges.Find(desired, record.Accepted!),
            .. objectFacts.Where(fact => !PruneProtection.IsProtectionPath(fact.Path)),
            .. live.Members.Where(member => !expected.IsAbsent(member)).SelectMany(CompareProcess),
            .. CertificateDrift.Detect(view, target, live),
            .. record.Hibernates ? [] : EtcdStateDrift.CompareMembership(target, live, names, record),
            .. record.Hibernates
                ? []
                : memory.AttributeAuthChanges(target.Spec.Auth, live, [.. EtcdStateDrift.CompareAuthentication(target, live)]),
        ];

        // An import knows the cluster's ID before the operator has created any object.
        var isImportStarting = record.Import is not null && live.Members.All(member => member.StatefulSet is null);
        return [.. isImportStarting || memory.IsRecreating ? facts.Select(EtcdExpectedObjects.MarkMissingAsUnchecked) : facts];

        IEnumerable<DriftFact> CompareProcess(MemberLive member)
        {
            var name = names.GetMemberName(member.Index);
            if (expected.FindSkipReason(member) is { } skipReason)
            {
                return [EtcdStateDrift.SkipProcess(name, skipReason)];
            }

            var pod = view.Pods.Find(live.Cluster.Namespace, names.GetPodName(member.Index));
            var bootFacts = objectFacts.RemoveAll(fact => fact.Target != $"ConfigMap/{names.GetBootName(member.Index)}");
            var loadedSettings = memory.TrackLoadedSettings(member.Index, pod, bootFacts);
            return EtcdStateDrift.IsRestarting(record.Intent, member)
                ? loadedSettings.Append(EtcdStateDrift.SkipProcess(name, "the member is restarting"))
                : loadedSettings.Concat(EtcdStateDrift.CompareMember(target, member, names, hashes));
        }
    }
}
