using System.Collections.Immutable;
using System.Text;
using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Status;

/// <summary>
/// Builds the commit in the object database. A pure function of the tip, the files and the source commit: after a lost race
/// the same is built on the new tip, and there is never anything to merge.
/// </summary>
internal static class StatusCommitBuilder
{
    /// <summary>Holds <see cref="StatusCommit.KubernetesCluster"/>.</summary>
    private const string ClusterFile = "kubernetes-cluster";

    private const string SourceTrailer = "Source-Commit: ";
    private const int MaxSubjectLength = 120;

    /// <param name="ofTip">What the tip was built from: only what differs from it is written. Null where that is not known.</param>
    /// <returns>The commit without a signature; null when the tip's tree is already the desired one.</returns>
    public static Commit? Build(Repository repository, Commit? tip, StatusCommit status, StatusAuthor author, StatusCommit? ofTip = null)
    {
        var tree = BuildTree(repository, tip, status, ofTip);
        if (tip?.Tree.Id == tree.Id)
        {
            return null;
        }

        var who = new Signature(author.Name, author.Email, Time(tip, status));
        return repository.ObjectDatabase.CreateCommit(
            who,
            who,
            Message(status, tip),
            tree,
            tip is null ? [] : [tip],
            prettifyMessage: false
        );
    }

    /// <summary>Returns a commit as git stores it, which is what a signature is made of.</summary>
    public static string Text(Commit commit) =>
        Commit.CreateBuffer(commit.Author, commit.Committer, commit.Message, commit.Tree, commit.Parents, prettifyMessage: false, null);

    /// <summary>The Kubernetes cluster whose status the branch has, where that is another one than the commit's.</summary>
    public static string? OtherCluster(Repository repository, Commit? tip, StatusCommit status) =>
        status.KubernetesCluster is { } own
        && tip?[ClusterFile] is { Mode: Mode.NonExecutableFile, Target: Blob blob }
        && repository.ObjectDatabase.RetrieveObjectMetadata(blob.Id) is { Size: < 1024 }
        && blob.GetContentText().Trim() is { Length: > 0 } written
        && !IsSameWriter(written, own)
            ? Redaction.Printable(written)
            : null;

    /// <summary>An id may name a shard after a space. A branch goes on between a whole operator and one shard of it.</summary>
    private static bool IsSameWriter(string one, string other) => one == other || one == other.Split(' ')[0] || one.Split(' ')[0] == other;

    private static Tree BuildTree(Repository repository, Commit? tip, StatusCommit status, StatusCommit? ofTip)
    {
        var definition = tip is null ? new TreeDefinition() : TreeDefinition.From(tip.Tree);
        var there =
            ofTip is not null && ofTip.Owned.SequenceEqual(status.Owned) ? ofTip.Files : ImmutableSortedDictionary<string, string>.Empty;
        foreach (var gone in FindPathsToRemove(status, there))
        {
            definition.Remove(gone);
        }

        foreach (var (path, content) in status.Files.Where(file => there.GetValueOrDefault(file.Key) != file.Value))
        {
            Add(path, content);
        }

        if (status is { KubernetesCluster: { } cluster, SourceCommit: not null })
        {
            Add(ClusterFile, $"{cluster}\n");
        }

        return repository.ObjectDatabase.CreateTree(definition);

        void Add(string path, string content) =>
            definition.Add(path, repository.ObjectDatabase.Write<Blob>(Encoding.UTF8.GetBytes(content)), Mode.NonExecutableFile);
    }

    /// <param name="there">The files of the tip. Empty if they are unknown; then all owned paths are written anew.</param>
    private static IEnumerable<string> FindPathsToRemove(StatusCommit status, ImmutableSortedDictionary<string, string> there)
    {
        if (there.IsEmpty)
        {
            return status.Owned;
        }

        return status.Owned.IsEmpty ? [] : there.Keys.Where(path => !status.Files.ContainsKey(path));
    }

    // Never before its parent, whatever clock that was written by: git's walks rely on it.
    private static DateTimeOffset Time(Commit? tip, StatusCommit status)
    {
        var written = DateTimeOffset.FromUnixTimeSeconds(status.Time.ToUnixTimeSeconds());
        var parent = tip?.Committer.When.ToUniversalTime() ?? written;
        return parent > written ? parent : written;
    }

    private static string? ReadSourceCommit(Commit? tip) =>
        tip
            ?.Message.Split('\n')
            .Where(line => line.StartsWith(SourceTrailer, StringComparison.Ordinal))
            .Select(line => line[SourceTrailer.Length..])
            .LastOrDefault(line => RefSelector.IsCommit(line));

    private static string Message(StatusCommit status, Commit? tip)
    {
        var subject = Redaction.Printable(status.Subject);
        var message = new StringBuilder(subject.Length <= MaxSubjectLength ? subject : subject[..MaxSubjectLength] + "…").Append("\n\n");
        if (status.Body.Length > 0)
        {
            message.Append(status.Body.ReplaceLineEndings("\n").Trim('\n')).Append("\n\n");
        }

        if ((status.SourceCommit ?? ReadSourceCommit(tip)) is { } source)
        {
            message.Append(SourceTrailer).Append(source).Append('\n');
        }

        return message.Append("Report-Digest: ").Append(status.ReportDigest).Append('\n').ToString();
    }
}
