using System.Collections.Concurrent;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Owners;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Rendering;

/// <summary>
/// Compares the rendered objects of an etcd cluster with the live objects in the watch cache. The result also includes the differences from
/// <see cref="EtcdStateDrift"/> and <see cref="EtcdDesiredChanges"/>. This class makes no API calls.
/// </summary>
/// <param name="startedAt">Pods with manual edits from before this time are not restarted.</param>
internal sealed class EtcdDriftDetection(KubernetesView view, DateTimeOffset startedAt = default)
{
    private const string Reapplied = "reapplied";

    private readonly ConcurrentDictionary<ClusterKey, DriftMemory> _memories = [];

    public void Forget(ClusterKey cluster) => _memories.TryRemove(cluster, out _);

    public ImmutableArray<DriftFact> DetectDrift(EtcdDesired desired, EtcdLive live)
    {
        var memory = live.Record is null ? new() : _memories.GetOrAdd(live.Cluster, _ => new());
        memory.Observe(live);
        if (live.Record is { Deleted: not null })
        {
            return [];
        }

        if (live.Record is not { ClusterId: not null, Accepted: { } accepted } record || !live.Foreign.IsEmpty)
        {
            var reason = live.Foreign.IsEmpty ? "the operator has no record of a running cluster" : "some objects have another owner";
            return [DriftFact.CreateNotChecked(DriftFact.AllTargets, "", reason)];
        }

        // An import knows the cluster's ID before the operator has created any object.
        var isImportStarting = record.Import is not null && live.Members.All(member => member.StatefulSet is null);
        var facts = EtcdDesiredChanges
            .Find(desired, accepted)
            .Concat(CompareLiveState(desired, live, record, memory))
            .Where(fact => !PruneProtection.IsProtectionPath(fact.Path));
        return [.. isImportStarting || memory.IsRecreating ? facts.Select(MemberDrift.MarkMissingAsUnchecked) : facts];
    }

    private DriftFact[] CompareLiveState(EtcdDesired desired, EtcdLive live, EtcdRecord record, DriftMemory memory)
    {
        var target = desired.GetEffectiveTarget(live);
        var names = new EtcdNames(live.Cluster);
        var cache = RenderCache.For(desired);
        var isImportUnrequested = record.Import is { } import && !desired.RequestsImport(import);
        return
        [
            .. CompareShared(target, live, names, cache),
            .. isImportUnrequested
                ? [DriftFact.CreateNotChecked($"NetworkPolicy/{names.NetworkPolicy}", "", "Git does not request the current import")]
                : CompareNetworkPolicy(target, names, cache),
            .. live.Members.SelectMany(member =>
                new MemberDrift(view, new(target, live, member.Index, cache.Hashes), member, cache).Detect(memory, startedAt)
            ),
            .. CertificateDrift.Detect(view, target, live),
            .. FindSurplusClaims(target),
            .. record.Hibernates ? [] : EtcdStateDrift.CompareMembership(target, live, names, record),
            .. record.Hibernates
                ? []
                : memory.AttributeAuthChanges(target.Spec.Auth, live, [.. EtcdStateDrift.CompareAuthentication(target, live)]),
        ];
    }

    private ImmutableArray<DriftFact> CompareShared(EtcdTarget target, EtcdLive live, EtcdNames names, RenderCache cache)
    {
        var minAvailable = VoterBudget.ComputeMinAvailable(target, live, cache.Hashes);
        var @namespace = names.Cluster.Namespace;
        var peerService = view.Services.Find(@namespace, names.PeerService);
        var clientService = view.Services.Find(@namespace, names.ClientService);
        var budget = view.DisruptionBudgets.Find(@namespace, names.DisruptionBudget);
        return cache.Compare(
            nameof(CompareShared),
            index: null,
            target,
            (peerService, clientService, budget, minAvailable),
            () =>
                [
                    .. ObjectDrift.DetectDrift(EtcdRendering.RenderPeerService(target), peerService, Reapplied),
                    .. ObjectDrift.DetectDrift(EtcdRendering.RenderClientService(target), clientService, Reapplied),
                    .. minAvailable is { } minimum
                        ? ObjectDrift.DetectDrift(EtcdRendering.RenderDisruptionBudget(target, minimum), budget, Reapplied)
                        : [],
                ]
        );
    }

    private ImmutableArray<DriftFact> CompareNetworkPolicy(EtcdTarget target, EtcdNames names, RenderCache cache)
    {
        if (view.NetworkPolicies is not { } policies)
        {
            return [];
        }

        var policy = policies.Find(names.Cluster.Namespace, names.NetworkPolicy);
        return cache.Compare(
            nameof(CompareNetworkPolicy),
            index: null,
            target,
            policy,
            () => ObjectDrift.DetectDrift(EtcdRendering.RenderNetworkPolicy(target), policy, Reapplied)
        );
    }

    /// <summary>Scaling a member's StatefulSet above one replica creates PVCs that outlive both the edit and the member.</summary>
    private IEnumerable<DriftFact> FindSurplusClaims(EtcdTarget target) =>
        from claim in view
            .Claims.Objects.ListByPrefix(target.Cluster.Namespace, $"data-{target.Cluster.Name}-")
            .Select(entry => entry.Value)
        where !claim.Name().EndsWith("-0", StringComparison.Ordinal) && claim.GetLabel(ObjectLabels.Member) is not null
        where claim.GetLabel(ObjectLabels.Cluster) == target.Cluster.Name && Ownership.IsOwned(claim.Metadata, target.Owner)
        let action = $"kept, although no member uses it. To delete it, run: kubectl -n {claim.Namespace()} delete pvc {claim.Name()}"
        select new DriftFact($"PersistentVolumeClaim/{claim.Name()}", "", DriftClass.Drift, null, "present", null, Reverts: false, action)
        {
            IsAddition = true,
        };
}
