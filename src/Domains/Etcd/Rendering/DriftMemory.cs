using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Drift.Comparison;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Rendering;

/// <summary>Remembers the causes of one cluster's differences that its objects do not show. The data is lost on restart.</summary>
internal sealed class DriftMemory
{
    private readonly ConcurrentDictionary<int, (DateTime ContainerStart, DriftFact[] Additions)> _loaded = [];

    /// <summary>The users and roles that etcd last matched. The box is null until they are known.</summary>
    private volatile StrongBox<EtcdAuth?>? _appliedAuth;

    /// <summary>The members whose pods have not been given the voter label yet. Null before the first observation.</summary>
    private volatile int[]? _awaitingRole;

    /// <summary>Whether the cluster has had quorum since it was last stopped. The record does not show that it is resuming.</summary>
    public bool HasServed { get; private set; }

    /// <summary>True from hibernation until every member has a pod again. Quorum can return before the last member exists.</summary>
    public bool IsResuming { get; private set; }

    /// <summary>True from a deletion until every member has a pod again. A deletion also removes the shared objects.</summary>
    public bool IsRecreating { get; private set; }

    /// <summary>The operator labels the template before the pod, and can be interrupted or restarted in between.</summary>
    public bool AwaitsRole(int index) => _awaitingRole?.Contains(index) ?? true;

    public void Observe(EtcdLive live)
    {
        var isComplete = live.Membership is not null && live.Members.All(member => member is { Entry: null } or { Pod: not null });
        IsResuming = live.Record is { Hibernates: true } || (IsResuming && !isComplete);
        IsRecreating = live.Record is { Deleted: not null } || (IsRecreating && !isComplete);
        var shouldRun = live.Record is { ClusterId: not null, Hibernates: false, Deleted: null, Successor: not { IsRestored: true } };
        HasServed = shouldRun && (HasServed || live.Membership is not null);
        _awaitingRole =
        [
            .. from member in live.Members
            where member.Pod is { VoterRole: false } && (member.StatefulSet is { VoterRole: false } || AwaitsRole(member.Index))
            select member.Index,
        ];
        if (live.Record is { HasAuth: false })
        {
            _appliedAuth = new(null);
        }
    }

    /// <summary>
    /// Classifies the differences in users and roles as a pending change until etcd has matched the accepted manifest once.
    /// </summary>
    public IEnumerable<DriftFact> AttributeAuthChanges(EtcdAuth? accepted, EtcdLive live, DriftFact[] facts)
    {
        if (facts.Length == 0 && live.Record is { HasAuth: true })
        {
            _appliedAuth = new(accepted);
        }

        var isPending = _appliedAuth is { } applied && applied.Value != accepted;
        return facts.Select(fact => isPending && fact.IsDrift ? fact with { Class = DriftClass.Intent } : fact);
    }

    /// <summary>Returns the variables that were removed from a boot ConfigMap after the running etcd process had loaded them.</summary>
    public IEnumerable<DriftFact> TrackLoadedSettings(int index, V1Pod? pod, ImmutableArray<DriftFact> bootFacts)
    {
        var container = pod?.Status?.ContainerStatuses?.FirstOrDefault(status => status.Name == "etcd");
        if (pod is null || container?.State?.Running?.StartedAt is not { } startedAt)
        {
            return [];
        }

        if (!_loaded.TryGetValue(index, out var loaded) || loaded.ContainerStart != startedAt)
        {
            loaded = (startedAt, [.. bootFacts.Where(fact => fact.IsAddition && fact.Actor?.Time?.UtcDateTime <= startedAt)]);
            _loaded[index] = loaded;
        }

        var removed = loaded.Additions.ExceptBy(bootFacts.Select(fact => fact.Path), fact => fact.Path);
        return removed.Select(fact =>
            fact with
            {
                IsAddition = false,
                PodToRestart = pod.Name(),
                Action = $"pod {pod.Name()} still runs with the edit. The operator restarts the pod",
            }
        );
    }
}
