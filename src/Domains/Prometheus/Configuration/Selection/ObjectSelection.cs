using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

internal static class ObjectSelection
{
    /// <summary>Returns true if the monitor filters targets on the API server instead of with relabeling rules.</summary>
    public static bool IsServerSide(SpecNode monitor) => monitor["selectorMechanism"].NonEmptyText is not (null or "RelabelConfig");

    /// <param name="kind">The kind as it appears in Prometheus meta labels: <c>service</c>, <c>pod</c> or <c>ingress</c>.</param>
    public static IEnumerable<ConfigNode> ToRelabelings(string kind, SpecNode selector)
    {
        foreach (var (label, value) in selector["matchLabels"].SortedFields)
        {
            yield return CreateRule("keep", $"({value.Text});true", GetValueLabel(label), GetPresenceLabel(label));
        }

        foreach (var expression in selector["matchExpressions"].Items)
        {
            var label = expression["key"].Text ?? "";
            var anyOf = $"({string.Join('|', expression["values"].Texts)});true";
            switch (expression["operator"].Text)
            {
                case "In":
                    yield return CreateRule("keep", anyOf, GetValueLabel(label), GetPresenceLabel(label));
                    break;
                case "NotIn":
                    yield return CreateRule("drop", anyOf, GetValueLabel(label), GetPresenceLabel(label));
                    break;
                case "Exists":
                    yield return CreateRule("keep", "true", GetPresenceLabel(label));
                    break;
                case "DoesNotExist":
                    yield return CreateRule("drop", "true", GetPresenceLabel(label));
                    break;
            }
        }

        string GetValueLabel(string label) => $"__meta_kubernetes_{kind}_label_{Relabeling.ToLabelName(label)}";
        string GetPresenceLabel(string label) => $"__meta_kubernetes_{kind}_labelpresent_{Relabeling.ToLabelName(label)}";
    }

    /// <summary>Formats a selector for the API server, sorted by label. An example is <c>app=web,tier in (a,b)</c>.</summary>
    public static string ToQuery(SpecNode selector)
    {
        var equalities = selector["matchLabels"].SortedFields.Select(pair => (Label: pair.Key, Query: $"{pair.Key}={pair.Value.Text}"));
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
