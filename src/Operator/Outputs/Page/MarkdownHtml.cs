using System.Text.RegularExpressions;
using GitOpsOperator.Reconcile.Reviews.Text;
using Markdig;
using Markdig.Extensions.Tables;
using Markdig.Renderers.Html;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;
using Microsoft.AspNetCore.Components;

namespace GitOpsOperator.Operator.Outputs.Page;

/// <summary>Converts a comment or a drift report to HTML, so that the web UI has the same content as the Git provider.</summary>
internal static partial class MarkdownHtml
{
    private static readonly MarkdownPipeline Pipeline = new MarkdownPipelineBuilder().UsePipeTables().Build();

    public static MarkupString Render(string markdown)
    {
        var document = Markdown.Parse(markdown.Replace(ProgressMarkdown.FinalMarker, "", StringComparison.Ordinal), Pipeline);
        foreach (var heading in document.Descendants<HeadingBlock>())
        {
            heading.Level = 2;
        }

        foreach (var table in document.Descendants<Table>())
        {
            // An alignment would become an inline style, which the content security policy forbids.
            table.ColumnDefinitions.Clear();
            LabelCells(table);
        }

        // Zero-width spaces only prevent mentions at the Git provider, and would corrupt a copied value.
        var html = document.ToHtml(Pipeline).Replace("\u200b", "", StringComparison.Ordinal);
        return new(ForbiddenTagRegex().Replace(html, "&lt;"));
    }

    /// <summary>A narrow screen shows each cell on its own line, after the name of its column.</summary>
    private static void LabelCells(Table table)
    {
        var labels = ((TableRow)table[0]).Select(cell => string.Concat(cell.Descendants<LiteralInline>())).ToList();
        foreach (var (cell, label) in table.Cast<TableRow>().Skip(1).SelectMany(row => row.Zip(labels)))
        {
            cell.GetAttributes().AddProperty("data-label", label);
        }
    }

    /// <summary>
    /// Matches the start of any tag that the operator does not write. Users' text is already escaped, but after a restart the operator
    /// reads the reviewed plan back from a comment that users can edit.
    /// </summary>
    [GeneratedRegex(
        "<(?!/?(?:h2|p|ul|ol|li|strong|em|code|pre|table|thead|tbody|tr|th|td|details|summary|samp|br|a)"
            + """(?: data-label="[^"<>]*"| class="language-[a-z]+"| href="https?://[^"<>]*")?>)""",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex ForbiddenTagRegex();
}
