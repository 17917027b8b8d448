using k8s;
using k8s.Models;

namespace GitOpsOperator.TestKit.Drift;

/// <summary>A manual edit of a Kubernetes object, expressed as a JSON patch.</summary>
/// <param name="Name">A description of the edit, for failure messages.</param>
public sealed record ManualObjectEdit(string Name, JsonArray Patch)
{
    private static readonly string[] Parts = ["/metadata/labels", "/metadata/annotations", "/spec", "/data"];

    /// <summary>
    /// Fields that a user might add to an item of a list that has no merge key. <c>Has</c> is an existing field that identifies the item's
    /// type.
    /// </summary>
    private static readonly (string Has, string Adds, string Value)[] Additions =
    [
        ("podSelector", "namespaceSelector", "{}"),
        ("matchExpressions", "matchFields", """[{"key":"metadata.name","operator":"In","values":["node-1"]}]"""),
        ("ports", "from", """[{"ipBlock":{"cidr":"10.0.0.0/8"}}]"""),
        ("operator", "effect", "\"NoSchedule\""),
        ("configMap", "secret", """{"name":"added"}"""),
    ];

    /// <summary>
    /// Returns edits that change or remove each declared field, add an entry to each list and map, and add a field to list items.
    /// </summary>
    public static IEnumerable<ManualObjectEdit> Of(IKubernetesObject<V1ObjectMeta> rendered)
    {
        var root = JsonNode.Parse(KubernetesJson.Serialize(rendered))!;
        return Parts
            .Select(part => (part, At(root, part)))
            .Where(pair => pair.Item2 is not null)
            .SelectMany(pair => Of(pair.part, pair.Item2!))
            .Where(edit => !MeansNothing(edit));
    }

    /// <summary>
    /// Returns whether an edit causes no drift. Users may add their own labels, and a port without a protocol defaults to TCP.
    /// </summary>
    private static bool MeansNothing(ManualObjectEdit edit) =>
        edit.Name.StartsWith("/metadata/labels/added", StringComparison.Ordinal)
        || edit.Name.EndsWith("/protocol removed", StringComparison.Ordinal);

    private static IEnumerable<ManualObjectEdit> Of(string pointer, JsonNode node)
    {
        if (!Parts.Contains(pointer))
        {
            yield return Edit("removed", "remove", pointer, null);
        }

        switch (node)
        {
            case JsonValue value:
                yield return Edit("changed", "replace", pointer, Other(value));
                break;
            case JsonArray items:
                if (items.Count > 0)
                {
                    yield return Edit("one more item", "add", $"{pointer}/-", Other(items[^1]!));
                }

                foreach (var edit in items.SelectMany((item, index) => Of($"{pointer}/{index}", item!)))
                {
                    yield return edit;
                }

                break;
            case JsonObject fields:
                if (fields.Count > 0 && fields.All(field => field.Value?.GetValueKind() == JsonValueKind.String) && IsMap(pointer))
                {
                    yield return Edit("one more entry", "add", $"{pointer}/added", "1");
                }

                foreach (var (has, adds, value) in Additions)
                {
                    if (fields.ContainsKey(has) && !fields.ContainsKey(adds) && char.IsAsciiDigit(pointer[^1]))
                    {
                        yield return Edit($"with {adds}", "add", $"{pointer}/{adds}", JsonNode.Parse(value));
                    }
                }

                foreach (var edit in fields.SelectMany(field => Of($"{pointer}/{Escape(field.Key)}", field.Value!)))
                {
                    yield return edit;
                }

                break;
        }
    }

    private static bool IsMap(string pointer) =>
        pointer.EndsWith("abels", StringComparison.Ordinal) || pointer.EndsWith("elector", StringComparison.Ordinal) || pointer is "/data";

    private static ManualObjectEdit Edit(string description, string operation, string pointer, JsonNode? value)
    {
        var step = new JsonObject { ["op"] = operation, ["path"] = pointer };
        if (value is not null)
        {
            step["value"] = value;
        }

        return new($"{pointer} {description}", [step]);
    }

    /// <summary>Returns a copy of a node with different scalar values, chosen so that the copy is likely to remain valid.</summary>
    private static JsonNode Other(JsonNode node) =>
        node switch
        {
            JsonArray items => new JsonArray([.. items.Select(item => Other(item!))]),
            JsonObject fields => new JsonObject(
                fields.Select(field => new KeyValuePair<string, JsonNode?>(field.Key, Other(field.Value!)))
            ),
            _ => node.GetValueKind() switch
            {
                JsonValueKind.Number => JsonValue.Create(node.GetValue<long>() + 1),
                JsonValueKind.String => JsonValue.Create($"{node}" == "TCP" ? "UDP" : $"{node}1"),
                _ => JsonValue.Create(!node.GetValue<bool>()),
            },
        };

    private static JsonNode? At(JsonNode root, string pointer) =>
        pointer.Split('/', StringSplitOptions.RemoveEmptyEntries).Aggregate((JsonNode?)root, (node, name) => node?[name]);

    private static string Escape(string name) =>
        name.Replace("~", "~0", StringComparison.Ordinal).Replace("/", "~1", StringComparison.Ordinal);
}
