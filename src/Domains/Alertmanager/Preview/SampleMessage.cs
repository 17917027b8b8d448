using System.Text.Json.Nodes;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

/// <summary>The message that one integration sends when one alert starts to fire.</summary>
internal sealed partial class SampleMessage(SentAlert alert, Notification notification, Integration integration, TemplateRenderer renderer)
{
    private const string AnnotationPrefix = "annotations.";

    /// <summary>Stands for an unknown value. Functions for both texts and numbers accept it.</summary>
    private const string SampleValue = "1";

    public Notification Notification => notification;

    public Integration Integration => integration;

    public TemplateRenderer Renderer => renderer;

    /// <summary>The integration's fields, and the defaults that a template file redefines or that are empty.</summary>
    public ImmutableSortedDictionary<string, string> Templates =>
        field ??= ImmutableSortedDictionary
            .Create<string, string>(StringComparer.Ordinal)
            .SetItems(integration.Type is "slack" or "email" ? [KeyValuePair.Create("text", "")] : [])
            .SetItems(
                from name in renderer.DefinedNames
                let match = DefaultTemplateRegex().Match(name)
                where match.Groups["type"].Success ? match.Groups["type"].Value == integration.Type : match.Success && HasSubject
                select KeyValuePair.Create(match.Groups["field"].Value, $"{{{{ template \"{name}\" . }}}}")
            )
            .SetItems(integration.Templates);

    /// <summary>The labels, the grouping labels and the names of the annotations that the templates can read.</summary>
    public IEnumerable<TemplateInput> Inputs =>
        [
            .. alert.Labels.KnownValues.Select(label => new TemplateInput("Labels", label.Key, label.Value)),
            .. Annotations.Select(annotation => new TemplateInput("Annotations", annotation.Key)),
            .. GroupNames.Select(name => new TemplateInput("GroupLabels", name)),
        ];

    /// <summary>These integrations send the alert as JSON, without the default templates.</summary>
    private bool HasSubject => integration.Type is not ("webhook" or "incidentio");

    private string[] GroupNames => notification.Times.GroupBy.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private IEnumerable<KeyValuePair<string, string>> Annotations =>
        from entry in alert.Rule.Fields
        where entry.Key.StartsWith(AnnotationPrefix, StringComparison.Ordinal) && entry.Value.Length > 0
        select KeyValuePair.Create(entry.Key[AnnotationPrefix.Length..], ActionRegex().Replace(entry.Value, SampleValue));

    /// <summary>Returns true if the message has its text in another field. Without <c>html</c>, an email has the default body.</summary>
    public bool HasAlternative(string field) =>
        (integration.Type, field) switch
        {
            ("email", "text") => Templates.GetValueOrDefault("html") is not "",
            ("email", "html") or ("slack", "title") => Templates["text"] is not "",
            _ => false,
        };

    /// <summary>Judges by the text of the template and its files whether a change of an input can matter.</summary>
    public bool MayDependOn(string field, TemplateInput input)
    {
        var calledNames = CallRegex().Matches(Templates[field]).Select(call => call.Groups[1].Value).ToList();
        if (!renderer.HasAllFiles && calledNames.Except(renderer.DefinedNames).Any(name => !DefaultTemplateRegex().IsMatch(name)))
        {
            return true;
        }

        var text = Templates[field] + string.Concat(calledNames is [] ? [] : renderer.Files.Select(file => file.Text));
        var hasOtherValue = Inputs.Any(other => (other.Map, other.Name) == (input.Map, input.Name));
        if (hasOtherValue && integration.FindAcceptedValues(field) is null)
        {
            return text.Contains($"\"{input.Value}\"", StringComparison.Ordinal);
        }

        return InputRegex()
            .Matches(text)
            .Where(match => match.Groups["map"].Value.EndsWith(input.Map, StringComparison.Ordinal))
            .Select(match => match.Groups["name"].Value)
            .Any(name => name is "" or "SortedPairs" or "Names" or "Values" or "Remove" || name == input.Name || input.Name == "...");
    }

    /// <param name="hasSeriesLabels">True to assume that the alert's series has each unknown label that the template mentions.</param>
    public Task<RenderedText> RenderAsync(string field, bool hasSeriesLabels, CancellationToken cancellationToken)
    {
        var template = Templates[field];
        var mentionedNames = renderer
            .Files.Select(file => file.Text)
            .Append(template)
            .SelectMany(text => LabelRegex().Matches(text))
            .Select(match => match.Groups[1].Value)
            .Concat(notification.Times.GroupsByAllLabels ? [] : GroupNames);
        var assumedNames = hasSeriesLabels ? mentionedNames.Where(alert.Rule.Labels.IsUnknown).Except(alert.Labels.KnownValues.Keys) : [];
        var labels = alert.Labels.KnownValues.SetItems(assumedNames.Select(name => KeyValuePair.Create(name, SampleValue)));
        return renderer.RenderAsync(template, WriteData(labels), isHtml: integration.Type == "email" && field == "html", cancellationToken);
    }

    /// <summary>Writes the structure that https://prometheus.io/docs/alerting/latest/notifications/ describes.</summary>
    private string WriteData(ImmutableDictionary<string, string> labels)
    {
        static JsonObject ToJson(IEnumerable<KeyValuePair<string, string>> values) =>
            new(
                values
                    .OrderBy(value => value.Key, StringComparer.Ordinal)
                    .Select(value => KeyValuePair.Create(value.Key, (JsonNode?)value.Value))
            );

        var firingAlert = new JsonObject
        {
            ["status"] = "firing",
            ["labels"] = ToJson(labels),
            ["annotations"] = ToJson(Annotations),
            ["startsAt"] = "2000-01-01T00:00:00Z",
            ["generatorURL"] = "http://prometheus.invalid/graph",
            ["fingerprint"] = SampleValue,
        };
        return new JsonObject
        {
            ["receiver"] = notification.Receiver.Name,
            ["status"] = "firing",
            ["alerts"] = new JsonArray(firingAlert),
            ["groupLabels"] = ToJson(labels.Where(label => notification.Times.GroupsByAllLabels || GroupNames.Contains(label.Key))),
            ["commonLabels"] = ToJson(labels),
            ["commonAnnotations"] = ToJson(Annotations),
            ["externalURL"] = "http://alertmanager.invalid",
        }.ToJsonString();
    }

    [GeneratedRegex(@"\A(?:(?<type>\w+)\.default\.(?<field>\w+)|(?<field>__(?:subject|description|alertmanager(?:URL)?)))\z")]
    private static partial Regex DefaultTemplateRegex();

    [GeneratedRegex(@"\{\{.*?\}\}", RegexOptions.Singleline | RegexOptions.NonBacktracking)]
    private static partial Regex ActionRegex();

    [GeneratedRegex("""[Ll]abels(?:\.|\s+")(\w+)""")]
    private static partial Regex LabelRegex();

    [GeneratedRegex("""(?<map>(?:Group)?Labels|Annotations)(?:(?:\.|\s+")(?<name>\w+))?""")]
    private static partial Regex InputRegex();

    [GeneratedRegex("""template\s+"([^"]*)["]""")]
    private static partial Regex CallRegex();
}

/// <param name="Map">The end of the name of each field that holds the input, such as <c>Labels</c> for <c>CommonLabels</c>.</param>
internal sealed record TemplateInput(string Map, string Name, string Value = "");
