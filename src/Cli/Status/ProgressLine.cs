using GitOpsOperator.Reconcile.Status.Text;

namespace GitOpsOperator.Cli.Status;

/// <summary>
/// Displays the progress of a waiting command. On a terminal, a single line is updated in place. Otherwise, each change is printed on a new
/// line.
/// </summary>
/// <param name="width">The width of the terminal, or null if the output is not a terminal.</param>
internal sealed class ProgressLine(TextWriter output, int? width, TimeProvider time)
{
    private const string ClearLine = "\r\u001b[K";

    private readonly long _startedAt = time.GetTimestamp();
    private string? _lastText;

    public static ProgressLine CreateForConsole() =>
        new(Console.Out, Console.IsOutputRedirected ? null : Math.Max(20, Console.WindowWidth), TimeProvider.System);

    public string Elapsed => AgeText.Format(time.GetElapsedTime(_startedAt));

    public void Show(string text)
    {
        text = MarkdownText.ToPrintable(text);
        if (width is { } columns)
        {
            var line = $"{Elapsed}  {text}";
            var maxLength = columns - 1;
            var fittedLine = line.Length <= maxLength ? line : line[..(maxLength - 1)] + "…";
            output.Write(ClearLine + fittedLine);
        }
        else if (text != _lastText)
        {
            output.WriteLine(text);
        }

        _lastText = text;
    }

    /// <summary>Clears the progress line so that the next output starts at the beginning of a line.</summary>
    public void Clear()
    {
        if (width is not null && _lastText is not null)
        {
            output.Write(ClearLine);
        }
    }
}
