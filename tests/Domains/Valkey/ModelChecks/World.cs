namespace GitOpsOperator.Domains.Valkey.Tests.ModelChecks;

/// <summary>The safeguards of docs/valkey/failover.md. The model check must fail without each of them.</summary>
public enum Safeguard
{
    None,
    VolumeStoresRole,
    EmptyMemberDetaches,
    RecordChangesFirst,
    Fence,
    UnknownIsNotStale,
    Reconnection,
    OffsetConfirmation,
    RestartDetection,
}

/// <summary>The true state of a member. <c>Data</c> has one bit for each write, and bit 0 is the initial data.</summary>
internal readonly record struct Node(int? Follows, int? StoredRole)
{
    public int Data { get; init; } = 1;
    public int Run { get; init; }
    public int History { get; init; }
    public bool IsDown { get; init; }
    public bool IsIsolated { get; init; }

    /// <summary>True if the process of a deleted pod has exited, but the kubelet still reports it as running.</summary>
    public bool IsTerminating { get; init; }

    /// <summary>True while the member has no StatefulSet. Its process keeps running for a while.</summary>
    public bool IsStopped { get; init; }

    public bool IsLinked { get; init; } = Follows is not null;
    public bool HasOffset { get; init; } = true;
    public bool IsFenced { get; init; } = true;
    public bool HasClients { get; init; } = Follows is null;
    public bool IsOutdated { get; init; }

    /// <summary>True if the replica waits for an address that its primary no longer has. Only a new role or a restart ends that.</summary>
    public bool IsDialing { get; init; }

    /// <summary>True if the process has restarted since the operator decided on its current step.</summary>
    public bool HasRestarted { get; init; }

    /// <summary>True if the replica has received other data since the operator decided on its current step.</summary>
    public bool HasAdvanced { get; init; }

    /// <summary>True while a restarted primary loads its files. It responds, but serves no replica and accepts no role.</summary>
    public bool IsLoading { get; init; }

    public bool AwaitsFirstReplica { get; init; }

    public bool IsReachable => !IsDown && !IsIsolated;
}

/// <summary>Three members with asynchronous replication, and the state of the operator.</summary>
/// <param name="Record">The number that the search has assigned to the record.</param>
internal sealed record World(Node First, Node Second, Node Third, int Record, int FaultsLeft)
{
    public static readonly int[] Indexes = [0, 1, 2];

    public int Routed { get; init; }

    /// <summary>The number that the search has assigned to the unsent writes of the current step, or 0 if there are none.</summary>
    public int Pending { get; init; }

    public bool RequestsHibernation { get; init; }

    public bool RefusesWrites { get; init; }
    public bool HasOutdatedObject { get; init; }
    public bool HasWritten { get; init; }
    public bool HasFailed { get; init; }
    public bool HasApproved { get; init; }

    /// <summary>True if the client's write has reached a replica of the recorded primary, so that it must survive a failover.</summary>
    public bool IsReplicated { get; init; }

    public Node this[int index] =>
        index switch
        {
            0 => First,
            1 => Second,
            _ => Third,
        };

    public World With(int index, Node node) =>
        index switch
        {
            0 => this with { First = node },
            1 => this with { Second = node },
            _ => this with { Third = node },
        };

    /// <summary>Changes a member in a way that ends all its replication links.</summary>
    public World Interrupt(int index, Node node) =>
        Indexes
            .Where(other => other != index && this[other] is { IsLinked: true } && this[other].Follows == index)
            .Aggregate(With(index, node with { IsLinked = false }), (world, other) =>
                world.With(other, world[other] with { IsLinked = false })
            );

    public World SetRole(int index, int? follows) =>
        this[index].Follows == follows
            ? this
            : Interrupt(
                index,
                this[index] with
                {
                    Follows = follows,
                    IsDialing = false,
                    AwaitsFirstReplica = false,
                    History = follows is null ? FindUnusedHistory(index) : this[index].History,
                }
            );

    public World Kill(int index) =>
        Interrupt(
            index,
            this[index] with
            {
                IsDown = true,
                IsLoading = this[index].StoredRole is null,
                AwaitsFirstReplica = this[index].StoredRole is null,
                HasAdvanced = false,
                IsDialing = false,
                Run = this[index].Run + 1,
                Follows = this[index].StoredRole,
                HasOffset = false,
                HasClients = false,
                HasRestarted = Pending != 0,
                History = FindUnusedHistory(index),
            }
        );

    /// <summary>Ends a process that has received SIGTERM. A primary first sends its writes to the connected replicas.</summary>
    public World Exit(int index) =>
        Indexes
            .Where(other => this[other].IsLinked && this[other].Follows == index)
            .Aggregate(this, (world, other) => world.Synchronize(other) ?? world)
            .Kill(index);

    /// <summary>Kills a member, which later returns with another address.</summary>
    public World Move(int index) =>
        Indexes
            .Where(other => other != index && this[other] is { IsDown: false } && this[other].Follows == index)
            .Aggregate(Kill(index), (world, other) => world.With(other, world[other] with { IsDialing = true }));

    /// <summary>A replica serves other replicas only while its own link is up.</summary>
    public World? Synchronize(int index) =>
        this[index] is { IsReachable: true, IsDialing: false, Follows: { } source } replica
        && source != index
        && this[source] is { IsReachable: true, IsLoading: false } and ({ Follows: null } or { IsLinked: true })
            ? With(source, this[source] with { HasOffset = true, AwaitsFirstReplica = false })
                .With(
                    index,
                    replica with
                    {
                        IsLinked = true,
                        HasOffset = true,
                        Data = this[source].Data,
                        History = this[source].History,
                        HasAdvanced =
                            replica.HasAdvanced
                            || (Pending != 0 && (replica.Data, replica.History) != (this[source].Data, this[source].History)),
                    }
                )
            : null;

    public bool IsWritable(int index, Safeguard removed) =>
        this[index] is { IsDown: false, IsLoading: false, Follows: null } node
        && (node.HasClients || Routed == index)
        && (!node.IsFenced || removed == Safeguard.Fence || Indexes.Any(other => this[other].IsLinked && this[other].Follows == index));

    /// <summary>Returns true if only a promotion can resume writes without a full copy, and both replicas are fit for it.</summary>
    public bool CanReplaceRestartedPrimary(int primary)
    {
        var replicas = Indexes.Where(index => index != primary).ToList();
        return Routed == primary
            && this[primary] is { IsReachable: true, AwaitsFirstReplica: true }
            && (this[primary].IsLoading || replicas.TrueForAll(index => this[index].Follows == index))
            && replicas.TrueForAll(index => this[index] is { IsReachable: true, IsLinked: false, HasOffset: true, Follows: not null })
            && this[replicas[0]].History == this[replicas[1]].History;
    }

    public string? FindViolation(Safeguard removed)
    {
        var writable = Indexes.Where(index => IsWritable(index, removed)).ToList();
        return this switch
        {
            _ when Indexes.Any(index => this[index] is { IsDown: false, Follows: null, Data: 0 }) => "an empty member is a primary",
            _ when writable.Exists(index => this[index].StoredRole is not null) => "the serving primary has not stored its role",
            { HasFailed: false, RequestsHibernation: true, HasWritten: true, First.IsDown: true, Second.IsDown: true, Third.IsDown: true }
                when Indexes.Any(index => this[index].Data != 3) => "a stopped member lacks a write",
            { HasApproved: true } => null,
            _ when writable.Count > 1 => "two primaries accept writes",
            { IsReplicated: true } or { HasWritten: true, HasFailed: false } when writable.Exists(index => this[index].Data != 3) =>
                "a write was lost",
            _ => null,
        };
    }

    private int FindUnusedHistory(int index) => Indexes.First(id => Indexes.All(other => other == index || this[other].History != id));
}
