using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Sync.Rendering.Kustomize;
using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Mirror;

public sealed partial class GitMirror
{
    /// <summary>Reads the prerequisites in the YAML files that a merge adds or edits outside the configured path.</summary>
    /// <param name="renderedPaths">The files to skip, because rendering the configured path has read them.</param>
    /// <returns>Null if the change exceeds the repository's limits.</returns>
    public List<Prerequisite>? ReadOutsidePrerequisites(string target, string mergedTree, IReadOnlySet<string> renderedPaths) =>
        _repository.Read(repository =>
        {
            var before = GetCommit(repository, target).Tree;
            var after = repository.Lookup<Tree>(mergedTree);
            if (new MergeCost(repository, Options.Limits).FindExceededLimit(before, after) is not null)
            {
                return null;
            }

            // Untrusted pull requests are read too, so files that the operator does not need get a small budget.
            var remainingBytes = 4L * Options.Limits.MaxFileBytes;
            string ReadText(SourceEntry? file)
            {
                if (file?.Size is not { } size || size > Options.Limits.MaxFileBytes)
                {
                    return "";
                }

                remainingBytes -= size;
                return remainingBytes < 0 ? "" : Encoding.UTF8.GetString(file.Read().Content);
            }

            List<Prerequisite> prerequisites = [];
            foreach (var (path, parent) in ListChangedOutsideFiles(before, after, "").Where(file => !renderedPaths.Contains(file.Path)))
            {
                var folder = new GitRoot(repository, parent);
                var text = ReadText(folder.FindChild(TreePath.GetName(path)));
                if (Prerequisite.MayBeIn(text))
                {
                    var kustomization = Kustomization.FindFileName(folder) is { } name ? ReadText(folder.FindChild(name)) : "";
                    var namespaceName = YamlTrees.Parse(path, new(kustomization, 1)).Root.GetText("namespace");
                    prerequisites.AddRange(
                        Prerequisite.Read(text).Select(item => item.WithNamespace(namespaceName) with { OutsidePath = path })
                    );
                }
            }

            // The first definition of an object is used. For the path apps/production, infrastructure/production is the likeliest source.
            return remainingBytes < 0
                ? null
                : prerequisites.OrderByDescending(item => item.OutsidePath!.Split('/').Intersect(Options.Path.Split('/')).Count()).ToList();
        });

    private IEnumerable<(string Path, Tree Parent)> ListChangedOutsideFiles(Tree? before, Tree after, string folder) =>
        after.SelectMany(entry =>
        {
            var path = TreePath.GetChild(folder, entry.Name);
            var previous = before?[entry.Name]?.Target;
            if (previous?.Id == entry.Target.Id || TreePath.IsWithin(path, Options.Path))
            {
                return [];
            }

            if (entry.Target is Tree subfolder)
            {
                return ListChangedOutsideFiles(previous as Tree, subfolder, path);
            }

            return ManifestReader.IsDocumentFile(path) ? [(path, after)] : [];
        });
}
