using System.Text;
using GitOpsOperator.Specs.Text;

namespace GitOpsOperator.Reconcile.Plans.Text;

/// <summary>Renders file diffs, truncated to a readable length.</summary>
public static class DiffText
{
    private const int MaxLines = 120;
    private const int MaxLineLength = 160;
    private const int MaxOmittedTitles = 20;
    private const int MinFenceLength = 3;

    public static void WriteText(StringBuilder text, ImmutableArray<TextDiff> diffs)
    {
        if (diffs.IsEmpty)
        {
            return;
        }

        text.Append("\nConfiguration file changes\n");
        foreach (var line in RenderLines(diffs))
        {
            text.Append($"  {line}\n");
        }
    }

    public static void WriteMarkdown(StringBuilder text, ImmutableArray<TextDiff> diffs)
    {
        if (diffs.IsEmpty)
        {
            return;
        }

        ImmutableArray<string> lines = [.. RenderLines(diffs)];

        // Make the fence longer than any run of backticks in the diff, so that the diff cannot close the code block.
        var longestBacktickRun = lines.Max(CountMaxBacktickRun);
        var fence = new string('`', Math.Max(MinFenceLength, longestBacktickRun + 1));
        text.Append($"\n**Configuration file changes**\n\n{fence}diff\n{string.Join('\n', lines)}\n{fence}\n");
    }

    private static List<string> RenderLines(ImmutableArray<TextDiff> diffs)
    {
        var lines = new List<string>();
        var lineBudget = MaxLines;
        foreach (var (index, diff) in diffs.Index())
        {
            if (lineBudget <= 0)
            {
                lines.Add(DescribeOmittedDiffs(diffs[index..]));
                break;
            }

            lines.AddRange(RenderDiff(diff, lineBudget));
            lineBudget -= diff.Lines.Length;
        }

        return lines;
    }

    private static IEnumerable<string> RenderDiff(TextDiff diff, int maxLineCount)
    {
        yield return $"# {MarkdownText.ToPrintable(diff.Title)}";
        foreach (var line in diff.Lines.Take(maxLineCount))
        {
            yield return MarkdownText.ToPrintable(Truncate(line, diff));
        }

        var omittedLineCount = diff.Lines.Length - maxLineCount;
        if (omittedLineCount > 0)
        {
            yield return $"# and {Plural.Format(omittedLineCount, "more line")}";
        }
    }

    /// <summary>Skips the start that a long line shares with its other version, so that the two do not look identical.</summary>
    private static string Truncate(string line, TextDiff diff)
    {
        const int ContextLength = 40;
        if (line.Length <= MaxLineLength)
        {
            return line;
        }

        var otherVersions = diff.Lines.Where(other => (line[0], other.FirstOrDefault()) is ('+', '-') or ('-', '+'));
        var sharedLength = otherVersions.Select(other => line.AsSpan(1).CommonPrefixLength(other.AsSpan(1))).DefaultIfEmpty().Max();
        var excerpt = sharedLength > MaxLineLength - ContextLength ? $"{line[0]}…{line[(sharedLength - ContextLength)..]}" : line;
        return excerpt.Length > MaxLineLength ? excerpt[..MaxLineLength] + "…" : excerpt;
    }

    private static string DescribeOmittedDiffs(ImmutableArray<TextDiff> omittedDiffs)
    {
        var titles = omittedDiffs.Take(MaxOmittedTitles).Select(diff => MarkdownText.ToPrintable(diff.Title));
        return $"# and {omittedDiffs.Length} more: {string.Join(", ", titles)}";
    }

    private static int CountMaxBacktickRun(string line)
    {
        var maxRunLength = 0;
        var runLength = 0;
        foreach (var character in line)
        {
            runLength = character == '`' ? runLength + 1 : 0;
            maxRunLength = Math.Max(maxRunLength, runLength);
        }

        return maxRunLength;
    }
}
