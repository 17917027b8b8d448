using Markdig;
using Markdig.Extensions.AutoIdentifiers;
using Markdig.Renderers.Html;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace GitOpsOperator.Distribution.Tests.Documentation;

/// <summary>A Markdown file in the repository, with the heading anchors that GitHub generates.</summary>
/// <param name="path">The path of the file, relative to the repository root.</param>
internal sealed class MarkdownPage(string path)
{
    private static readonly MarkdownPipeline Pipeline = new MarkdownPipelineBuilder()
        .UsePipeTables()
        .UseAutoIdentifiers(AutoIdentifierOptions.GitHub)
        .Build();

    private readonly MarkdownDocument _document = Markdown.Parse(File.ReadAllText(Checkout.File(path)), Pipeline);

    /// <summary>The targets of all relative links and images, as paths from the repository root with an optional anchor.</summary>
    public IEnumerable<string> Links =>
        _document
            .Descendants<LinkInline>()
            .Select(link => link.Url ?? "")
            .Where(url => !url.Contains(':', StringComparison.Ordinal))
            .Select(Resolve);

    public IEnumerable<string> Anchors => _document.Descendants<HeadingBlock>().Select(heading => heading.GetAttributes().Id ?? "");

    public IEnumerable<string> YamlBlocks =>
        _document.Descendants<FencedCodeBlock>().Where(block => block.Info == "yaml").Select(block => $"{block.Lines}\n");

    private string Resolve(string url) =>
        url.StartsWith('#') ? path + url : Path.GetRelativePath(Checkout.Root, Checkout.File(Path.GetDirectoryName(path)!, url));
}
