using System.Text;

namespace GitOpsOperator.Reconcile.Plans;

/// <summary>Renders file diffs, truncated to a readable length.</summary>
public static class DiffText
{
    private const int MaxLines = 120;
    private const int MaxLineLength = 160;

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
        var fence = new string('`', Math.Max(3, lines.Max(CountMaxBacktickRun) + 1));
        text.Append($"\n**Configuration file changes**\n\n{fence}diff\n{string.Join('\n', lines)}\n{fence}\n");
    }

    private static IEnumerable<string> RenderLines(ImmutableArray<TextDiff> diffs)
    {
        var remainingLines = MaxLines;
        foreach (var (index, diff) in diffs.Index())
        {
            if (remainingLines <= 0)
            {
                var titles = diffs.Skip(index).Take(20).Select(omittedDiff => MarkdownText.ToPrintable(omittedDiff.Title));
                yield return $"# and {diffs.Length - index} more: {string.Join(", ", titles)}";
                yield break;
            }

            yield return $"# {MarkdownText.ToPrintable(diff.Title)}";
            foreach (var line in diff.Lines.Take(remainingLines))
            {
                yield return MarkdownText.ToPrintable(line.Length > MaxLineLength ? line[..MaxLineLength] + "…" : line);
            }

            if (diff.Lines.Length > remainingLines)
            {
                var omitted = diff.Lines.Length - remainingLines;
                yield return $"# and {Plural.Format(omitted, "more line")}";
            }

            remainingLines -= diff.Lines.Length;
        }
    }

    private static int CountMaxBacktickRun(string line)
    {
        var maxRun = 0;
        var run = 0;
        foreach (var character in line)
        {
            run = character == '`' ? run + 1 : 0;
            maxRun = Math.Max(maxRun, run);
        }

        return maxRun;
    }
}
