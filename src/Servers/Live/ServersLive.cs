using System.Collections.Immutable;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Servers.Live;

/// <summary>
/// The servers of one document as observed at one moment: plain facts, no clients, no clock. Null means not observed, which is neither
/// healthy nor absent. Each domain derives its own with what only its servers have.
/// </summary>
public abstract record ServersLive
{
    public required ClusterKey Cluster { get; init; }

    public abstract ServerNames Names { get; }

    /// <summary>Objects with the names of ours that belong to somebody else, as <c>Kind/name</c>.</summary>
    public ImmutableArray<string> Foreign { get; init; } = [];

    /// <summary>What prometheus-operator does with sets that it has made of the same document. Null if there are none.</summary>
    public OtherOperatorState? OtherOperator { get; init; }

    /// <inheritdoc cref="ServerNames.FilesApart"/>
    public bool FilesApart { get; init; }

    /// <summary>Hash of the governing Service. Null if it does not exist.</summary>
    public string? ServiceHash { get; init; }

    /// <summary>The governing Service is prometheus-operator's. It equals ours, and goes with the last cluster of that operator.</summary>
    public bool ServiceIsOthers { get; init; }

    /// <summary>Somebody else has a disruption budget for the pods, or one with the name of ours.</summary>
    public bool HasOtherBudget { get; init; }

    /// <summary>Whether the API server has PodDisruptionBudgets of policy/v1. Kubernetes before 1.21 has not.</summary>
    public bool ServesDisruptionBudgets { get; init; } = true;

    /// <summary>Every shard of which anything exists, by index.</summary>
    public ImmutableArray<ShardLive> Shards { get; init; } = [];

    /// <summary>The last files that every answering replica had loaded. Null before the first time.</summary>
    public ServerFiles? Confirmed { get; init; }

    /// <summary>Files that a running server has refused. Null if none, or if other files have been confirmed since.</summary>
    public RejectedFiles? Rejected { get; init; }

    /// <summary>Parts that stay as they were, since a server has refused files with them.</summary>
    public SuspectParts Suspects { get; init; } = SuspectParts.None;

    /// <summary>The approved effects on data, and how many approvals were used.</summary>
    public ApprovalLive Approval { get; init; } = ApprovalLive.None;

    /// <summary>Hash of the document when all of it was last in force. Null before the first time.</summary>
    public string? Reached { get; init; }

    /// <summary>A change that is held back since its plan is worse than what was reviewed.</summary>
    public HeldChange? Held { get; init; }

    /// <summary>Marks the replicas of which people have asked for a restart.</summary>
    public ImmutableArray<ShardLive> WithRestarts(ServersDesired desired, RestartRequests requests) =>
        [
            .. Shards.Select(shard =>
                shard with
                {
                    Replicas =
                    [
                        .. shard.Replicas.Select(replica =>
                            replica with
                            {
                                IsRestartDue = requests.IsDue(Cluster, desired.Source.RestartBefore, replica.Made),
                            }
                        ),
                    ],
                }
            ),
        ];

    /// <summary>Whether a server has refused files, now or since files were last confirmed.</summary>
    public bool HasRefusal =>
        Rejected is not null
        || Shards.SelectMany(shard => shard.Replicas).Any(replica => replica.Refusal is not null || replica.StartError is not null);

    /// <summary>Digest of the files that are in Kubernetes now, which pods may not have yet. Null if there are none.</summary>
    public abstract string? PublishedDigest { get; }

    /// <summary>What differs from git. The drift detection adds it, not the observer.</summary>
    public ImmutableArray<DriftFact> Drifts { get; init; } = [];

    public ShardLive? Shard(int index) => Shards.FirstOrDefault(shard => shard.Index == index);

    /// <summary>Returns why a part of the files stays as it was last at work. Null if it does not.</summary>
    /// <param name="digest">Digest of what git makes of it now.</param>
    public string? GetPostponementReason(string part, string digest)
    {
        var suspect = Suspects.ByName.GetValueOrDefault(part);
        return suspect is { IsReleased: false } && suspect.IsOf(digest) && !IsAnotherServing(suspect.Template) ? suspect.Why : null;
    }

    /// <summary>
    /// Whether a pod of another template serves, which may take what others refused. Until then it would have to start with that.
    /// </summary>
    private bool IsAnotherServing(string? template) =>
        Shard(0) is { Set.TemplateHash: { } made } first
        && made != template
        && first.Replicas.Any(replica => replica.TemplateHash == made && replica is { Terminating: false, Server.Ready: true });

    /// <summary>Returns the name of a replica's pod, whether it exists or not.</summary>
    public string PodOf(int shard, int ordinal) =>
        Shard(shard)?.Replicas.FirstOrDefault(replica => replica.Ordinal == ordinal)?.PodName ?? Names.Pod(shard, ordinal);
}
