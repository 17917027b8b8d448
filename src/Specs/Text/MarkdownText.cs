namespace GitOpsOperator.Specs.Text;

/// <summary>
/// Escapes untrusted text from manifests and servers for use in the operator's Markdown. Escaping disables markup, mentions, issue
/// references, links and bidirectional control characters. Escaped text also cannot imitate the markers that identify the operator's pull
/// request comments.
/// </summary>
public static partial class MarkdownText
{
    /// <summary>Escapes text for a paragraph, a list item or a table cell.</summary>
    public static string Escape(string text)
    {
        var escaped = ListMarkerRegex().Replace(EscapeRunesAndIssueReferences(text, FindMarkupEscape), @"$0\");

        // Git providers turn bare URLs into links. An HTML entity inside the URL prevents this.
        return escaped.Replace("://", "&#58;//", StringComparison.Ordinal).Replace("www.", "www&#46;", StringComparison.Ordinal);
    }

    public static string Escape(string text, int maxLength)
    {
        if (text.Length <= maxLength)
        {
            return Escape(text);
        }

        var cutIndex = char.IsHighSurrogate(text[maxLength - 1]) ? maxLength - 1 : maxLength;
        return Escape(text[..cutIndex]) + "…";
    }

    /// <summary>Escapes text for an HTML element, in which Markdown is not interpreted.</summary>
    public static string EscapeHtml(string text) => EscapeRunesAndIssueReferences(text, rune => rune.Value == '"' ? "&quot;" : null);

    /// <summary>Removes control characters, so that text cannot control a terminal.</summary>
    public static string ToPrintable(string text) =>
        LogLine.Sanitize(
            text.AsSpan().ContainsAnyExceptInRange(' ', '~') ? string.Concat(text.EnumerateRunes().Select(ReplaceIfInvisible)) : text
        );

    private static string ReplaceIfInvisible(Rune rune) => DisplayText.IsVisible(rune) ? rune.ToString() : "·";

    private static string? FindMarkupEscape(Rune rune) =>
        rune.Value is '`' or '|' or '*' or '_' or '[' or ']' or '\\' or '#' or '~' or '$' ? $"\\{rune}" : null;

    /// <param name="findReplacement">Returns the replacement for a character, or null to keep the character.</param>
    private static string EscapeRunesAndIssueReferences(string input, Func<Rune, string?> findReplacement)
    {
        var escaped = new StringBuilder(input.Length + 16);
        foreach (var rune in input.EnumerateRunes())
        {
            var replacement = FindCommonEscape(rune) ?? findReplacement(rune) ?? FindInvisibleEscape(rune);
            if (replacement is null)
            {
                escaped.Append(rune);
            }
            else
            {
                escaped.Append(replacement);
            }
        }

        // A reference such as #123 would create a backlink in that issue or merge request. A zero-width space before the number prevents
        // the backlink.
        return IssueReferenceRegex().Replace(escaped.ToString(), "$0\u200b");
    }

    private static string? FindCommonEscape(Rune rune) =>
        rune.Value switch
        {
            '\r' or '\n' or '\t' => " ",
            '<' => "&lt;",
            '>' => "&gt;",
            '&' => "&amp;",
            // A zero-width space after the @ prevents a mention from notifying the user.
            '@' => "@\u200b",
            _ => null,
        };

    private static string? FindInvisibleEscape(Rune rune) =>
        DisplayText.IsVisible(rune) ? null : string.Create(CultureInfo.InvariantCulture, $"U+{rune.Value:X4}");

    [GeneratedRegex("(?:[#!%$~]|&amp;|G[HL]-)(?=[0-9])", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex IssueReferenceRegex();

    /// <summary>Matches up to the punctuation that would turn the text into a list.</summary>
    [GeneratedRegex(@"\A *(?:[0-9]+(?=[.)] )|(?=[-+] ))")]
    private static partial Regex ListMarkerRegex();
}
