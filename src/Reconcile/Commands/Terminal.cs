using System.CommandLine;
using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Text;

namespace GitOpsOperator.Reconcile.Commands;

/// <summary>
/// Writes a command's output. Most output contains text from manifests or servers, so this class removes control characters and disables
/// the commands that CI runners execute from their logs.
/// </summary>
public sealed partial class Terminal(InvocationConfiguration streams)
{
    public TerminalColors Colors { get; init; } = TerminalColors.Disabled;

    /// <summary>Writes each item to standard output as exactly one line. Null items are skipped.</summary>
    public void Print(params IEnumerable<string?> lines) => WriteLines(streams.Output, lines);

    /// <summary>Writes each item to standard error as exactly one line. Null items are skipped.</summary>
    public void Warn(params IEnumerable<string?> lines) => WriteLines(streams.Error, lines);

    public void PrintText(string text) => Print(SplitLines(text));

    public void WarnText(string text) => Warn(SplitLines(text));

    /// <summary>Writes JSON to standard output. A JSON escape disables markers such as <c>##vso[</c> without changing any value.</summary>
    public void PrintJson(string json) => streams.Output.WriteLine(json.Replace("##", @"#\u0023", StringComparison.Ordinal));

    private static string[] SplitLines(string text) => text.Length == 0 ? [] : text.TrimEnd('\n').Split('\n');

    private void WriteLines(TextWriter writer, IEnumerable<string?> lines)
    {
        foreach (var line in lines.OfType<string>())
        {
            writer.WriteLine(string.Concat(AllowedControlRegex().Split(line).Select(SanitizePart)));
        }
    }

    /// <param name="index">The position in the split line. The parts at odd positions matched <see cref="AllowedControlRegex"/>.</param>
    private string SanitizePart(string part, int index)
    {
        var isAllowedControl = index % 2 == 1;
        if (!isAllowedControl)
        {
            return MarkdownText.ToPrintable(part);
        }

        var isColorCode = part[0] == '\e';
        return isColorCode && !Colors.IsEnabled ? MarkdownText.ToPrintable(part) : part;
    }

    /// <summary>Matches the codes of <see cref="TerminalColors"/>, a tab, and the zero-width space that disables a marker.</summary>
    [GeneratedRegex(@"(\e\[(?:0|3[123])m|[\t\u200b])")]
    private static partial Regex AllowedControlRegex();
}
