using System.Text.Encodings.Web;
using System.Text.Json;

namespace GitOpsOperator.Cli.Results;

/// <summary>
/// Writes a command's JSON output, which is an object with <c>version</c>, <c>findings</c> and command-specific fields. Adding a field does
/// not change the version.
/// </summary>
internal static class ResultJson
{
    private const int Version = 1;

    private static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public static string Write(IEnumerable<Finding> findings, params IEnumerable<(string Name, JsonNode? Value)> fields)
    {
        var document = new JsonObject { ["version"] = Version, ["findings"] = new JsonArray([.. findings.Select(Serialize)]) };
        foreach (var (name, value) in fields)
        {
            document[name] = value;
        }

        return document.ToJsonString(Options);
    }

    public static JsonArray ToArray(IEnumerable<string> texts) => new([.. texts.Select(text => JsonValue.Create(text))]);

    private static JsonObject Serialize(Finding finding) =>
        new()
        {
            ["severity"] = finding.Severity == FindingSeverity.Error ? "error" : "warning",
            ["path"] = finding.Location.Path,
            ["line"] = finding.Location.Line,
            ["column"] = finding.Location.Column,
            ["field"] = finding.Field,
            ["message"] = finding.Message,
            ["rule"] = finding.Rule,
            ["cluster"] = finding.Subject?.ToString(),
        };
}
