using Etcdserverpb;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Sandbox.Storm;

/// <summary>A member's pod and the status that the member reports.</summary>
/// <param name="Node">The pod's node, or null if the pod is not scheduled.</param>
/// <param name="Address">The pod's IP address, or null if it is not assigned yet.</param>
/// <param name="Response">The member's status, or null if the member does not respond.</param>
internal sealed record StormMemberObservation(string Name, string? Node, string? Address, MemberResponse? Response)
{
    /// <summary>The name of the member's pod.</summary>
    public string Pod => $"{Name}-0";

    /// <summary>The name of the member's PVC.</summary>
    public string Claim => $"data-{Name}-0";
}

/// <summary>Observes the cluster by querying Kubernetes and the members directly, without relying on the operator.</summary>
internal sealed class DirectClusterObserver(IKubernetes client, StormMemberClient queries, TimeProvider time)
{
    public const string Namespace = "default";
    private const string Label = "gitops-operator.dev/cluster=" + DesiredCluster.Name;

    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(12);

    /// <summary>Returns all members that have a pod, sorted by name.</summary>
    public async Task<IReadOnlyList<StormMemberObservation>> MembersAsync(CancellationToken cancellationToken) =>
        [
            .. (
                await Task.WhenAll(
                    (await PodsAsync(cancellationToken)).Select(async pod => new StormMemberObservation(
                        pod.Metadata.Name[..^2],
                        pod.Spec.NodeName,
                        pod.Status?.PodIP,
                        pod.Status?.PodIP is { Length: > 0 } address ? await queries.StatusAsync(address, cancellationToken) : null
                    ))
                )
            ).OrderBy(member => member.Name, StringComparer.Ordinal),
        ];

    public async Task<IReadOnlyList<V1Pod>> PodsAsync(CancellationToken cancellationToken) =>
        [
            .. (
                await client.CoreV1.ListNamespacedPodAsync(Namespace, labelSelector: Label, cancellationToken: cancellationToken)
            ).Items.Where(pod => pod.Metadata.Name.EndsWith("-0", StringComparison.Ordinal)),
        ];

    /// <summary>
    /// Checks that the cluster can lose a member without losing data. The other members must form a quorum in which each member has applied
    /// all entries committed before this call. Stop or partition the member first, so that it cannot help to commit more writes.
    /// </summary>
    /// <param name="damaged">The members whose data is incomplete or has diverged. They do not count toward the quorum.</param>
    public async Task<bool> IsHealthyWithoutAsync(string without, IReadOnlySet<string> damaged, CancellationToken cancellationToken)
    {
        var startedAt = time.GetTimestamp();
        while (time.GetElapsedTime(startedAt) < Patience)
        {
            var others = (await MembersAsync(cancellationToken))
                .Where(member => member.Name != without && !damaged.Contains(member.Name) && member.Response is not null)
                .ToList();
            var agreed = others.Count == 0 ? null : await queries.ListAsync(others[0].Address!, agreed: true, cancellationToken);
            if (agreed is not null && await HoldAllAsync(others, agreed, cancellationToken))
            {
                return true;
            }

            await Task.Delay(Look, time, cancellationToken);
        }

        return false;
    }

    private async Task<bool> HoldAllAsync(
        List<StormMemberObservation> others,
        IReadOnlyList<Member> agreed,
        CancellationToken cancellationToken
    )
    {
        var voters = agreed.Where(member => !member.IsLearner).Select(member => member.ID).ToHashSet();
        var first = await Task.WhenAll(others.Select(member => queries.StatusAsync(member.Address!, cancellationToken)));
        var committed = first.Max(response => response?.Committed ?? 0);
        var second = await Task.WhenAll(others.Select(member => queries.StatusAsync(member.Address!, cancellationToken)));
        return second.Count(response => response is { Leader: not 0 } && voters.Contains(response.Id) && response.Applied >= committed)
            >= (voters.Count / 2) + 1;
    }

    /// <summary>Checks whether a member belongs to a cluster that has quorum, and has caught up with the other members.</summary>
    public async Task<bool> HasCaughtUpAsync(
        string name,
        IReadOnlyList<StormMemberObservation> members,
        CancellationToken cancellationToken
    )
    {
        var member = members.FirstOrDefault(peer => peer.Name == name);
        return member?.Response is { Leader: not 0 } response
            && response.Applied + 5 >= members.Max(peer => peer.Response?.Committed ?? 0)
            && members.Count(peer => peer.Response is { } other && (other.Leader, other.Term) == (response.Leader, response.Term)) > 1
            && await queries.ListAsync(member.Address!, agreed: true, cancellationToken) is { Count: > 1 };
    }
}
