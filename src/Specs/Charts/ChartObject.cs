using System.Text.Json.Nodes;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Specs.Charts;

/// <summary>One object in the output of <c>helm template</c>, as the API server would store it. It can be a Secret.</summary>
/// <param name="Namespace">The object's own namespace, or else the namespace of its release.</param>
public sealed partial record ChartObject(string Namespace, SpecNode Root)
{
    public string ApiVersion => Root["apiVersion"].Text ?? "";

    public string Kind => Root["kind"].Text ?? "";

    public string Name => Root["metadata"]["name"].Text ?? "";

    public (string Kind, string Namespace, string Name) Key => (Kind, Namespace, Name);

    /// <summary>Omits the content, so that a log cannot reveal a Secret.</summary>
    public override string ToString() => $"{Kind} {Namespace}/{Name}";

    /// <summary>Returns the object that a document defines, or the items of a list.</summary>
    public static IEnumerable<ChartObject> ListInDocument(YamlNode? document, string defaultNamespace)
    {
        if (document is not YamlMapping mapping)
        {
            return [];
        }

        var root = SpecNode.Parse(ToJson(mapping)!.ToJsonString());
        var isList = root["kind"].Text?.EndsWith("List", StringComparison.Ordinal) == true && root["items"].IsList;
        var objects = isList ? root["items"].Items : [root];
        return objects.Select(item => new ChartObject(item["metadata"]["namespace"].NonEmptyText ?? defaultNamespace, item));
    }

    /// <summary>Returns the fields that define the object as a manifest. All of its nodes have the location of the release.</summary>
    public SourceFile ToManifest(SourceLocation location)
    {
        YamlScalar ToText(string text) => new(location, text, plain: false);
        YamlMapping ToMapping(params IEnumerable<(string Key, YamlNode Value)> fields)
        {
            var mapping = new YamlMapping(location) { IsComplete = true };
            mapping.Entries.AddRange(fields.Select(field => new YamlEntry(ToText(field.Key), field.Value)));
            return mapping;
        }

        YamlNode Convert(SpecNode node)
        {
            var list = new YamlSequence(location);
            list.Items.AddRange(node.Items.Select(Convert));
            return node switch
            {
                { IsList: true } => list,
                { IsMapping: true } => ToMapping(node.Fields.Select(field => (field.Key, Convert(field.Value)))),
                _ => new YamlScalar(location, node.ScalarText ?? "null", plain: !node.IsText),
            };
        }

        var labels = ObjectChange.ReadStrings(Root["metadata"]["labels"]).Select(label => (label.Key, (YamlNode)ToText(label.Value)));
        var metadata = ToMapping(("name", ToText(Name)), ("namespace", ToText(Namespace)), ("labels", ToMapping(labels)));
        var spec = Root["spec"].IsMapping ? Convert(Root["spec"]) : ToMapping();
        var root = ToMapping(("apiVersion", ToText(ApiVersion)), ("kind", ToText(Kind)), ("metadata", metadata), ("spec", spec));
        return new(location.Path, BlobId: "", Content: default) { IsExplicit = true, Root = root };
    }

    /// <summary>Converts a node to the JSON that the API server would store. The API server drops fields whose value is null.</summary>
    private static JsonNode? ToJson(YamlNode node) =>
        node switch
        {
            YamlMapping mapping => new JsonObject(
                mapping
                    .Entries.Select(entry => KeyValuePair.Create(entry.Key.Text, ToJson(entry.Value)))
                    .Where(entry => entry.Value is not null)
                    .DistinctBy(entry => entry.Key)
            ),
            YamlSequence sequence => new JsonArray([.. sequence.Items.Select(ToJson)]),
            YamlScalar { Plain: true } scalar => ConvertPlainScalar(scalar),
            YamlScalar scalar => scalar.Text,
            _ => null,
        };

    /// <summary>Helm reads YAML 1.1, in which <c>on</c> is a boolean and <c>0644</c> is an octal number.</summary>
    private static JsonNode? ConvertPlainScalar(YamlScalar scalar) =>
        scalar.Text switch
        {
            "true" or "True" or "TRUE" or "y" or "Y" or "yes" or "Yes" or "YES" or "on" or "On" or "ON" => true,
            "false" or "False" or "FALSE" or "n" or "N" or "no" or "No" or "NO" or "off" or "Off" or "OFF" => false,
            _ => ConvertByType(scalar.Type, scalar.Text),
        };

    private static JsonNode? ConvertByType(ScalarType type, string text) =>
        type switch
        {
            ScalarType.Null => null,
            ScalarType.Integer => ConvertInteger(text),
            ScalarType.Number when double.TryParse(text, CultureInfo.InvariantCulture, out var number) && double.IsFinite(number) => number,
            _ => text,
        };

    private static JsonNode? ConvertInteger(string yaml11Text)
    {
        var yaml12Text = OctalRegex().IsMatch(yaml11Text) ? $"0o{yaml11Text}" : yaml11Text;
        return JsonNode.Parse(CoreSchema.ParseInteger(yaml12Text).ToString(CultureInfo.InvariantCulture));
    }

    [GeneratedRegex(@"\A0[0-7]+\z")]
    private static partial Regex OctalRegex();
}
