namespace GitOpsOperator.Operator.Configuration.Reading;

/// <summary>
/// Reads settings from environment variables. An empty variable counts as unset, because CI pipelines define empty variables for missing
/// values.
/// </summary>
internal static class EnvironmentSetting
{
    public static string? Read(string name) => ToNullIfEmpty(Environment.GetEnvironmentVariable(name));

    public static string? ToNullIfEmpty(string? text) => string.IsNullOrEmpty(text) ? null : text;
}
