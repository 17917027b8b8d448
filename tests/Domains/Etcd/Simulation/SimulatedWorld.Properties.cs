using System.Text.RegularExpressions;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary><content>Checks the safety properties at each operator call and in each round.</content></summary>
internal abstract partial class SimulatedWorld
{
    /// <summary>Records when each member became unresponsive. Time during which the member's node is down does not count.</summary>
    protected void NoteSilence()
    {
        foreach (var index in Etcd.Members.Select(member => IndexOfPeer(member.PeerUrl)).OfType<int>())
        {
            var node = Kubernetes.FindVolume(index)?.Node;
            var isUnresponsive = Etcd.At(index) is { } member ? member.IsStopped : node is not null && !Kubernetes.Down.Contains(node);
            if (!isUnresponsive)
            {
                _unresponsiveSince.Remove(index);
            }
            else
            {
                _unresponsiveSince.TryAdd(index, Time.GetTimestamp());
            }
        }
    }

    /// <summary>
    /// Returns whether a member has been unresponsive for at least half the grace period. The margin allows for the operator's delayed
    /// observations.
    /// </summary>
    private bool IsLost(int index) =>
        _unresponsiveSince.TryGetValue(index, out var since) && Time.GetElapsedTime(since) >= SimulatedOperator.Grace / 2;

    /// <summary>
    /// Runs before each operator call. The simulation may advance first, and then records whether the cluster has quorum.
    /// </summary>
    public void Before()
    {
        Meanwhile();
        _available = Available();
    }

    /// <summary>Reports a violation if the cluster had quorum before an operator call and lost quorum through the call.</summary>
    public void After(string description)
    {
        if (_available && !Available())
        {
            Break("the-operator-costs-no-majority", description);
        }
    }

    protected void AfterRequest(HttpRequestMessage request)
    {
        // A cluster with one or two voters loses quorum during any restart, and the plan warns about this.
        if (Restarted(request) is { } index && Etcd.Members.Count(member => !member.IsLearner) > 2)
        {
            After($"pod of {index} is taken down");
        }

        if (IsWrite(request))
        {
            var body = request.Content?.ReadAsStringAsync().GetAwaiter().GetResult();
            AfterWrite($"{request.Method} {request.RequestUri!.AbsolutePath}", body ?? "");
        }
    }

    protected virtual void BeforeRequest(HttpRequestMessage request)
    {
        if (IsWrite(request))
        {
            NoteChange($"{request.Method} {request.RequestUri!.AbsolutePath}");
            Before();
        }

        if (
            Restarted(request) is { } restarted
            && Etcd.QueriedAsLeader == restarted
            && Etcd.Serving is { } leader
            && leader.Index == restarted
            && Etcd.Members.Count(member => !member.IsLearner) > 1
        )
        {
            Break("a-leader-hands-over-before-it-is-restarted", $"{leader} leads and is restarted");
        }

        var isStop = request.Method == HttpMethod.Delete || Restarted(request) is not null;
        if (
            isStop
            && WorkloadPath().Match(request.RequestUri!.AbsolutePath) is { Success: true } workload
            && Number(workload.Groups[1]) is var stopped
            && Kubernetes.Endangered.Contains(stopped)
            && Etcd.Members.Any(member => IndexOfPeer(member.PeerUrl) == stopped)
        )
        {
            Break("no-listed-member-with-a-deleted-claim-is-stopped", request.RequestUri.AbsolutePath);
        }

        if (
            !IsGivenUp
            && request.Method == HttpMethod.Delete
            && ClaimPath().Match(request.RequestUri!.AbsolutePath) is { Success: true } claim
        )
        {
            var index = Number(claim.Groups[1]);
            if (
                Kubernetes.FindData(index) is { } data
                && Etcd.Members.Any(member => member.Id == data.Id)
                && !Etcd.Damaged.Contains(data.Id)
            )
            {
                Break("no-listed-member-loses-its-volume", $"claim of {index} is deleted");
            }
        }
    }

    private static bool IsWrite(HttpRequestMessage request) =>
        request.Method != HttpMethod.Get && !request.RequestUri!.Query.Contains("dryRun", StringComparison.Ordinal);

    /// <summary>Returns the index of the member whose pod the request deletes or evicts, or null for any other request.</summary>
    private static int? Restarted(HttpRequestMessage request) =>
        (request.Method == HttpMethod.Delete || request.Method == HttpMethod.Post)
        && PodPath().Match(request.RequestUri!.AbsolutePath) is { Success: true } pod
            ? Number(pod.Groups[1])
            : null;

    /// <summary>
    /// Checks that the operator replaces a voter only if the voter has lost its data or is unresponsive on a working node.
    /// </summary>
    public void BeforeRemoval(ulong memberId)
    {
        if (
            Kubernetes.Record?.Intent is EtcdIntent.Remove { Reason: RemovalReason.Lost or RemovalReason.Wiped } removal
            && removal.MemberId == memberId
            && Etcd.Members.Any(member => member.Id == removal.MemberId && !member.IsLearner)
            && !Etcd.Damaged.Contains(removal.MemberId)
            && Kubernetes.FindVolume(removal.Index) is { Data: not null }
            && (removal.Reason == RemovalReason.Wiped || !IsLost(removal.Index))
            && !(removal.GivenUp && Etcd.MayGoBack())
        )
        {
            Break("none-that-has-its-data-and-cannot-answer-is-replaced", $"{removal}");
        }
    }

    /// <summary>Returns whether a majority of the voters is running in pods that are not terminating.</summary>
    private bool Available()
    {
        var ending = Kubernetes.Pods.Where(pod => pod.Metadata.DeletionTimestamp is not null).Select(pod => pod.Metadata.Uid).ToHashSet();
        var voters = Etcd.Members.Where(member => !member.IsLearner).ToArray();
        var up = voters.Count(voter =>
            Etcd.Running.Any(member => member.Data.Id == voter.Id && !member.IsStopped && !ending.Contains(member.PodUid))
        );
        return SimulatedEtcd.IsMajority(up, voters.Length);
    }

    protected void CheckProperties()
    {
        if (Etcd.Forgotten is { } forgotten)
        {
            Break("every-acknowledged-write-survives", forgotten);
        }

        if (Etcd.StartedTooOld is { } old)
        {
            Break("no-release-is-started-on-newer-data", old);
        }
    }

    [GeneratedRegex(@"pods/orders-(\d+)-0(/eviction)?$")]
    private static partial Regex PodPath();

    [GeneratedRegex(@"(?:pods|statefulsets)/orders-(\d+)")]
    private static partial Regex WorkloadPath();

    [GeneratedRegex(@"persistentvolumeclaims/data-orders-(\d+)-0$")]
    private static partial Regex ClaimPath();
}
