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
        (entry.Key.Text, entry.Value) switch
        {
            ("nodeAffinity", _) => entry.Value,
            ("matchLabels", YamlMapping pairs) => TranslateLabels(pairs),
            ("matchExpressions", YamlSequence list) => TranslatedSpec.CreateList(list.Location, list.Items.Select(TranslateExpression)),
            _ => Translate(entry.Value),
        };

    private YamlMapping TranslateLabels(YamlMapping pairs) =>
        WithEntries(
            pairs,
            pairs.Entries.Select(pair => pair with { Key = TranslateKey(pair.Key, [pair.Value]) }).DistinctBy(pair => pair.Key.Text)
        );

    private YamlNode TranslateExpression(YamlNode node)
    {
        if (
            node is not YamlMapping expression
            || expression["key"] is not YamlScalar key
            || expression["values"] is not YamlSequence values
        )
        {
            return node;
        }

        return WithEntries(
            expression,
            expression.Entries.Select(entry => entry.Key.Text == "key" ? entry with { Value = TranslateKey(key, values.Items) } : entry)
        );
    }

    private YamlScalar TranslateKey(YamlScalar key, List<YamlNode> values)
    {
        bool SelectsOnly(string text) => values.Count > 0 && values.All(value => value is YamlScalar scalar && scalar.Text == text);
        var nativeKey = labels.FirstOrDefault(label => label.Key == key.Text && SelectsOnly(label.Value)).NativeKey;
        return nativeKey is null ? key : TranslatedSpec.CreateText(key.Location, nativeKey);
    }

    private static YamlMapping WithEntries(YamlMapping mapping, IEnumerable<YamlEntry> entries)
    {
        var copy = new YamlMapping(mapping.Location) { IsComplete = true };
        copy.Entries.AddRange(entries);
        return copy;
    }
}
