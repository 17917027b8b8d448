using GitOpsOperator.Specs.Yaml;
using GitOpsOperator.Sync.Rendering.Inputs;

namespace GitOpsOperator.Sync.Rendering.Kustomize;

/// <summary>
/// Creates a copy of a manifest from Kustomize's output, in which each YAML node points to the file and line that set the node's value. The
/// output identifies only the manifest's file, so this class looks up each value in a list of layers. The first layer is the base manifest.
/// The remaining layers are the patches, in the order in which Kustomize applied them.
/// </summary>
internal static class SourceMap
{
    /// <summary>
    /// The maximum length of a list whose items are matched by content. Longer lists are matched by index, because matching by content
    /// takes quadratic time.
    /// </summary>
    private const int MaxSearchedItems = 200;

    /// <param name="fallback">The location for a node that no layer sets.</param>
    public static YamlNode Apply(YamlNode built, IReadOnlyList<YamlNode> layers, SourceLocation fallback) =>
        built switch
        {
            YamlScalar scalar => MapScalar(scalar, layers, fallback),
            YamlMapping mapping => MapMapping(mapping, [.. layers.OfType<YamlMapping>()], fallback),
            YamlSequence sequence => MapSequence(sequence, layers, fallback),
            _ => new YamlRefused(layers.Count > 0 ? layers[^1].Location : fallback),
        };

    private static YamlScalar MapScalar(YamlScalar built, IReadOnlyList<YamlNode> layers, SourceLocation fallback)
    {
        var source = layers.LastOrDefault(layer => CountMatches(built, layer) > 0) ?? (layers.Count > 0 ? layers[^1] : null);

        // Kustomize silently reads 010 as 8. Keep the text from the source file, so that validation can report the ambiguous number.
        if (built.Type == ScalarType.Integer && source is YamlScalar { Plain: true } sourceNode && CoreSchema.IsAmbiguous(sourceNode.Text))
        {
            return sourceNode;
        }

        return new(source?.Location ?? fallback, built.Text, built.Plain)
        {
            Expression = source is YamlScalar original && original.Text.Contains("${", StringComparison.Ordinal) ? original.Text : null,
        };
    }

    private static YamlMapping MapMapping(YamlMapping built, List<YamlMapping> layers, SourceLocation fallback)
    {
        var mapped = new YamlMapping(layers.Count > 0 ? layers[0].Location : fallback) { IsComplete = built.IsComplete };
        var sources = layers.SelectMany(layer => layer.Entries).Index().ToLookup(entry => entry.Item.Key.Text);

        // Kustomize sorts keys. Restore the order from the source file, so that a manifest produces the same configuration with and without
        // Kustomize.
        foreach (var (key, value) in built.Entries.OrderBy(GetSourcePosition))
        {
            var entries = sources[key.Text].Select(source => source.Item).ToList();
            var node = Apply(value, entries.ConvertAll(entry => entry.Value), mapped.Location);
            var location = entries.FindLast(entry => entry.Value.Location == node.Location)?.Key.Location ?? node.Location;
            mapped.Entries.Add(new(new(location, key.Text, key.Plain), node));
        }

        return mapped;

        int GetSourcePosition(YamlEntry entry) => sources[entry.Key.Text].Select(source => (int?)source.Index).Min() ?? int.MaxValue;
    }

    private static YamlSequence MapSequence(YamlSequence built, IReadOnlyList<YamlNode> layers, SourceLocation fallback)
    {
        var location = layers.OfType<YamlSequence>().LastOrDefault()?.Location ?? fallback;
        var items = built.Items.Select((item, index) => Apply(item, FindItemLayers(item, index, layers), location));
        return YamlTrees.ToSequence(location, items);
    }

    /// <summary>
    /// Finds the source of a list item by choosing the most similar item in the base manifest or its patches. The item's index is
    /// unreliable, because patches can replace a list or shift its items.
    /// </summary>
    private static List<YamlNode> FindItemLayers(YamlNode item, int index, IReadOnlyList<YamlNode> layers)
    {
        var maxScore = CountMatches(item, item);
        var position = index.ToString(CultureInfo.InvariantCulture);
        (YamlNode? Item, int Layer, int Score) best = (null, -1, -1);
        foreach (var (layerIndex, layer) in layers.Index())
        {
            foreach (var candidate in FindCandidates(layer, index, position))
            {
                var score = CountMatches(item, candidate);
                var isInLaterList = layer is YamlSequence && layerIndex > best.Layer;
                var winsTie = score == maxScore || isInLaterList;
                var isBetter = score == best.Score ? winsTie : score > best.Score;
                if (isBetter)
                {
                    best = (candidate, layerIndex, score);
                }

                if (score == maxScore)
                {
                    break;
                }
            }
        }

        var edits = layers.Skip(best.Layer + 1).OfType<YamlMapping>().Select(layer => layer[position]);
        return [.. edits.Prepend(best.Item).OfType<YamlNode>()];
    }

    private static IEnumerable<YamlNode> FindCandidates(YamlNode layer, int index, string position) =>
        layer switch
        {
            YamlSequence list => list.Items.Skip(index).Take(1).Concat(list.Items.Count <= MaxSearchedItems ? list.Items : []),
            YamlMapping jsonPatch => jsonPatch
                .Entries.Where(entry => entry.Key.Text == position || entry.Key.Text == "-")
                .Select(entry => entry.Value),
            _ => [],
        };

    /// <summary>
    /// Counts the scalars that have the same path and value in the built node and in the source node. A source value that contains a
    /// variable matches any value.
    /// </summary>
    private static int CountMatches(YamlNode built, YamlNode? source)
    {
        switch (built, source)
        {
            case (YamlScalar value, YamlScalar sourceNode):
                return value.Text == sourceNode.Text || sourceNode.Text.Contains("${", StringComparison.Ordinal) ? 1 : 0;
            case (YamlMapping mapping, YamlMapping sourceNode):
                var values = sourceNode.Entries.ToLookup(entry => entry.Key.Text, entry => entry.Value);
                return mapping.Entries.Sum(entry => CountMatches(entry.Value, values[entry.Key.Text].FirstOrDefault()));
            case (YamlSequence list, YamlSequence sourceNode):
                return list.Items.Zip(sourceNode.Items, CountMatches).Sum();
            default:
                return 0;
        }
    }
}
