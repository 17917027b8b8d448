namespace GitOpsOperator.Sync.Git.Mirror;

/// <param name="Time">The commit time according to the committer's clock.</param>
/// <param name="Subject">The first line of the commit message. This text is untrusted and must be escaped for display.</param>
public sealed record RevisionInfo(string Revision, DateTimeOffset Time, string Author, string Subject);
