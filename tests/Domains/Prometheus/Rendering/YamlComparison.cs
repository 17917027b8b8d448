using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace GitOpsOperator.Domains.Prometheus.Tests.Rendering;

/// <summary>
/// Compares two YAML documents by content, including the order of keys and list items. A string never equals a number or a Boolean.
/// </summary>
internal static class YamlComparison
{
    /// <summary>Describes the first difference, or returns null if the documents are equivalent.</summary>
    /// <param name="inAnyOrder">Whether to ignore the order of keys.</param>
    public static string? FirstDifference(string expected, string actual, bool inAnyOrder = false) =>
        Compare(Root(expected), Root(actual), "", inAnyOrder);

    public static YamlNode Root(string text)
    {
        var stream = new YamlStream();
        stream.Load(new StringReader(text));
        return stream.Documents[0].RootNode;
    }

    private static string? Compare(YamlNode expected, YamlNode actual, string path, bool inAnyOrder)
    {
        switch (expected, actual)
        {
            case (YamlMappingNode desired, YamlMappingNode found):
                var (desiredKeys, foundKeys) = (Keys(desired, inAnyOrder), Keys(found, inAnyOrder));
                if (!desiredKeys.SequenceEqual(foundKeys))
                {
                    return $"{path}: keys {string.Join(' ', desiredKeys)}, but rendered {string.Join(' ', foundKeys)}";
                }

                return desired
                    .Children.Select(entry => Compare(entry.Value, found.Children[entry.Key], $"{path}.{entry.Key}", inAnyOrder))
                    .FirstOrDefault(difference => difference is not null);
            case (YamlSequenceNode desired, YamlSequenceNode found):
                return desired.Children.Count != found.Children.Count
                    ? $"{path}: {desired.Children.Count} items, but rendered {found.Children.Count}: {found}"
                    : desired
                        .Children.Zip(found.Children)
                        .Select((pair, index) => Compare(pair.First, pair.Second, $"{path}[{index}]", inAnyOrder))
                        .FirstOrDefault(difference => difference is not null);
            case (YamlScalarNode desired, YamlScalarNode found) when Meaning(desired) == Meaning(found):
                return null;
            default:
                return $"{path}: {FormatNode(expected)}, but rendered {FormatNode(actual)}";
        }
    }

    private static string[] Keys(YamlMappingNode mapping, bool inAnyOrder)
    {
        var keys = mapping.Children.Keys.Select(key => ((YamlScalarNode)key).Value!);
        return [.. inAnyOrder ? keys.Order(StringComparer.Ordinal) : keys];
    }

    private static string FormatNode(YamlNode node) => node is YamlScalarNode scalar ? $"{scalar.Style} {scalar.Value}" : node.ToString();

    private static (bool IsText, string Value) Meaning(YamlScalarNode scalar)
    {
        var value = scalar.Value ?? "";
        var isText =
            scalar.Style != ScalarStyle.Plain || !(value is "" or "~" or "null" or "true" or "false" || double.TryParse(value, out _));
        return (isText, value);
    }
}
