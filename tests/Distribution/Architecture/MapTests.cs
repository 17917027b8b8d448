namespace GitOpsOperator.Distribution.Tests.Architecture;

/// <summary>Compares the paths in <c>docs/architecture.md</c> with the folders in <c>src</c>.</summary>
public sealed partial class MapTests
{
    private static readonly string Source = Checkout.File("src");
    private static readonly string[] Domains = [.. ListFolders("Domains")];
    private static readonly string[] Projects = [.. ListFolders("").Where(folder => folder != "Domains"), .. Domains];
    private static readonly string Page = File.ReadAllText(Checkout.File("docs", "architecture.md"));

    [Fact]
    public void Map_has_a_row_for_each_project_and_each_of_its_folders()
    {
        var rows = Row().Matches(Page).SelectMany(row => Expand(row.Groups[1].Value));

        Assert.Empty(Projects.Concat(Projects.SelectMany(ListFolders)).Except(rows));
    }

    [Fact]
    public void Each_path_on_the_page_exists()
    {
        var paths = QuotedPath().Matches(Page).Select(match => match.Groups[1].Value).ToList();

        Assert.NotEmpty(paths);
        Assert.All(paths, path => Assert.Contains(Expand(path), Exists));

        static bool Exists(string path) => Directory.Exists($"{Source}/{path}") || File.Exists($"{Source}/{path}.cs");
    }

    private static IEnumerable<string> Expand(string path) =>
        Domains.Select(domain => path.Replace("Domains/*", domain, StringComparison.Ordinal));

    private static IEnumerable<string> ListFolders(string parent) =>
        Directory
            .EnumerateDirectories(Path.Combine(Source, parent))
            .Where(folder => Path.GetFileName(folder) is not ("bin" or "obj"))
            .Select(folder => Path.GetRelativePath(Source, folder).Replace('\\', '/'));

    [GeneratedRegex(@"^\| \**`([\w/*]+)`", RegexOptions.Multiline)]
    private static partial Regex Row();

    /// <summary>Matches a folder, or a file without its extension, that is relative to <c>src</c>.</summary>
    [GeneratedRegex(@"`([A-Z]\w+/[\w/*]+)`")]
    private static partial Regex QuotedPath();
}
