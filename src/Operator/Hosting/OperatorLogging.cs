using GitOpsOperator.Operator.Configuration;
using Microsoft.Extensions.Logging.Console;

namespace GitOpsOperator.Operator.Hosting;

internal static class OperatorLogging
{
    /// <summary>Creates loggers for a command that prints a result. The loggers write to standard error.</summary>
    public static ILoggerFactory Create(LogLevel minLevel) =>
        LoggerFactory.Create(logging => Configure(logging, minLevel, toStandardError: true));

    public static void Configure(ILoggingBuilder logging, LogLevel minLevel, bool toStandardError, LogFormat format = LogFormat.Text)
    {
        logging.ClearProviders();

        // The debug output of libraries can contain request headers and bodies, so the level applies only to the operator's own loggers.
        logging.SetMinimumLevel(minLevel > LogLevel.Warning ? minLevel : LogLevel.Warning);
        logging.AddFilter(nameof(GitOpsOperator), minLevel);
        if (format == LogFormat.Json)
        {
            logging.AddJsonConsole(console =>
            {
                console.UseUtcTimestamp = true;
                console.TimestampFormat = "yyyy-MM-ddTHH:mm:ss.fffZ";
            });
        }
        else
        {
            logging.Services.AddSingleton<ConsoleFormatter>(new LineFormatter(TimeProvider.System));
            logging.AddConsole(console => console.FormatterName = LineFormatter.FormatterName);
        }

        logging.Services.Configure<ConsoleLoggerOptions>(console =>
            console.LogToStandardErrorThreshold = toStandardError ? LogLevel.Trace : LogLevel.None
        );
    }
}
