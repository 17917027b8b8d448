namespace GitOpsOperator.Sandbox.History;

/// <summary>The responses that all clients of a <see cref="HistoryWriter"/> received.</summary>
public sealed record ClientHistories(PutHistory Puts, RegisterHistory Registers, WatchHistory Watches, LeaseHistory Leases)
{
    /// <param name="path">The history path that was passed to the writer.</param>
    public static async Task<ClientHistories> ReadAsync(string path, CancellationToken cancellationToken) =>
        new(
            await PutHistory.ReadAsync(path, cancellationToken),
            await RegisterHistory.ReadAsync(RegisterHistory.PathBeside(path), cancellationToken),
            await WatchHistory.ReadAsync(WatchHistory.PathBeside(path), cancellationToken),
            await LeaseHistory.ReadAsync(LeaseHistory.PathBeside(path), cancellationToken)
        );

    /// <summary>
    /// Checks that the responses are consistent with etcd's guarantees. To check the cluster's final contents, use
    /// <see cref="PutHistory.Lost"/>.
    /// </summary>
    /// <param name="versions">The etcd versions that ran during the test. Empty if they are unknown.</param>
    public ClientVerdict Verify(IReadOnlyCollection<string> versions) =>
        new(Registers.Verify(), Watches.Verify(Puts, versions), Leases.Verify(versions));
}

public sealed record ClientVerdict(RegisterResult Registers, WatchResult Watches, LeaseResult Leases)
{
    private const int MaxListed = 10;

    public bool Holds => Registers.Inexplicable.IsEmpty && Watches.Holds && Leases.Holds;

    /// <summary>A summary with one line for each kind of client.</summary>
    public IReadOnlyList<string> Lines => [$"{Registers}", $"{Watches}", $"{Leases}"];

    /// <summary>Formats the first few items in parentheses. Returns an empty string for an empty list.</summary>
    internal static string Some<T>(IReadOnlyList<T> all) =>
        all.Count == 0 ? "" : $" ({string.Join(", ", all.Take(MaxListed))}{(all.Count > MaxListed ? ", …" : "")})";
}
