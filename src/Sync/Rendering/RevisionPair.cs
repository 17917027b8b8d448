using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Sync.Rendering.Kustomize;

namespace GitOpsOperator.Sync.Rendering;

/// <summary>The files of a repository before and after a change. The repository is open only while they are read.</summary>
public abstract class RevisionPair
{
    /// <exception cref="IOException">A revision cannot be read.</exception>
    internal abstract T Open<T>(Func<OpenTrees, T> read);

    /// <summary>Lists the changed files that contain, patch, include or may generate manifests of the filter's kinds.</summary>
    /// <exception cref="IOException">A revision cannot be read.</exception>
    public List<string> ListChangedManifestFiles(ManifestFilter filter, Predicate<string> isRead) =>
        Open(trees =>
        {
            // Untrusted pull requests are read too. A file that exceeds the budget is listed.
            var remainingBytes = 4L << 20;
            bool MayHoldManifests(SourceEntry? file) =>
                file is { Kind: SourceEntryKind.File, Size: { } size }
                && (
                    file.Name is "kustomization.yaml" or "kustomization.yml"
                    || (remainingBytes -= size) < 0
                    || filter.MentionsOwnKind(Encoding.UTF8.GetString(file.Read().Content))
                );

            bool IsManifestFile(string path) =>
                (ManifestReader.IsDocumentFile(path) || ManifestReader.IsJsonFile(path))
                && !isRead(path)
                && (MayHoldManifests(trees.After.Find(path)) || MayHoldManifests(trees.Before.Find(path)));

            return trees
                .ChangedPaths.Order(StringComparer.Ordinal)
                .Where(path => GeneratorFiles.Contains(path) || IsManifestFile(path))
                .ToList();
        });
}

/// <param name="GitFolder">A bare Git repository without ignore rules, in which libgit2 evaluates ignore patterns.</param>
internal sealed record OpenTrees(SourceEntry Before, SourceEntry After, HashSet<string> ChangedPaths, string GitFolder)
{
    /// <summary>Receives the number of bytes that are kept in memory, and throws if they exceed the repository's budget.</summary>
    public Action<long>? ChargeBytes { get; init; }

    /// <summary>Null in the operator, which must not keep the values of Secrets.</summary>
    public SharedOutputs? SharedOutputs { get; init; }
}
