using GitOpsOperator.Drift.Comparison.Adoption;

namespace GitOpsOperator.Domains.Valkey.Steps;

/// <summary>
/// One atomic change to Kubernetes or to a server. A step is a list of writes, and the operator can crash between any two. The executor,
/// the plan's model and the model check each interpret the same list.
/// </summary>
internal closed record Write
{
    /// <summary>True if a failure does not fail the step, because a later step repeats the write and reports its error.</summary>
    public bool IsOptional { get; init; }

    public sealed record Store(ValkeyRecord Record) : Write;

    public sealed record Apply(ObjectId Id) : Write;

    public sealed record Revert(string Target) : Write;

    public sealed record Delete(ObjectId Id) : Write;

    /// <summary>Points the client Service, and then any additional Service, at the recorded primary.</summary>
    public sealed record Route : Write;

    /// <summary>Sets or removes the label that the Service for the replicas selects.</summary>
    /// <param name="AwaitsNodes">True to give the nodes time to apply the change before the next write.</param>
    public sealed record RouteReads(int Index, bool IsIncluded, bool AwaitsNodes = false) : Write;

    public sealed record KeepPod(int Index, MatchingPod Pod) : Write;

    public sealed record DeletePod(int Index) : Write;

    public sealed record DeleteClaim(int Index) : Write;

    public sealed record ExpandClaim(int Index, Quantity Size) : Write;

    /// <summary>A write to a server. It fails if the process is not the one that was observed.</summary>
    public closed record ToServer(int Index) : Write;

    /// <summary>Sets the role and the recorded fence, and stores both on the volume. See <see cref="ServerState.Follows"/>.</summary>
    public sealed record SetRole(int Index, int? Follows) : ToServer(Index);

    /// <summary>Changes nothing, and fails unless the server still has the observed replication ID and offset.</summary>
    public sealed record ConfirmOffset(int Index) : ToServer(Index);

    /// <summary>Sets the fence and stores it on the volume.</summary>
    public sealed record SetFence(int Index, bool IsFenced) : ToServer(Index);

    public sealed record SetSettings(int Index, ServerSettings Settings) : ToServer(Index);

    /// <summary>Sets all users except the operator's own, and stores them on the volume.</summary>
    public sealed record SetAccess(int Index) : ToServer(Index);

    /// <summary>Pauses writes until the target has caught up, and then swaps the two roles without storing them.</summary>
    public sealed record HandOver(int Index, int Target) : ToServer(Index);

    public sealed record AbortHandover(int Index) : ToServer(Index);

    /// <summary>Starts to rewrite the append-only file in the background.</summary>
    public sealed record RewriteFiles(int Index) : ToServer(Index);

    /// <param name="KeepsReaders">True to disconnect only the clients in <see cref="ServerState.WriterIds"/>.</param>
    public sealed record Disconnect(int Index, bool KeepsReaders = false) : ToServer(Index);
}
