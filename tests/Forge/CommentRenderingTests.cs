using Markdig;
using Markdig.Extensions.Tables;
using Markdig.Syntax;

namespace GitOpsOperator.Forge.Tests;

/// <summary>Renders the golden comments as Git providers do, using CommonMark with tables.</summary>
public sealed partial class CommentRenderingTests
{
    private static readonly string Folder = Checkout.File("tests", "Forge", "golden-comments");
    private static readonly MarkdownPipeline Forge = new MarkdownPipelineBuilder().UsePipeTables().UseAutoLinks().Build();

    public static TheoryData<string> Comments =>
        [.. Directory.EnumerateFiles(Folder, "*.md").Select(file => Path.GetFileName(file)).Order()];

    [Theory]
    [MemberData(nameof(Comments))]
    public void Comment_renders_without_leftover_markup_or_malformed_tables(string comment)
    {
        var text = File.ReadAllText(Path.Combine(Folder, comment));
        var document = Markdown.Parse(text, Forge);
        var words = Tag().Replace(document.ToHtml(Forge), "");

        Assert.DoesNotContain("**", words, StringComparison.Ordinal);
        Assert.DoesNotContain("|---", words, StringComparison.Ordinal);
        Assert.DoesNotContain("](https://github.com", words, StringComparison.Ordinal);
        Assert.Equal(TableHead().Count(text), document.Descendants<Table>().Count());
        Assert.All(document.Descendants<Table>(), table =>
            Assert.All(table.Descendants<TableRow>(), row => Assert.Equal(table.Descendants<TableRow>().First().Count, row.Count))
        );
    }

    /// <summary>A phone screen fits about 40 characters on a line. A wider table requires horizontal scrolling.</summary>
    [Theory]
    [MemberData(nameof(Comments))]
    public void Tables_outside_collapsed_sections_fit_on_a_phone_screen(string comment)
    {
        var text = File.ReadAllText(Path.Combine(Folder, comment));
        var open = text.Split("<details>")[0];

        Assert.All(Markdown.Parse(open, Forge).Descendants<Table>(), table =>
            Assert.InRange(table.Descendants<TableRow>().First().Count, 1, open.Contains("(merged as", StringComparison.Ordinal) ? 4 : 3)
        );
    }

    [GeneratedRegex("<[^>]*>", RegexOptions.CultureInvariant)]
    private static partial Regex Tag();

    [GeneratedRegex(@"^\|[-:|]+\|$", RegexOptions.CultureInvariant | RegexOptions.Multiline)]
    private static partial Regex TableHead();
}
