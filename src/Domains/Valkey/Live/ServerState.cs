namespace GitOpsOperator.Domains.Valkey.Live;

/// <summary>The state that one server process reports.</summary>
/// <param name="RunId">The ID of the process, which changes with every restart.</param>
/// <param name="Follows">
/// The index of the member that the server replicates, or null for a primary. A <em>detached</em> member follows itself, so it keeps its
/// data and receives no writes.
/// </param>
internal sealed record ServerState(string RunId, int? Follows, Version Version)
{
    /// <summary>The value of <see cref="Follows"/> for the server that is being imported.</summary>
    public const int ImportedServer = -1;

    public const int UnknownServer = -2;

    /// <summary>Follows the fence's lag. A primary pings its replicas every second, so rounding can report a silence of two.</summary>
    public TimeSpan MaxSilence { get; init; } = ServerSettings.DefaultFenceLag;

    public bool IsPrimary => Follows is null;

    public bool IsLinked { get; init; }

    /// <summary>True if a replica has no TCP connection to the server that it follows.</summary>
    public bool IsUnconnected { get; init; }

    /// <summary>True while an unconnected replica waits for the address that it has resolved to respond.</summary>
    public bool IsDialing { get; init; }

    /// <summary>The time since a replica last heard from the server that it follows.</summary>
    public TimeSpan Silence { get; init; } = TimeSpan.MaxValue;

    public bool HasContact => IsLinked && Silence <= MaxSilence;

    /// <summary>The replication ID. Offsets are comparable only within one ID.</summary>
    public string History { get; init; } = "";

    /// <summary>Null if the position is unknown, as it is after a restart or while a full copy is loaded.</summary>
    public long? Offset { get; init; }

    /// <summary>The replication ID that the server had before its promotion, and its last offset in that stream.</summary>
    public (string History, long Offset)? Predecessor { get; init; }

    /// <summary>True if the process has started as a primary and has never had a replica, so its fence has admitted no write.</summary>
    public bool AwaitsFirstReplica { get; init; }

    /// <summary>Returns the last offset that the server has of a replication stream, or null if that is unknown.</summary>
    public long? FindLastOffset(string history) =>
        Predecessor switch
        {
            _ when history == History => Offset,
            { } predecessor when predecessor.History == history => predecessor.Offset,
            _ => null,
        };

    public long Keys { get; init; }

    public long? Connections { get; init; }

    public bool IsLoading { get; init; }

    /// <summary>True while a replica receives a full copy.</summary>
    public bool IsCopying { get; init; }

    /// <summary>True if a command from the primary or from the append-only file has failed. The offset advances anyway.</summary>
    public bool HasSkippedCommands { get; init; }

    public ServerUsers? Users { get; init; }

    /// <summary>True if a user's passwords differ from its Secret.</summary>
    public bool HasOutdatedPasswords { get; init; }

    /// <summary>True if the users or their permissions differ from the accepted spec.</summary>
    public bool HasOtherPermissions { get; init; }

    /// <summary>True if the server replicates another member over TLS.</summary>
    public bool HasTlsLink { get; init; }

    /// <summary>The serial number of the certificate that the server has loaded.</summary>
    public string? CertificateSerial { get; init; }

    public bool HasOtherCertificate(string serial) => CertificateSerial is { } loaded && loaded.TrimStart('0') != serial.TrimStart('0');

    /// <summary>True if TLS clients reject the server. Its probe and its established connections keep working.</summary>
    public bool HasExpiredCertificate { get; init; }

    /// <summary>The manual changes to settings that the pod determines.</summary>
    public ValueList<SettingEdit> Edits { get; init; } = [];

    public bool IsHandingOver { get; init; }

    public bool IsFenced { get; init; }

    /// <summary>The fence's own verdict, which counts a replica that still loads its copy. Null if the server reports none.</summary>
    public bool? LacksReplica { get; init; }

    /// <summary>True if a server outside the cluster replicates this one. The fence counts it too.</summary>
    public bool HasForeignReplica { get; init; }

    /// <summary>True if the fence was raised manually, so that the loss of one replica can stop writes.</summary>
    public bool RequiresSeveralReplicas { get; init; }

    /// <summary>True if applications are connected to a replica, which rejects their writes. Its readers do not count.</summary>
    public bool HasStrandedClients { get; init; }

    /// <summary>The IDs of the applications' connections to a replica whose last command was a write.</summary>
    public ValueList<string> WriterIds { get; init; } = [];

    /// <summary>The connections of applications without and with TLS. Null unless the server accepts both.</summary>
    public (int Plaintext, int Tls)? ClientCounts { get; init; }

    /// <summary>True if the last write to the append-only file failed. A primary then rejects writes.</summary>
    public bool HasDiskError { get; init; }

    public bool IsRewriting { get; init; }

    /// <summary>The time that the last rewrite took.</summary>
    public TimeSpan RewriteDuration { get; init; }

    /// <summary>True while a snapshot or a rewrite runs. A replica's full copy must wait for its end.</summary>
    public bool HasForked { get; init; }

    /// <summary>True if the last rewrite of the append-only file failed, so the file keeps growing.</summary>
    public bool HasRewriteError { get; init; }

    /// <summary>True if persistence is disabled, or its first rewrite has failed. A restart would load outdated data.</summary>
    public bool LacksCurrentFiles { get; init; }

    /// <summary>The number of commands that this process has rejected for lack of memory.</summary>
    public long MemoryErrors { get; init; }

    /// <summary>True if the data stays above maxmemory, or if <see cref="MemoryErrors"/> has grown recently.</summary>
    public bool IsFull { get; init; }

    /// <summary>The memory that counts toward maxmemory, which excludes the buffers for replicas.</summary>
    public long UsedMemory { get; init; }

    /// <summary>
    /// An upper bound of the memory that a restart needs. Until its next rewrite, the append-only file still contains deleted keys.
    /// </summary>
    public long MemoryToLoad { get; init; }

    public ServerSettings? Settings { get; init; }

    /// <summary>True for Redis 7.4 or later, whose files Valkey loads only with <c>rdb-version-check relaxed</c>.</summary>
    public bool HasForeignFormat { get; init; }

    public bool IsInClusterMode { get; init; }

    /// <summary>The maxmemory-policy, which an imported server also reports.</summary>
    public string? EvictionPolicy { get; init; }

    /// <summary>The index of the last database that has keys.</summary>
    public long HighestDatabase { get; init; }

    /// <summary>The number of full copies that this process has begun to send to replicas.</summary>
    public long FullCopies { get; init; }
}

internal sealed record SettingEdit(string Name, string Found, string Expected);
