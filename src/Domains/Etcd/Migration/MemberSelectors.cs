using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Etcd.Migration;

/// <summary>
/// Rewrites affinity selectors that use another operator's pod labels. The original selectors would not match this operator's pods, so
/// anti-affinity rules would have no effect.
/// </summary>
/// <param name="labels">The other operator's pod labels. Each entry also contains this operator's equivalent label key.</param>
internal sealed class MemberSelectors(params IReadOnlyCollection<(string Key, string Value, string Ours)> labels)
{
    /// <summary>
    /// Returns the affinity with the other operator's pod labels replaced by this operator's labels. Node labels are not changed.
    /// </summary>
    public YamlNode Translate(YamlNode node) =>
        node switch
        {
            YamlMapping mapping => With(
                mapping,
                mapping.Entries.Select(entry =>
                    entry with
                    {
                        Value = (entry.Key.Text, entry.Value) switch
                        {
                            ("nodeAffinity", var ofNodes) => ofNodes,
                            ("matchLabels", YamlMapping pairs) => MatchLabels(pairs),
                            ("matchExpressions", YamlSequence expressions) => TranslatedSpec.List(
                                expressions.Location,
                                expressions.Items.Select(MatchExpression)
                            ),
                            var (_, other) => Translate(other),
                        },
                    }
                )
            ),
            YamlSequence list => TranslatedSpec.List(list.Location, list.Items.Select(Translate)),
            _ => node,
        };

    private YamlMapping MatchLabels(YamlMapping pairs) =>
        With(pairs, pairs.Entries.Select(pair => pair with { Key = Key(pair.Key, [pair.Value]) }).DistinctBy(pair => pair.Key.Text));

    private YamlNode MatchExpression(YamlNode node) =>
        node is YamlMapping expression && expression["key"] is YamlScalar key && expression["values"] is YamlSequence { Items: { } values }
            ? With(
                expression,
                expression.Entries.Select(entry => entry.Key.Text == "key" ? entry with { Value = Key(key, values) } : entry)
            )
            : node;

    private YamlScalar Key(YamlScalar key, List<YamlNode> values) =>
        labels.FirstOrDefault(label =>
            label.Key == key.Text && values.Count > 0 && values.All(value => value is YamlScalar text && text.Text == label.Value)
        )
            is { Ours: { } ours }
            ? TranslatedSpec.Text(key.Location, ours)
            : key;

    private static YamlMapping With(YamlMapping mapping, IEnumerable<YamlEntry> entries)
    {
        var changed = new YamlMapping(mapping.Location) { IsWhole = true };
        changed.Entries.AddRange(entries);
        return changed;
    }
}
