namespace GitOpsOperator.Operator.Configuration;

/// <summary>
/// Reads settings from environment variables. An empty variable counts as unset, because CI pipelines define empty variables for missing
/// values.
/// </summary>
internal static class EnvironmentSetting
{
    public static string? Read(string name) => ToNullIfEmpty(Environment.GetEnvironmentVariable(name));

    /// <summary>Returns the text, or null if it is empty.</summary>
    public static string? ToNullIfEmpty(string? text) => string.IsNullOrEmpty(text) ? null : text;
}
