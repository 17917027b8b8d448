using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Monitoring.Migration;

/// <summary>Parses the output of <c>helm template</c> or <c>helm get manifest</c>.</summary>
internal static partial class HelmOutput
{
    /// <summary>Decodes the input. Windows PowerShell writes redirected output as UTF-16 with a byte order mark.</summary>
    public static string Decode(SourceFile file)
    {
        using var reader = new StreamReader(new MemoryStream(file.Content.ToArray()));
        return reader.ReadToEnd();
    }

    /// <summary>Returns whether the text has both a server and the label that the chart puts on its objects.</summary>
    public static bool IsKubePrometheusStack(string text) => ServerKindRegex().IsMatch(text) && ChartLabelRegex().IsMatch(text);

    /// <summary>
    /// Returns the names of the charts from the release's own chart down to kube-prometheus-stack, according to Helm's source comments.
    /// The result has more than one entry if kube-prometheus-stack is a dependency of another chart.
    /// </summary>
    public static ImmutableArray<string> FindChartPath(string text) =>
        ServerSourceRegex().Match(text) is { Success: true } match ? [.. match.Groups[1].Value.Split("/charts/")] : [];

    /// <exception cref="CommandException">An object that the conversion needs is not valid YAML.</exception>
    public static ImmutableArray<ReleaseObject> Parse(string path, string text) =>
        [.. DocumentSplitter.Split(text).SelectMany(part => ParseDocument(path, part))];

    /// <summary>Returns only the locations of errors, because their messages could quote a Secret.</summary>
    public static ParsedObjects ParseKinds(string path, string text, IReadOnlyCollection<string> kinds)
    {
        bool IsOtherKind(YamlNode? node) => node is YamlScalar { Text: not "List" } kind && !kinds.Contains(kind.Text);

        var objects = new List<SpecNode>();
        var errorLocations = new List<SourceLocation>();
        var documents = DocumentSplitter
            .Split(text)
            .Select(part => YamlDocument.Read(path, part, new(), root => IsOtherKind(root["kind"])));
        foreach (var document in documents.Where(document => !document.IsForeign))
        {
            if (document.Findings.HasErrors)
            {
                errorLocations.Add(document.Findings.ListFindings(null, 1).First().Location);
            }
            else
            {
                objects.AddRange(ListObjects(document).Where(resource => kinds.Contains(resource["kind"].Text)));
            }
        }

        return new([.. objects], [.. errorLocations]);
    }

    private static IEnumerable<SpecNode> ListObjects(YamlDocument document)
    {
        var root = document.Root is YamlMapping mapping ? SpecNode.Parse(ToJson(mapping)!.ToJsonString()) : new SpecNode();
        return root["kind"].Text == "List" ? root["items"].Items : [root];
    }

    private static ReleaseObject[] ParseDocument(string path, DocumentSplitter.Part part)
    {
        var document = YamlDocument.Read(path, part, new(), root => root["kind"] is YamlScalar kind && !IsNeededOrList(kind.Text));
        if (document.IsForeign)
        {
            return [];
        }

        ReleaseObject[] objects =
        [
            .. ListObjects(document)
                .Select(resource => new ReleaseObject(
                    resource["apiVersion"].Text ?? "",
                    resource["kind"].Text ?? "",
                    resource["metadata"],
                    resource["spec"]
                ))
                .Where(resource => ReleaseObject.IsNeeded(resource.Kind)),
        ];

        // Helm accepts duplicate keys. They matter only in the servers, because no other object is copied.
        var errorsMatter = !document.IsComplete || objects.Any(resource => resource.IsServer);
        if (document.Findings.HasErrors && errorsMatter)
        {
            var errors = document.Findings.ListFindings(null, 10).Where(finding => finding.Severity == FindingSeverity.Error);
            throw new CommandException(string.Join('\n', errors));
        }

        return objects;
    }

    private static bool IsNeededOrList(string kind) => kind == "List" || ReleaseObject.IsNeeded(kind);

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

    [GeneratedRegex(@"\bkind: *""?(?:Prometheus|PrometheusAgent|Alertmanager|ThanosRuler)\b")]
    private static partial Regex ServerKindRegex();

    [GeneratedRegex(@"[ {]chart: *\S")]
    private static partial Regex ChartLabelRegex();

    [GeneratedRegex(@"^# Source: (\S+)/templates/(?:prometheus/prometheus|alertmanager/alertmanager)\.yaml", RegexOptions.Multiline)]
    private static partial Regex ServerSourceRegex();

    internal sealed record ParsedObjects(ImmutableArray<SpecNode> Objects, ImmutableArray<SourceLocation> Unreadable);
}
