using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Status;

/// <summary>
/// Builds a status commit in the object database. The result depends only on the branch tip, the status files and the source commit. After
/// a concurrent push, the caller can therefore rebuild the commit on the new tip and never needs to merge.
/// </summary>
internal static class StatusCommitBuilder
{
    /// <summary>The file that stores <see cref="StatusCommit.KubernetesCluster"/>.</summary>
    private const string ClusterFile = "kubernetes-cluster";

    private const string SourceTrailer = "Source-Commit: ";
    private const int MaxSubjectLength = 120;

    /// <param name="tipStatus">
    /// The status that the tip already contains, or null if that status is unknown. Only files that differ from that status are written.
    /// </param>
    /// <returns>The unsigned commit, or null if the tip already has the desired tree.</returns>
    public static Commit? Build(
        Repository repository,
        Commit? tip,
        StatusCommit status,
        StatusAuthor author,
        StatusCommit? tipStatus = null
    )
    {
        var tree = BuildTree(repository, tip, status, tipStatus);
        if (tip?.Tree.Id == tree.Id)
        {
            return null;
        }

        var signature = new Signature(author.Name, author.Email, GetCommitTime(tip, status));
        Commit[] parents = tip is null ? [] : [tip];
        var message = FormatMessage(status, tip);
        return repository.ObjectDatabase.CreateCommit(signature, signature, message, tree, parents, prettifyMessage: false);
    }

    /// <summary>Returns the raw text of a commit, which is the payload to sign.</summary>
    public static string GetRawText(Commit commit) =>
        Commit.CreateBuffer(commit.Author, commit.Committer, commit.Message, commit.Tree, commit.Parents, prettifyMessage: false, null);

    /// <summary>Returns the ID of another Kubernetes cluster that owns the branch, or null if there is no conflict.</summary>
    public static string? FindOtherClusterId(Repository repository, Commit? tip, StatusCommit status)
    {
        if (status.KubernetesCluster is null)
        {
            return null;
        }

        var storedId = ReadStoredClusterId(repository, tip);
        var isOtherCluster = storedId.Length > 0 && !IsSameWriter(storedId, status.KubernetesCluster);
        return isOtherCluster ? Redaction.Sanitize(storedId) : null;
    }

    /// <summary>Returns an empty string if the file is missing or too large to be an ID.</summary>
    private static string ReadStoredClusterId(Repository repository, Commit? tip)
    {
        if (tip?[ClusterFile] is not { Mode: Mode.NonExecutableFile, Target: Blob blob })
        {
            return "";
        }

        var isSmall = repository.ObjectDatabase.RetrieveObjectMetadata(blob.Id) is { Size: < 1024 };
        return isSmall ? blob.GetContentText().Trim() : "";
    }

    /// <summary>
    /// Returns true if two Kubernetes cluster IDs refer to the same operator. An ID has the form <c>CLUSTER</c> or <c>CLUSTER SHARD</c>. An
    /// ID without a shard name matches every shard of the same cluster.
    /// </summary>
    private static bool IsSameWriter(string firstId, string secondId) =>
        firstId == secondId || firstId == RemoveShardName(secondId) || RemoveShardName(firstId) == secondId;

    private static string RemoveShardName(string clusterId) => clusterId.Split(' ')[0];

    private static Tree BuildTree(Repository repository, Commit? tip, StatusCommit status, StatusCommit? tipStatus)
    {
        var definition = tip is null ? new TreeDefinition() : TreeDefinition.From(tip.Tree);
        var tipFiles = GetReusableTipFiles(status, tipStatus);

        foreach (var stalePath in FindPathsToRemove(status, tipFiles))
        {
            definition.Remove(stalePath);
        }

        foreach (var (path, content) in status.Files)
        {
            if (tipFiles.GetValueOrDefault(path) != content)
            {
                definition.Add(path, WriteBlob(repository, content), Mode.NonExecutableFile);
            }
        }

        if (status is { KubernetesCluster: { } clusterId, SourceCommit: not null })
        {
            definition.Add(ClusterFile, WriteBlob(repository, $"{clusterId}\n"), Mode.NonExecutableFile);
        }

        return repository.ObjectDatabase.CreateTree(definition);
    }

    private static ImmutableSortedDictionary<string, string> GetReusableTipFiles(StatusCommit status, StatusCommit? tipStatus) =>
        tipStatus is not null && tipStatus.OwnedFolders.SequenceEqual(status.OwnedFolders)
            ? tipStatus.Files
            : ImmutableSortedDictionary<string, string>.Empty;

    private static ObjectId WriteBlob(Repository repository, string content) =>
        repository.ObjectDatabase.Write<Blob>(Encoding.UTF8.GetBytes(content));

    /// <param name="tipFiles">
    /// The files in the branch tip, or an empty dictionary if those files are unknown. With an empty dictionary, all folders in
    /// <c>StatusCommit.OwnedFolders</c> are rewritten.
    /// </param>
    private static IEnumerable<string> FindPathsToRemove(StatusCommit status, ImmutableSortedDictionary<string, string> tipFiles)
    {
        if (tipFiles.IsEmpty)
        {
            return status.OwnedFolders;
        }

        return status.OwnedFolders.IsEmpty ? [] : tipFiles.Keys.Where(path => !status.Files.ContainsKey(path));
    }

    // A commit must not be older than its parent, even with clock skew, because Git's history walks rely on that order.
    private static DateTimeOffset GetCommitTime(Commit? tip, StatusCommit status)
    {
        var statusTime = DateTimeOffset.FromUnixTimeSeconds(status.Time.ToUnixTimeSeconds());
        var parentTime = tip?.Committer.When.ToUniversalTime() ?? statusTime;
        return parentTime > statusTime ? parentTime : statusTime;
    }

    private static string? ReadSourceCommit(Commit? tip) =>
        tip
            ?.Message.Split('\n')
            .Where(line => line.StartsWith(SourceTrailer, StringComparison.Ordinal))
            .Select(line => line[SourceTrailer.Length..])
            .LastOrDefault(line => RefSelector.IsCommit(line));

    private static string FormatMessage(StatusCommit status, Commit? tip)
    {
        var subject = Redaction.Sanitize(status.Subject);
        var shortSubject = subject.Length <= MaxSubjectLength ? subject : subject[..MaxSubjectLength] + "…";
        var message = new StringBuilder(shortSubject).Append("\n\n");
        if (status.Body.Length > 0)
        {
            message.Append(status.Body.ReplaceLineEndings("\n").Trim('\n')).Append("\n\n");
        }

        var sourceCommit = status.SourceCommit ?? ReadSourceCommit(tip);
        if (sourceCommit is not null)
        {
            message.Append(SourceTrailer).Append(sourceCommit).Append('\n');
        }

        return message.Append("Report-Digest: ").Append(status.ReportDigest).Append('\n').ToString();
    }
}
