namespace GitOpsOperator.Sync.Git.Status;

/// <summary>
/// Reports that the status branch exists but its tip is unreadable. The next status commit replaces the branch's history.
/// </summary>
public sealed class UnreadableTipException(string message, Exception inner) : IOException(message, inner);
