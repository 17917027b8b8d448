namespace GitOpsOperator.Domains.Valkey.Live;

/// <summary>An error that a server has sent, which proves that its process is alive.</summary>
internal sealed record ErrorReply(string Text)
{
    private const string Prefix = "the server replies: ";

    public bool IsBusy => Text.StartsWith("BUSY ", StringComparison.Ordinal);

    public bool IsConnectionLimit => Text.StartsWith("ERR max number of clients", StringComparison.Ordinal);

    public bool AffectsAllClients => IsBusy || IsConnectionLimit;

    /// <summary>Finds the result of <see cref="ToString"/> at the end of a query's error.</summary>
    public static ErrorReply? Find(string? error) => error?.Split(Prefix, 2) is [_, var text] ? new(text) : null;

    public override string ToString() => Prefix + Text;
}
