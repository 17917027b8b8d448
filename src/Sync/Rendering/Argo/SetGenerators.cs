using GitOpsOperator.Specs.Yaml;
using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Rendering.Inputs;

namespace GitOpsOperator.Sync.Rendering.Argo;

/// <summary>
/// Evaluates the generators of an ApplicationSet. An unsupported generator yields the parameters that are known, with an obstacle, so
/// that the folders of its Applications can be claimed.
/// </summary>
/// <param name="inherited">The parameters from the first generator of a matrix.</param>
internal sealed class SetGenerators(SourceTree tree, SourceMatcher matcher, SetParameters inherited)
{
    public IEnumerable<SetParameters> Generate(YamlNode generator)
    {
        var entry = generator.GetEntries().Find(entry => entry.Key.Text != "selector");
        var settings = inherited.Render(entry?.Value ?? generator, []);
        var parameterSets = entry?.Key.Text switch
        {
            "list" when settings.Find("elementsYaml") is not null => [MarkUnsupported(inherited, "list.elementsYaml")],
            "list" => settings.GetItems("elements").Select(element => inherited.Add("", element)),
            "git" => GenerateFromGit(settings).Select(AddRenderedValues),
            "matrix" when settings.GetItems("generators") is [var first, var second] => Generate(first)
                .SelectMany(outer => new SetGenerators(tree, matcher, outer).Generate(second)),
            var name => settings
                .GetItems("generators")
                .SelectMany(Generate)
                .DefaultIfEmpty(inherited.Add("values", settings.Find("values")))
                .Select(parameters => MarkUnsupported(parameters, name ?? "")),
        };
        return generator.GetEntries("selector") is []
            ? parameterSets
            : parameterSets.Select(parameters => MarkUnsupported(parameters, "selector"));

        SetParameters AddRenderedValues(SetParameters parameters) =>
            parameters.Add("values", settings.Find("values") is { } values ? parameters.Render(values, []) : null);
    }

    private static SetParameters MarkUnsupported(SetParameters parameters, string feature) =>
        parameters with
        {
            Obstacle =
                $"its ApplicationSet uses {DisplayText.Quote(feature)}, but only list, git.directories and matrix generators are "
                + $"supported. {SourceMatcher.Workaround}",
        };

    private IEnumerable<SetParameters> GenerateFromGit(YamlNode git)
    {
        var url = git.GetText("repoURL");
        var prefix = git.GetText("pathParamPrefix");
        var directories = git.GetItems("directories");
        var includes = directories.Where(item => !item.IsTrue("exclude")).Select(item => item.GetText("path")).ToList();
        var excludes = directories.Where(item => item.IsTrue("exclude")).Select(item => item.GetText("path")).ToList();
        if (directories.Count == 0)
        {
            var fileFolders = git.GetItems("files").Select(item => TreePath.GetParent(item.GetText("path")));
            return GuessParameters(MarkUnsupported(inherited, "git.files"), fileFolders.DefaultIfEmpty("*"));
        }

        var obstacle =
            inherited.Obstacle
            ?? matcher.ExplainOtherRepository(url)
            ?? matcher.ExplainOtherRevision(git.GetText("revision"))
            ?? (HasTemplatedPattern() ? "the operator cannot evaluate a directory pattern. Use a literal pattern" : null);
        var folders = obstacle is null ? includes.SelectMany(FindFolders).ToList() : [];
        obstacle ??= folders is [] && !matcher.Identity.HasUrl(url) ? "cannot confirm that the source is this repository" : null;
        if (obstacle is not null)
        {
            return GuessParameters(inherited with { Obstacle = obstacle }, includes);
        }

        folders.ForEach(matcher.Claim);
        return folders.Except(excludes.SelectMany(FindFolders)).Select(folder => inherited.AddFolder(prefix, folder));

        bool HasTemplatedPattern() => includes.Concat(excludes).Any(FolderClaims.IsTemplated);

        IEnumerable<SetParameters> GuessParameters(SetParameters parameters, IEnumerable<string> globs) =>
            globs.Select(glob => parameters.AddFolder(prefix, ReplaceWildcards(glob)));
    }

    private static string ReplaceWildcards(string glob) =>
        string.Join('/', glob.Split('/').Select(segment => segment.AsSpan().ContainsAny("*?[") ? FolderClaims.Wildcard : segment));

    /// <summary>Matches like Go's <c>path.Match</c>, in which no wildcard matches a slash. Argo CD ignores hidden folders.</summary>
    private IEnumerable<string> FindFolders(string pattern) =>
        tree.PossibleRoots.Select(root => FindFoldersBelow(root, pattern)).FirstOrDefault(folders => folders.Count > 0) ?? [];

    private List<string> FindFoldersBelow(string root, string pattern) =>
        pattern.Split('/').Aggregate<string, List<string>>([root], FindChildren).ConvertAll(folder => TreePath.GetRelative(root, folder));

    private List<string> FindChildren(List<string> parents, string segment)
    {
        var isMatch = ArgoGlob.Compile(segment.Replace("{", "\\{", StringComparison.Ordinal).Replace("[^", "[!", StringComparison.Ordinal));
        tree.ChargeBytes(0);
        return
        [
            .. from parent in parents
            from entry in tree.Find(parent)!.Entries
            let path = TreePath.GetChild(parent, entry.Name)
            where
                !entry.Name.StartsWith('.')
                && isMatch(entry.Name)
                && tree.Find(path)?.Kind is SourceEntryKind.Folder or SourceEntryKind.Submodule
            select path,
        ];
    }
}
