using System.Security.Cryptography;

namespace GitOpsOperator.Sync.Git.Status;

/// <summary>
/// The content of one commit on the status branch. This content and the parent commit fully determine the commit, including its ID.
/// </summary>
public sealed record StatusCommit
{
    /// <summary>The file contents, keyed by path. Paths use forward slashes.</summary>
    public required ImmutableSortedDictionary<string, string> Files { get; init; }

    /// <summary>
    /// The revision of the manifests that the status describes, or null if no revision is readable. If the value is null, the status commit
    /// reuses the source revision of its parent commit. In that case, <see cref="KubernetesCluster"/> is not recorded on the status branch.
    /// </summary>
    public required string? SourceCommit { get; init; }

    /// <summary>The commit time. Every retry uses the same time, so that retries produce the same commit.</summary>
    public required DateTimeOffset Time { get; init; }

    public required string Subject { get; init; }

    /// <summary>Additional text for the commit message, between the subject and the trailers.</summary>
    public string Body { get; init; } = "";

    /// <summary>
    /// The folders whose content this commit replaces. Files in these folders are removed unless they are in <c>Files</c>. If the list is
    /// empty, no files are removed.
    /// </summary>
    public ImmutableArray<string> OwnedFolders { get; init; } = [];

    /// <summary>
    /// The permanent ID of the Kubernetes cluster that the status describes, or null if the ID is unknown. The operator does not write to a
    /// branch that records a different ID.
    /// </summary>
    public string? KubernetesCluster { get; init; }

    /// <summary>A digest that depends only on the paths and contents of the files.</summary>
    public string ReportDigest
    {
        get
        {
            using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
            foreach (var (path, content) in Files)
            {
                // Include the lengths, so that a file's content cannot be mistaken for the next path.
                var bytes = Encoding.UTF8.GetBytes(content);
                hash.AppendData(Encoding.UTF8.GetBytes($"{path.Length} {path} {bytes.Length}\n"));
                hash.AppendData(bytes);
            }

            return "sha256:" + Convert.ToHexStringLower(hash.GetHashAndReset());
        }
    }

    /// <summary>Returns true if this status and the other status would produce the same Git tree on the same parent commit.</summary>
    internal bool HasSameFiles(StatusCommit other) =>
        KubernetesCluster == other.KubernetesCluster && OwnedFolders.SequenceEqual(other.OwnedFolders) && HasEqualContents(other);

    private bool HasEqualContents(StatusCommit other)
    {
        if (ReferenceEquals(Files, other.Files))
        {
            return true;
        }

        return Files.Count == other.Files.Count
            && Files.Keys.SequenceEqual(other.Files.Keys)
            && Files.Values.SequenceEqual(other.Files.Values);
    }

    internal void ThrowIfInvalid()
    {
        foreach (var path in Files.Keys)
        {
            if (EntryName.FindPathError(path) is { } error)
            {
                throw new ArgumentException($"The status file '{Redaction.Sanitize(path)}' {error}.");
            }

            if (
                OwnedFolders.Length > 0
                && path != "README.md"
                && !OwnedFolders.Any(folder => path.StartsWith(folder + "/", StringComparison.Ordinal))
            )
            {
                throw new ArgumentException(
                    $"The status file '{path}' must be in one of these folders: {string.Join(", ", OwnedFolders)}."
                );
            }
        }

        if (SourceCommit is not null && !RefSelector.IsCommit(SourceCommit))
        {
            throw new ArgumentException($"The source commit '{Redaction.Sanitize(SourceCommit)}' is not a 40-character commit SHA.");
        }
    }
}
