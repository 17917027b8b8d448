namespace GitOpsOperator.Operator.Configuration;

/// <summary>Configures the log that the operator writes to standard output.</summary>
public sealed class LoggingConfiguration
{
    /// <summary>Log format. <c>text</c> writes one human-readable line per event. <c>json</c> writes one JSON object per line.</summary>
    public LogFormat Format { get; set; } = LogFormat.Text;
}

/// <summary>The output format of the log.</summary>
public enum LogFormat
{
    Text,
    Json,
}
