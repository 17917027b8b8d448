using GitOpsOperator.Specs.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;

namespace GitOpsOperator.Operator.Hosting;

internal sealed class LineFormatter(TimeProvider time) : ConsoleFormatter(FormatterName)
{
    public const string FormatterName = "line";

    public override void Write<TState>(in LogEntry<TState> logEntry, IExternalScopeProvider? scopeProvider, TextWriter textWriter)
    {
        var singleLineMessage = $"{logEntry.Formatter(logEntry.State, logEntry.Exception)} {logEntry.Exception}"
            .TrimEnd()
            .ReplaceLineEndings(" ")
            .Replace('\t', ' ');
        var printableMessage = MarkdownText.ToPrintable(singleLineMessage);
        textWriter.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{time.GetUtcNow():HH:mm:ss.fff} {FormatLevel(logEntry.LogLevel)}: {logEntry.Category}: {printableMessage}"
            )
        );
    }

    /// <summary>Returns the abbreviation that the .NET console logger uses for a log level.</summary>
    private static string FormatLevel(LogLevel level) =>
        level switch
        {
            LogLevel.Trace => "trce",
            LogLevel.Debug => "dbug",
            LogLevel.Information => "info",
            LogLevel.Warning => "warn",
            LogLevel.Error => "fail",
            _ => "crit",
        };
}
