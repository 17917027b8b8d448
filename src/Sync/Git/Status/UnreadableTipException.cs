namespace GitOpsOperator.Sync.Git.Status;

/// <summary>The next status commit replaces the status branch's history.</summary>
public sealed class UnreadableTipException(string message, Exception inner) : IOException(message, inner);
