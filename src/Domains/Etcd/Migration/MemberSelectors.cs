using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Etcd.Migration;

/// <summary>
/// Rewrites affinity selectors that use another operator's pod labels. The original selectors would not match this operator's pods, so
/// anti-affinity rules would have no effect.
/// </summary>
/// <param name="labels">The other operator's pod labels. Each entry also contains this operator's equivalent label key.</param>
internal sealed class MemberSelectors(params IReadOnlyCollection<(string Key, string Value, string NativeKey)> labels)
{
    public YamlNode Translate(YamlNode node) =>
        node switch
        {
            YamlMapping mapping => WithEntries(mapping, mapping.Entries.Select(entry => entry with { Value = TranslateValue(entry) })),
            YamlSequence list => TranslatedSpec.CreateList(list.Location, list.Items.Select(Translate)),
            _ => node,
        };

    private YamlNode TranslateValue(YamlEntry entry) =>
        entry.Key.Text switch
        {
            "nodeAffinity" => entry.Value,
            "matchLabels" when entry.Value is YamlMapping matchLabels => TranslateLabels(matchLabels),
            "matchExpressions" when entry.Value is YamlSequence expressions => TranslatedSpec.CreateList(
                expressions.Location,
                expressions.Items.Select(TranslateExpression)
            ),
            _ => Translate(entry.Value),
        };

    private YamlMapping TranslateLabels(YamlMapping matchLabels)
    {
        var translatedLabels = matchLabels.Entries.Select(label => label with { Key = TranslateKey(label.Key, [label.Value]) });
        return WithEntries(matchLabels, translatedLabels.DistinctBy(label => label.Key.Text));
    }

    private YamlNode TranslateExpression(YamlNode node)
    {
        if (node is YamlMapping expression && expression["key"] is YamlScalar key && expression["values"] is YamlSequence values)
        {
            var translatedKey = TranslateKey(key, values.Items);
            var translatedFields = expression.Entries.Select(field =>
                field.Key.Text == "key" ? field with { Value = translatedKey } : field
            );
            return WithEntries(expression, translatedFields);
        }

        return node;
    }

    private YamlScalar TranslateKey(YamlScalar key, List<YamlNode> selectedValues)
    {
        foreach (var (foreignKey, foreignValue, nativeKey) in labels)
        {
            if (key.Text == foreignKey && ContainsOnly(selectedValues, foreignValue))
            {
                return TranslatedSpec.CreateText(key.Location, nativeKey);
            }
        }

        return key;
    }

    private static bool ContainsOnly(List<YamlNode> nodes, string text) =>
        nodes.Count > 0 && nodes.All(node => node is YamlScalar scalar && scalar.Text == text);

    private static YamlMapping WithEntries(YamlMapping mapping, IEnumerable<YamlEntry> entries)
    {
        var copy = new YamlMapping(mapping.Location) { IsComplete = true };
        copy.Entries.AddRange(entries);
        return copy;
    }
}
