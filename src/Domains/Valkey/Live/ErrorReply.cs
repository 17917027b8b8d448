namespace GitOpsOperator.Domains.Valkey.Live;

/// <summary>An error that a server has sent, which proves that its process is alive.</summary>
internal sealed record ErrorReply(string Text)
{
    public bool IsBusy => Text.StartsWith("BUSY ", StringComparison.Ordinal);

    public bool IsConnectionLimit => Text.StartsWith("ERR max number of clients", StringComparison.Ordinal);

    /// <summary>True if the server has no password, and therefore accepts only local clients.</summary>
    public bool IsProtectedMode => Text.StartsWith("DENIED ", StringComparison.Ordinal);

    public bool IsRejectedSetting =>
        Text.StartsWith("ERR ", StringComparison.Ordinal) && Text.Contains("CONFIG SET", StringComparison.Ordinal);

    public bool AffectsAllClients => IsBusy || IsConnectionLimit;

    public override string ToString() => $"the server replies: {Text}";
}
