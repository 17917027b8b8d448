using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Git;
using GitOpsOperator.Sync.Rendering.Inputs;
using LibGit2Sharp;

namespace GitOpsOperator.Sync.Rendering;

/// <param name="Texts">The files under the path and the inputs of its builds. See <see cref="CheckoutTexts.Read"/>.</param>
/// <param name="OtherChanges">The changed files of the whole checkout, if a source that may include them was not rendered.</param>
public sealed record FolderVersion(
    RevisionFiles Rendered,
    IReadOnlyDictionary<string, string?> Texts,
    IReadOnlyDictionary<string, string?> OtherChanges
);

public sealed record FolderVersions(FolderVersion Before, FolderVersion After, IReadOnlySet<string> ChangedPaths);

/// <summary>Reads a path of a checkout on disk and at an earlier commit. This class never modifies the checkout.</summary>
/// <param name="path">The folder or file, relative to the root.</param>
public sealed class CheckoutVersions(string root, string path, ManifestRenderer renderer, RenderMode mode, RepositoryIdentity identity)
{
    /// <summary>Reads the commit at which HEAD left the base, so that later commits on the base do not appear as changes.</summary>
    /// <param name="scratchFolder">An empty folder for temporary files.</param>
    /// <exception cref="IOException">The checkout cannot be read, or does not have the base.</exception>
    public FolderVersions Read(string baseRef, string scratchFolder)
    {
        LibGit2.IgnoreHostConfiguration();
        try
        {
            using var checkout = new Repository(root);
            var baseTree = FindMergeBase(checkout, baseRef).Tree;
            var changedPaths = ListChangedPaths(checkout, baseTree);
            return new(
                Read(new GitRoot(checkout, baseTree), "the base commit", Path.Combine(scratchFolder, "base"), changedPaths),
                Read(OpenWorkingCopy(checkout), "the checkout", Path.Combine(scratchFolder, "head"), changedPaths),
                changedPaths
            );
        }
        catch (Exception error) when (error is LibGit2SharpException or CorruptMirrorException or ArgumentException)
        {
            throw new IOException($"cannot read '{baseRef}' in {root}. Use a complete clone that you own. Cause: {error.Message}", error);
        }
    }

    private static Commit FindMergeBase(Repository checkout, string baseRef)
    {
        var baseCommit =
            (checkout.Lookup(baseRef) ?? checkout.Lookup($"origin/{baseRef}"))?.Peel<Commit>()
            ?? throw new IOException($"cannot find the base '{baseRef}'. Set --base to the branch that you will merge into, and fetch it");
        return checkout.ObjectDatabase.FindMergeBase(baseCommit, checkout.Head.Tip ?? baseCommit)
            ?? throw new IOException($"HEAD and '{baseRef}' have no common commit. In a shallow clone, run: git fetch --unshallow");
    }

    private static HashSet<string> ListChangedPaths(Repository checkout, Tree baseTree)
    {
        var options = new LibGit2Sharp.CompareOptions { Similarity = SimilarityOptions.None };
        using var changes = checkout.Diff.Compare<TreeChanges>(
            baseTree,
            DiffTargets.Index | DiffTargets.WorkingDirectory,
            paths: null,
            explicitPathsOptions: null,
            options
        );
        return [.. changes.Select(change => change.Path)];
    }

    /// <summary>As in Git, <c>.gitignore</c> does not apply to a tracked file.</summary>
    private FilteredEntry OpenWorkingCopy(Repository checkout)
    {
        var trackedPaths = checkout.Index.SelectMany(entry => TreePath.ListFromRoot(entry.Path)).ToHashSet();
        return new(
            new DiskEntry(new DirectoryInfo(root), isRoot: true),
            isHidden: entryPath => !trackedPaths.Contains(entryPath.TrimEnd('/')) && checkout.Ignore.IsPathIgnored(entryPath)
        );
    }

    private FolderVersion Read(SourceEntry rootEntry, string name, string scratchFolder, HashSet<string> changedPaths)
    {
        using var repository = new Repository(Repository.Init(scratchFolder, isBare: true));
        var rootWithoutCharts = new FilteredEntry(rootEntry, isHidden: entryPath => IsChartTemplates(rootEntry, entryPath));
        var renderResult = renderer.Render(CreateTree(rootWithoutCharts), repository, new(name, path, mode, identity));
        var renderedFiles = renderResult as RevisionFiles.Read;
        var hasSkippedSource = renderedFiles is not null && renderedFiles.Findings.Any(SkipsSource);
        var hasUnknownInputs = renderResult is RevisionFiles.BuildFailed || hasSkippedSource;

        var tree = CreateTree(rootEntry);
        using var ignoreRules = new IgnoreRules(tree, repository.Info.Path, IgnoreFiles.FileName);
        var inputTexts = new CheckoutTexts(tree, ignoreRules, changedPaths).Read([path, .. renderedFiles?.Inputs ?? []]);
        var possibleInputPaths = hasUnknownInputs ? changedPaths : [];
        var otherChanges = new CheckoutTexts(tree, ignoreRules, changedPaths).Read(possibleInputPaths);
        return new(renderResult, inputTexts, otherChanges);
    }

    private static bool SkipsSource(Finding finding) =>
        finding.Rule == RenderRules.SourceSkipped.Id || finding.Rule == RenderRules.HelmSkipped.Id;

    private static bool IsChartTemplates(SourceEntry rootEntry, string folder) =>
        $"/{folder}".EndsWith("/templates/", StringComparison.Ordinal)
        && rootEntry.Find(TreePath.Join(folder, "../Chart.yaml")!) is not null;

    private SourceTree CreateTree(SourceEntry rootEntry) =>
        new(rootEntry, new() { MaxFileBytes = RepositoryLimits.MaxInspectedFileBytes }, renderer.Filter, chargeBytes: null);
}
