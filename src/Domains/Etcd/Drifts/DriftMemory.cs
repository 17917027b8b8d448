using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using GitOpsOperator.Drift.Comparison;

namespace GitOpsOperator.Domains.Etcd.Drifts;

/// <summary>Remembers the causes of one cluster's differences that its objects do not show. The data is lost on restart.</summary>
internal sealed class DriftMemory
{
    private readonly ConcurrentDictionary<int, (DateTime ContainerStart, DriftFact[] Additions)> _loadedSettingsByMemberIndex = [];

    /// <summary>The users and roles that etcd last matched. The box is null until they are known.</summary>
    private volatile StrongBox<EtcdAuth?>? _appliedAuth;

    /// <summary>The members whose pods have not been given the voter label yet. Null before the first observation.</summary>
    private volatile int[]? _indexesAwaitingVoterLabel;

    /// <summary>Whether the cluster has had quorum since it was last stopped. The record does not show that it is resuming.</summary>
    public bool HasServed { get; private set; }

    /// <summary>True from hibernation until every member has a pod again. Quorum can return before the last member exists.</summary>
    public bool IsResuming { get; private set; }

    /// <summary>True from a deletion until every member has a pod again. A deletion also removes the shared objects.</summary>
    public bool IsRecreating { get; private set; }

    /// <summary>The operator labels the template before the pod, and can be interrupted or restarted in between.</summary>
    public bool IsAwaitingVoterLabel(int memberIndex) => _indexesAwaitingVoterLabel?.Contains(memberIndex) ?? true;

    public void UpdateFromObservation(EtcdLive live)
    {
        TrackResumeAndRecreation(live);
        TrackWhetherClusterHasServed(live);
        _indexesAwaitingVoterLabel = [.. live.Members.Where(HasNotReceivedVoterLabel).Select(member => member.Index)];
        if (live.Record is { HasAuth: false })
        {
            _appliedAuth = new StrongBox<EtcdAuth?>(value: null);
        }
    }

    private void TrackResumeAndRecreation(EtcdLive live)
    {
        var mayLackPods = live.Membership is null || live.Members.Any(member => member is { Entry: not null, Pod: null });
        var isStillResuming = IsResuming && mayLackPods;
        var isStillRecreating = IsRecreating && mayLackPods;
        IsResuming = live.Record is { Hibernates: true } || isStillResuming;
        IsRecreating = live.Record is { Deleted: not null } || isStillRecreating;
    }

    private void TrackWhetherClusterHasServed(EtcdLive live)
    {
        var isSwitchingToRestoredData = live.Record is { Successor.IsRestored: true };
        var isClusterActive = live.Record is { ClusterId: not null, Hibernates: false, Deleted: null } && !isSwitchingToRestoredData;
        var hasHadQuorum = HasServed || live.Membership is not null;
        HasServed = isClusterActive && hasHadQuorum;
    }

    private bool HasNotReceivedVoterLabel(MemberLive member)
    {
        if (member.Pod is not { HasVoterRole: false })
        {
            return false;
        }

        return member.StatefulSet is { HasVoterRole: false } || IsAwaitingVoterLabel(member.Index);
    }

    /// <summary>
    /// Classifies the differences in users and roles as a pending change until etcd has matched the accepted manifest once.
    /// </summary>
    public IEnumerable<DriftFact> TrackAndMarkPendingAuthChanges(EtcdAuth? acceptedAuth, EtcdLive live, DriftFact[] facts)
    {
        if (facts.Length == 0 && live.Record is { HasAuth: true })
        {
            _appliedAuth = new(acceptedAuth);
        }

        var isChangePending = _appliedAuth is { } appliedAuth && appliedAuth.Value != acceptedAuth;
        if (!isChangePending)
        {
            return facts;
        }

        return facts.Select(fact => fact.IsDrift ? fact with { Class = DriftClass.Intent } : fact);
    }

    /// <summary>Returns the variables that were removed from a boot ConfigMap after the running etcd process had loaded them.</summary>
    public IEnumerable<DriftFact> TrackRemovedSettingsStillInUse(int memberIndex, V1Pod? pod, ImmutableArray<DriftFact> bootFacts)
    {
        var etcdStatus = pod?.Status?.ContainerStatuses?.FirstOrDefault(status => status.Name == "etcd");
        var startedAt = etcdStatus?.State?.Running?.StartedAt;
        if (pod is null || startedAt is null)
        {
            return [];
        }

        var loadedAdditions = GetOrRecordLoadedAdditions(memberIndex, startedAt.Value, bootFacts);
        var currentPaths = bootFacts.Select(fact => fact.Path);
        var removedAdditions = loadedAdditions.ExceptBy(currentPaths, fact => fact.Path);
        return removedAdditions.Select(fact => MarkAsRequiringRestart(fact, pod.Name()));
    }

    private DriftFact[] GetOrRecordLoadedAdditions(int memberIndex, DateTime containerStart, ImmutableArray<DriftFact> bootFacts)
    {
        if (
            _loadedSettingsByMemberIndex.TryGetValue(memberIndex, out var recordedSettings)
            && recordedSettings.ContainerStart == containerStart
        )
        {
            return recordedSettings.Additions;
        }

        DriftFact[] additions = [.. bootFacts.Where(fact => fact.IsAddition && fact.Actor?.Time?.UtcDateTime <= containerStart)];
        _loadedSettingsByMemberIndex[memberIndex] = (containerStart, additions);
        return additions;
    }

    private static DriftFact MarkAsRequiringRestart(DriftFact fact, string podName) =>
        fact with
        {
            IsAddition = false,
            PodToRestart = podName,
            Action = $"pod {podName} still runs with the edit. The operator restarts the pod",
        };
}
