using GitOpsOperator.Domains.Prometheus.Configuration.Jobs;

namespace GitOpsOperator.Domains.Prometheus.Configuration.Selection;

internal static class ObjectSelection
{
    /// <summary>Returns true if the monitor filters targets on the API server instead of with relabeling rules.</summary>
    public static bool IsServerSide(SpecNode monitor) => monitor["selectorMechanism"].NonEmptyText is not (null or "RelabelConfig");

    /// <param name="kind">The kind as it appears in Prometheus meta labels: <c>service</c>, <c>pod</c> or <c>ingress</c>.</param>
    public static IEnumerable<ConfigNode> ToRelabelings(string kind, SpecNode selector)
    {
        foreach (var (label, value) in selector["matchLabels"].SortedFields)
        {
            yield return CreateRule("keep", $"({value.Text});true", GetValueLabel(kind, label), GetPresenceLabel(kind, label));
        }

        foreach (var expression in selector["matchExpressions"].Items)
        {
            if (ConvertExpression(kind, expression) is { } rule)
            {
                yield return rule;
            }
        }
    }

    private static ConfigMapping? ConvertExpression(string kind, SpecNode expression)
    {
        var label = expression["key"].Text ?? "";
        var valueLabel = GetValueLabel(kind, label);
        var presenceLabel = GetPresenceLabel(kind, label);
        var anyValueRegex = $"({string.Join('|', expression["values"].Texts)});true";
        return expression["operator"].Text switch
        {
            "In" => CreateRule("keep", anyValueRegex, valueLabel, presenceLabel),
            "NotIn" => CreateRule("drop", anyValueRegex, valueLabel, presenceLabel),
            "Exists" => CreateRule("keep", regex: "true", presenceLabel),
            "DoesNotExist" => CreateRule("drop", regex: "true", presenceLabel),
            _ => null,
        };
    }

    private static string GetValueLabel(string kind, string label) => $"__meta_kubernetes_{kind}_label_{Relabeling.ToLabelName(label)}";

    private static string GetPresenceLabel(string kind, string label) =>
        $"__meta_kubernetes_{kind}_labelpresent_{Relabeling.ToLabelName(label)}";

    /// <summary>Formats a selector for the API server, sorted by label. An example is <c>app=web,tier in (a,b)</c>.</summary>
    public static string ToQuery(SpecNode selector)
    {
        var equalities = selector["matchLabels"]
            .SortedFields.Select(matchLabel => (Label: matchLabel.Key, Query: $"{matchLabel.Key}={matchLabel.Value.Text}"));
        var expressions = selector["matchExpressions"]
            .Items.Select(expression => (Label: expression["key"].Text ?? "", Query: FormatExpression(expression)));
        var sortedParts = equalities.Concat(expressions).OrderBy(part => part.Label, StringComparer.Ordinal);
        return string.Join(',', sortedParts.Select(part => part.Query));
    }

    private static string FormatExpression(SpecNode expression)
    {
        var label = expression["key"].Text;
        var values = string.Join(',', expression["values"].Texts.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal));
        return expression["operator"].Text switch
        {
            "In" => $"{label} in ({values})",
            "NotIn" => $"{label} notin ({values})",
            "DoesNotExist" => $"!{label}",
            _ => label ?? "",
        };
    }

    private static ConfigMapping CreateRule(string action, string regex, params string[] labels) =>
        new()
        {
            { "action", action },
            { "source_labels", Relabeling.ToLabelList(labels) },
            { "regex", regex },
        };
}
