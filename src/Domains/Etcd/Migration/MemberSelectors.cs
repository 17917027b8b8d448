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
            YamlMapping mapping => WithEntries(
                mapping,
                mapping.Entries.Select(entry =>
                    entry with
                    {
                        Value = (entry.Key.Text, entry.Value) switch
                        {
                            ("nodeAffinity", var nodeAffinity) => nodeAffinity,
                            ("matchLabels", YamlMapping pairs) => TranslateLabels(pairs),
                            ("matchExpressions", YamlSequence expressions) => TranslatedSpec.CreateList(
                                expressions.Location,
                                expressions.Items.Select(TranslateExpression)
                            ),
                            var (_, other) => Translate(other),
                        },
                    }
                )
            ),
            YamlSequence list => TranslatedSpec.CreateList(list.Location, list.Items.Select(Translate)),
            _ => node,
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

    private YamlScalar TranslateKey(YamlScalar key, List<YamlNode> values) =>
        labels.FirstOrDefault(label =>
            label.Key == key.Text && values.Count > 0 && values.All(value => value is YamlScalar text && text.Text == label.Value)
        )
            is { NativeKey: { } nativeKey }
            ? TranslatedSpec.CreateText(key.Location, nativeKey)
            : key;

    private static YamlMapping WithEntries(YamlMapping mapping, IEnumerable<YamlEntry> entries)
    {
        var copy = new YamlMapping(mapping.Location) { IsComplete = true };
        copy.Entries.AddRange(entries);
        return copy;
    }
}
