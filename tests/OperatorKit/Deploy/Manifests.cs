using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using YamlDotNet.Serialization;

namespace GitOpsOperator.OperatorKit.Deploy;

/// <summary>Parses and normalizes the output of Kustomize or Helm, so that objects can be compared as text.</summary>
internal static partial class Manifests
{
    private static readonly IDeserializer Yaml = new DeserializerBuilder().WithAttemptingUnquotedStringTypeDeserialization().Build();

    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };

    /// <returns>The objects, keyed by kind, namespace and name.</returns>
    public static SortedDictionary<string, JsonObject> Read(string text)
    {
        var objects = new SortedDictionary<string, JsonObject>(StringComparer.Ordinal);
        foreach (var document in $"\n{text}".Split("\n---\n").Select(Parse).OfType<JsonObject>())
        {
            var metadata = document["metadata"]!;
            objects.Add($"{document["kind"]} {metadata["namespace"]}/{metadata["name"]}", document);
        }

        return objects;
    }

    /// <summary>Parses YAML and treats a number with a leading 0 as octal, as Kubernetes tools do.</summary>
    public static JsonNode? Parse(string yaml) =>
        JsonSerializer.SerializeToNode(Yaml.Deserialize<object?>(Octal().Replace(yaml, match => $"{Convert.ToInt32(match.Value, 8)}")));

    public static string Text(JsonNode? node) => Sorted(node)?.ToJsonString(Indented) ?? "null";

    /// <summary>Sorts mappings by key and lists by the <c>name</c> field, which Kubernetes uses as the merge key.</summary>
    private static JsonNode? Sorted(JsonNode? node) =>
        node switch
        {
            JsonObject map => new JsonObject(
                map.OrderBy(entry => entry.Key, StringComparer.Ordinal).Select(entry => KeyValuePair.Create(entry.Key, Sorted(entry.Value)))
            ),
            JsonArray list => new JsonArray([
                .. list.Select(Sorted).OrderBy(entry => entry is JsonObject map ? map["name"]?.ToString() : null, StringComparer.Ordinal),
            ]),
            _ => node?.DeepClone(),
        };

    [GeneratedRegex("(?<=^ *[A-Za-z]+: )0[0-7]+$", RegexOptions.Multiline)]
    private static partial Regex Octal();
}
