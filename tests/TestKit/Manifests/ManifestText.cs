using System.Text.Encodings.Web;
using System.Text.RegularExpressions;
using YamlDotNet.Serialization;

namespace GitOpsOperator.TestKit.Manifests;

/// <summary>Converts manifests between mutable JSON and YAML with one field on each line.</summary>
public static partial class ManifestText
{
    private static readonly JsonSerializerOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static JsonNode Parse(string yaml)
    {
        var value = new DeserializerBuilder().WithAttemptingUnquotedStringTypeDeserialization().Build().Deserialize<object>(yaml);
        return JsonNode.Parse(new SerializerBuilder().JsonCompatible().Build().Serialize(value))!;
    }

    public static string ToYaml(this JsonObject root)
    {
        var text = new StringBuilder();
        Write(text, root, indent: 0);
        return text.ToString();
    }

    private static void Write(StringBuilder text, JsonObject map, int indent)
    {
        foreach (var (key, value) in map)
        {
            text.Append(' ', indent).Append(Plain().IsMatch(key) ? key : Json(key)).Append(':');
            if (value is JsonObject { Count: > 0 } below)
            {
                text.Append('\n');
                Write(text, below, indent + 2);
            }
            else
            {
                text.Append(' ').Append(Json(value)).Append('\n');
            }
        }
    }

    /// <summary>Formats a list or a scalar as JSON, which is also valid YAML.</summary>
    private static string Json(JsonNode? value) => value?.ToJsonString(Readable) ?? "null";

    [GeneratedRegex(@"\A[a-zA-Z][-a-zA-Z0-9_./]*\z")]
    private static partial Regex Plain();
}
