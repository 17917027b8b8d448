namespace GitOpsOperator.Domains.Valkey.Steps;

/// <summary>A write to a server. It fails if the process is not the one that was observed.</summary>
internal closed record ValkeyWrite(int Index) : Write.ToServer
{
    /// <summary>Sets the role and the recorded fence, and stores both on the volume. See <see cref="ServerState.Follows"/>.</summary>
    public sealed record SetRole(int Index, int? Follows) : ValkeyWrite(Index);

    /// <summary>Changes nothing, and fails unless the server still has the observed replication ID and offset.</summary>
    public sealed record ConfirmOffset(int Index) : ValkeyWrite(Index);

    /// <summary>Sets the fence and stores it on the volume.</summary>
    public sealed record SetFence(int Index, bool IsFenced) : ValkeyWrite(Index);

    public sealed record SetSettings(int Index, ServerSettings Settings) : ValkeyWrite(Index);

    /// <summary>Sets all users except the operator's own, and stores them on the volume.</summary>
    public sealed record SetAccess(int Index) : ValkeyWrite(Index);

    /// <summary>Pauses writes until the target has caught up, and then swaps the two roles without storing them.</summary>
    public sealed record HandOver(int Index, int Target) : ValkeyWrite(Index);

    public sealed record AbortHandover(int Index) : ValkeyWrite(Index);

    /// <summary>Starts to rewrite the append-only file in the background.</summary>
    public sealed record RewriteFiles(int Index) : ValkeyWrite(Index);

    /// <param name="KeepsReaders">True to disconnect only the clients in <see cref="ServerState.WriterIds"/>.</param>
    public sealed record Disconnect(int Index, bool KeepsReaders = false) : ValkeyWrite(Index);
}
