using System.Net;
using System.Text.RegularExpressions;

namespace GitOpsOperator.Demo;

/// <summary>Formats the demo's output. Colors are used only if the output is a terminal.</summary>
internal sealed partial class Terminal(TextWriter output, bool colour)
{
    private readonly Lock _lock = new();

    public void Step(int number, string title) => Line($"\n{Bold($"━━ {number}. {title} ━━")}");

    public void Print(string text) => Line(text);

    /// <summary>Prints another program's output, indented and dimmed.</summary>
    public void Quote(string text)
    {
        foreach (var line in text.TrimEnd('\n').Split('\n'))
        {
            Line($"  {Dim(line)}");
        }
    }

    /// <summary>Quotes a Markdown file without the escapes that the operator adds for a Git provider's renderer.</summary>
    public void QuoteMarkdown(string markdown) => Quote(WebUtility.HtmlDecode(EscapeCharacter().Replace(markdown, "$1")));

    /// <summary>Prints a diff with added and removed lines in color.</summary>
    public void Diff(string text)
    {
        foreach (var line in text.TrimEnd('\n').Split('\n'))
        {
            Line(
                "  "
                    + line switch
                    {
                        ['+', ..] => Colour(line, 32),
                        ['-', ..] => Colour(line, 31),
                        _ => Dim(line),
                    }
            );
        }
    }

    public void Good(string text) => Line(Colour($"✔ {text}", 32));

    public void Bad(string text) => Line(Colour($"✘ {text}", 31));

    private void Line(string text)
    {
        lock (_lock)
        {
            output.WriteLine(text);
        }
    }

    private string Bold(string text) => Colour(text, 1);

    private string Dim(string text) => Colour(text, 2);

    private string Colour(string text, int code) => colour ? $"\x1b[{code}m{text}\x1b[0m" : text;

    /// <summary>Matches a backslash with the character that it escapes, the zero-width space that disables a mention, or HTML.</summary>
    [GeneratedRegex(@"\\(.)|\u200b|</?(?:details|summary)>|<!--.*-->")]
    private static partial Regex EscapeCharacter();
}
