namespace GitOpsOperator.Distribution.Tests.Documentation;

/// <summary>Detects references that break when a page is moved or a heading is renamed.</summary>
public sealed partial class LinkTests
{
    private readonly Dictionary<string, string[]> _anchors = [];

    [Fact]
    public void Relative_links_in_Markdown_files_resolve()
    {
        // Golden files contain the operator's output, whose links point into other repositories.
        var pages = RepositoryFiles.Find("", "*.md").Where(page => !page.Contains("/golden", StringComparison.Ordinal));

        AssertResolve([.. pages.SelectMany(page => new MarkdownPage(page).Links.Select(link => (page, link)))]);
    }

    [Theory]
    [InlineData("src")]
    [InlineData("deploy")]
    [InlineData("examples")]
    public void References_to_the_manual_resolve(string folder) =>
        AssertResolve([
            .. RepositoryFiles
                .Find(folder, "*")
                .SelectMany(file => ManualReference().Matches(File.ReadAllText(Checkout.File(file))).Select(match => (file, match.Value))),
        ]);

    /// <summary>A page in a subfolder that has its own README.md may be listed there instead.</summary>
    [Fact]
    public void Index_links_to_every_page()
    {
        const string Index = "docs/README.md";
        var linked = PagesLinkedFrom(Index).ToList();
        var nested = linked.Where(page => page.StartsWith("docs/", StringComparison.Ordinal) && Path.GetFileName(page) == "README.md");

        var missing = RepositoryFiles.Find("docs", "*.md").Except([Index, .. linked, .. nested.SelectMany(PagesLinkedFrom)]).ToList();

        Assert.True(missing.Count == 0, $"{Index} does not link to {string.Join(", ", missing)}");
    }

    private static IEnumerable<string> PagesLinkedFrom(string page) => new MarkdownPage(page).Links.Select(link => link.Split('#')[0]);

    private void AssertResolve(List<(string File, string Target)> references)
    {
        var broken = references.Where(link => !Exists(link.Target)).Select(link => $"{link.File}: {link.Target}").ToList();

        Assert.NotEmpty(references);
        Assert.True(broken.Count == 0, $"Missing files or headings:\n{string.Join('\n', broken)}");
    }

    private bool Exists(string target)
    {
        var parts = target.Split('#', 2);
        var path = parts[0];
        if (parts.Length == 1 || !path.EndsWith(".md", StringComparison.Ordinal))
        {
            return Path.Exists(Checkout.File(path));
        }

        if (!_anchors.TryGetValue(path, out var anchors))
        {
            _anchors[path] = anchors = File.Exists(Checkout.File(path)) ? [.. new MarkdownPage(path).Anchors] : [];
        }

        return anchors.Contains(parts[1]);
    }

    /// <summary>Matches a path that starts with <c>docs/</c>, unless it is part of a longer path or URL.</summary>
    [GeneratedRegex(@"(?<![\w/-])docs/[\w/-]+\.md(#[\w-]+)?")]
    private static partial Regex ManualReference();
}
