using GitOpsOperator.Domains.Valkey.Spec;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Writing;

namespace GitOpsOperator.Domains.Valkey.Live;

/// <summary>One observation of a cluster.</summary>
internal sealed record ValkeyLive(ClusterKey Cluster)
{
    public ValkeyNames Names => new(Cluster);

    public ValkeyRecord? Record { get; init; }

    public string? RecordVersion { get; init; }

    /// <summary>The reason why the operator must not touch the cluster, such as an object of another owner.</summary>
    public Blocker? Obstacle { get; init; }

    /// <summary>The existing objects, each with the hash of the settings that it was rendered from.</summary>
    public ImmutableDictionary<ObjectId, string> Objects { get; init; } = [];

    public ImmutableArray<ObjectId> Terminating { get; init; } = [];

    /// <summary>One entry for each possible index, including those that are not members.</summary>
    public ImmutableArray<MemberLive> Slots { get; init; } =
    [.. Enumerable.Range(0, ValkeyNames.MaxMembers).Select(index => new MemberLive(index))];

    /// <summary>The member that the client Service selects, or null.</summary>
    public int? Routed { get; init; }

    /// <summary>The server that is being imported. It was queried before the members.</summary>
    public (ServerState? State, string? Error) Source { get; init; }

    /// <summary>True if processes, roles and links have not changed for the stabilization period.</summary>
    public bool IsSettled { get; init; }

    public ImmutableArray<DriftFact> Drifts { get; init; } = [];

    public PodCheck? PodCheck { get; init; }

    public IEnumerable<MemberLive> Members => Slots.Take(Record?.Size ?? 0);

    /// <summary>The recorded primary, whatever its current role is.</summary>
    public MemberLive Primary => Slots[Record?.Primary ?? 0];

    public IEnumerable<MemberLive> Replicas => Members.Where(member => member.Index != Primary.Index);

    public bool HasPrimary => Primary.Server is { IsPrimary: true, IsLoading: false };

    public bool IsSynchronized(MemberLive member) => member.Server is { HasContact: true } server && server.Follows == Primary.Index;

    public bool IsHealthy(MemberLive member) =>
        member.Pod is { IsReady: true, IsTerminating: false } && (member.Index == Primary.Index ? HasPrimary : IsSynchronized(member));

    public ValkeyLive WithMember(int index, Func<MemberLive, MemberLive> change) =>
        this with
        {
            Slots = Slots.SetItem(index, change(Slots[index])),
        };
}

internal sealed record MemberLive(int Index)
{
    public PodLive? Pod { get; init; }

    public ClaimLive? Claim { get; init; }

    /// <summary>Null if the server's state is unknown.</summary>
    public ServerState? Server { get; init; }

    /// <summary>The reason why the server's state is unknown.</summary>
    public string? Error { get; init; }

    /// <summary>True if the server's state has been unknown for the grace period.</summary>
    public bool IsOverdue { get; init; }
}

/// <param name="Hash">The hash of the settings that the pod was created from.</param>
/// <param name="IsRunning">False if the kubelet reports that the server's container is not running.</param>
internal sealed record PodLive(string Uid, string? Hash, bool IsRunning, bool IsReady)
{
    public string? Address { get; init; }

    public bool IsTerminating { get; init; }

    public bool IsRestartDue { get; init; }
}

internal sealed record ClaimLive(string Uid, Quantity? Size)
{
    public bool IsTerminating { get; init; }

    public bool IsExpanding { get; init; }

    public string? ExpansionError { get; init; }
}
