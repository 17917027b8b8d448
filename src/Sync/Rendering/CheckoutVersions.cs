using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Git;
using GitOpsOperator.Sync.Rendering.Inputs;
using LibGit2Sharp;

namespace GitOpsOperator.Sync.Rendering;

/// <param name="Texts">The unmodified text of each YAML and <c>.rules</c> file. Paths start at the root of the checkout.</param>
public sealed record FolderVersion(RevisionFiles Rendered, ImmutableSortedDictionary<string, string> Texts);

/// <summary>Reads a path of a checkout on disk and at an earlier commit. This class never modifies the checkout.</summary>
/// <param name="path">The folder or file, relative to the root.</param>
public sealed class CheckoutVersions(string root, string path, ManifestRenderer renderer, RenderMode mode, RepositoryIdentity identity)
{
    /// <summary>Reads the commit at which HEAD left the base, so that later commits on the base do not appear as changes.</summary>
    /// <param name="scratch">An empty folder for temporary files.</param>
    /// <exception cref="IOException">The checkout cannot be read, or does not have the base.</exception>
    public (FolderVersion Before, FolderVersion After) Read(string baseRef, string scratch)
    {
        LibGit2.IgnoreHostConfiguration();
        try
        {
            using var checkout = new Repository(root);
            var before = Read(
                new GitRoot(checkout, FindMergeBase(checkout, baseRef).Tree),
                "the base commit",
                Path.Combine(scratch, "base")
            );
            return (before, Read(new DiskEntry(new DirectoryInfo(root), isRoot: true), "the checkout", Path.Combine(scratch, "head")));
        }
        catch (Exception error) when (error is LibGit2SharpException or CorruptMirrorException or ArgumentException)
        {
            throw new IOException($"cannot read '{baseRef}' in {root}. Use a complete clone that you own. Cause: {error.Message}", error);
        }
    }

    private static Commit FindMergeBase(Repository checkout, string baseRef)
    {
        var target =
            (checkout.Lookup(baseRef) ?? checkout.Lookup($"origin/{baseRef}"))?.Peel<Commit>()
            ?? throw new IOException($"cannot find the base '{baseRef}'. Set --base to the branch that you will merge into, and fetch it");
        return checkout.ObjectDatabase.FindMergeBase(target, checkout.Head.Tip ?? target)
            ?? throw new IOException($"HEAD and '{baseRef}' have no common commit. In a shallow clone, run: git fetch --unshallow");
    }

    private FolderVersion Read(SourceEntry rootEntry, string name, string scratch)
    {
        using var repository = new Repository(Repository.Init(scratch, isBare: true));
        var tree = new SourceTree(
            rootEntry,
            new() { MaxFileBytes = RepositoryLimits.MaxInspectedFileBytes },
            renderer.Filter,
            chargeBytes: null
        );
        using var scanner = new FolderScanner(tree, repository, name, missingIsCorrupt: false);
        var files = scanner.ScanFiles(
            path,
            file => file == path || DocumentReader.IsDocumentFile(file) || file.EndsWith(".rules", StringComparison.Ordinal)
        ) switch
        {
            RevisionFiles.Read result => result.Files,
            RevisionFiles.TooLarge tooLarge => throw new IOException(tooLarge.Message),
            _ => [],
        };
        var texts = files.ToImmutableSortedDictionary(file => file.Path, file => tree.Decode(file.Content.Span), StringComparer.Ordinal);
        return new(renderer.Render(tree, repository, new(name, path, mode, identity)), texts);
    }
}
