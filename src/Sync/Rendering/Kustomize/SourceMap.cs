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

    /// <param name="fallbackLocation">The location for a node that no layer sets.</param>
    public static YamlNode MapNodeToSources(YamlNode builtNode, IReadOnlyList<YamlNode> layers, SourceLocation fallbackLocation) =>
        builtNode switch
        {
            YamlScalar scalar => MapScalar(scalar, layers, fallbackLocation),
            YamlMapping mapping => MapMapping(mapping, [.. layers.OfType<YamlMapping>()], fallbackLocation),
            YamlSequence sequence => MapSequence(sequence, layers, fallbackLocation),
            _ => new YamlRefused(GetTopLayer(layers)?.Location ?? fallbackLocation),
        };

    private static YamlNode? GetTopLayer(IReadOnlyList<YamlNode> layers) => layers.Count > 0 ? layers[^1] : null;

    private static YamlScalar MapScalar(YamlScalar builtNode, IReadOnlyList<YamlNode> layers, SourceLocation fallbackLocation)
    {
        var source = layers.LastOrDefault(layer => CountMatchingScalars(builtNode, layer) > 0) ?? GetTopLayer(layers);
        if (source is not YamlScalar sourceScalar)
        {
            return new(source?.Location ?? fallbackLocation, builtNode.Text, builtNode.Plain);
        }

        // Kustomize silently reads 010 as 8. Keep the text from the source file, unless a patch or replacement has set another number.
        var isAmbiguousInteger = builtNode.Type == ScalarType.Integer && sourceScalar.Plain && CoreSchema.IsAmbiguous(sourceScalar.Text);
        var convertedSource = (YamlScalar)CoreSchema.ConvertFromYaml11(sourceScalar, ScalarType.Integer);
        if (isAmbiguousInteger && (convertedSource == sourceScalar || convertedSource.Text == builtNode.Text))
        {
            return sourceScalar;
        }

        var usesVariable = sourceScalar.Text.Contains("${", StringComparison.Ordinal);
        return new(sourceScalar.Location, builtNode.Text, builtNode.Plain) { Expression = usesVariable ? sourceScalar.Text : null };
    }

    private static YamlMapping MapMapping(YamlMapping builtNode, List<YamlMapping> layers, SourceLocation fallbackLocation)
    {
        var mappingLocation = layers.Count > 0 ? layers[0].Location : fallbackLocation;
        var locatedMapping = new YamlMapping(mappingLocation) { IsComplete = builtNode.IsComplete };
        var sourceFieldsByKey = layers.SelectMany(layer => layer.Entries).Index().ToLookup(field => field.Item.Key.Text);
        int GetSourcePosition(YamlEntry field) =>
            sourceFieldsByKey[field.Key.Text].Select(source => source.Index).FirstOrDefault(int.MaxValue);

        // Kustomize sorts keys. Restore the order from the source file, so that a manifest produces the same configuration with and without
        // Kustomize.
        foreach (var (key, value) in builtNode.Entries.OrderBy(GetSourcePosition))
        {
            var sourceFields = sourceFieldsByKey[key.Text].Select(source => source.Item).ToList();
            var locatedValue = MapNodeToSources(value, sourceFields.ConvertAll(field => field.Value), mappingLocation);
            var definingField = sourceFields.FindLast(field => field.Value.Location == locatedValue.Location);
            var locatedKey = new YamlScalar(definingField?.Key.Location ?? locatedValue.Location, key.Text, key.Plain);
            locatedMapping.Entries.Add(new(locatedKey, locatedValue));
        }

        return locatedMapping;
    }

    private static YamlSequence MapSequence(YamlSequence builtNode, IReadOnlyList<YamlNode> layers, SourceLocation fallbackLocation)
    {
        var location = layers.OfType<YamlSequence>().LastOrDefault()?.Location ?? fallbackLocation;
        var items = builtNode.Items.Select((item, index) => MapNodeToSources(item, FindItemLayers(item, index, layers), location));
        return YamlTrees.ToSequence(location, items);
    }

    /// <summary>
    /// Finds the source of a list item by choosing the most similar item in the base manifest or its patches. The item's index is
    /// unreliable, because patches can replace a list or shift its items.
    /// </summary>
    private static List<YamlNode> FindItemLayers(YamlNode item, int index, IReadOnlyList<YamlNode> layers)
    {
        var indexKey = index.ToString(CultureInfo.InvariantCulture);
        var (sourceItem, sourceLayerIndex) = FindMostSimilarItem(item, index, indexKey, layers);
        var laterEdits = layers.Skip(sourceLayerIndex + 1).OfType<YamlMapping>().Select(layer => layer[indexKey]);
        return [.. laterEdits.Prepend(sourceItem).OfType<YamlNode>()];
    }

    private static (YamlNode? Item, int LayerIndex) FindMostSimilarItem(
        YamlNode item,
        int index,
        string indexKey,
        IReadOnlyList<YamlNode> layers
    )
    {
        var perfectScore = CountMatchingScalars(item, item);
        (YamlNode? Item, int LayerIndex, int Score) bestMatch = (Item: null, LayerIndex: -1, Score: -1);
        foreach (var (layerIndex, layer) in layers.Index())
        {
            foreach (var candidate in ListCandidateItems(layer, index, indexKey))
            {
                var score = CountMatchingScalars(item, candidate);
                var isPerfectMatch = score == perfectScore;
                var isInLaterList = layer is YamlSequence && layerIndex > bestMatch.LayerIndex;
                var winsTie = score == bestMatch.Score && (isPerfectMatch || isInLaterList);
                if (score > bestMatch.Score || winsTie)
                {
                    bestMatch = (candidate, layerIndex, score);
                }

                if (isPerfectMatch)
                {
                    break;
                }
            }
        }

        return (bestMatch.Item, bestMatch.LayerIndex);
    }

    private static IEnumerable<YamlNode> ListCandidateItems(YamlNode layer, int index, string indexKey)
    {
        const string AppendPosition = "-";
        if (layer is YamlSequence list)
        {
            var itemAtSameIndex = list.Items.Skip(index).Take(1);
            return list.Items.Count <= MaxSearchedItems ? itemAtSameIndex.Concat(list.Items) : itemAtSameIndex;
        }

        var jsonPatchEdits = layer.GetEntries().Where(edit => edit.Key.Text == indexKey || edit.Key.Text == AppendPosition);
        return jsonPatchEdits.Select(edit => edit.Value);
    }

    /// <summary>
    /// Counts the scalars that have the same path and value in the built node and in the source node. A source value that contains a
    /// variable matches any value.
    /// </summary>
    private static int CountMatchingScalars(YamlNode builtNode, YamlNode? source)
    {
        switch (builtNode, source)
        {
            case (YamlScalar builtScalar, YamlScalar sourceNode):
                var isMatch = builtScalar.Text == sourceNode.Text || sourceNode.Text.Contains("${", StringComparison.Ordinal);
                return isMatch ? 1 : 0;
            case (YamlMapping mapping, YamlMapping sourceNode):
                var sourceValuesByKey = sourceNode.Entries.ToLookup(entry => entry.Key.Text, entry => entry.Value);
                return mapping.Entries.Sum(entry => CountMatchingScalars(entry.Value, sourceValuesByKey[entry.Key.Text].FirstOrDefault()));
            case (YamlSequence list, YamlSequence sourceNode):
                return list.Items.Zip(sourceNode.Items, CountMatchingScalars).Sum();
            default:
                return 0;
        }
    }
}
