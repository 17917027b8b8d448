using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Text;

namespace GitOpsOperator.Reconcile.Reviews.Text;

/// <param name="GetFileUrl">Returns the URL of a line in the reviewed commit, or null if no URL is available.</param>
/// <param name="Page">The URL of the operator's web UI, or null if it is not configured.</param>
public sealed record ReviewLinks(Func<SourceLocation, string?> GetFileUrl, string? Page = null)
{
    /// <summary>An instance without links, for text that is displayed outside a Git provider.</summary>
    public static readonly ReviewLinks None = new(_ => null);

    /// <summary>Renders a file, line and column. The text is a link if a URL is available.</summary>
    internal string RenderLink(SourceLocation location)
    {
        var label = $"{MarkdownText.Escape(location.Path, 300)}:{location.Line}:{location.Column}";
        return GetFileUrl(location) is { } address ? $"[{label}]({address})" : label;
    }
}
