using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.TestKit;

/// <summary>A logger that stores its entries so that tests can check the messages.</summary>
public sealed class RecordingLogger<T> : ILogger<T>
{
    private readonly ConcurrentQueue<RecordedLogEntry> _lines = [];

    public IReadOnlyCollection<RecordedLogEntry> Lines => _lines;

    public override string ToString() => string.Join('\n', _lines);

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    ) => _lines.Enqueue(new(logLevel, formatter(state, exception), exception));
}

public sealed record RecordedLogEntry(LogLevel Level, string Text, Exception? Exception)
{
    public override string ToString() => $"{Level}: {Text} {Exception}".TrimEnd();
}
