namespace GitOpsOperator.Specs.Yaml;

public static class YamlScalars
{
    /// <summary>Returns the keys and values that match a condition, each with the path of its field.</summary>
    /// <param name="field">The path of <paramref name="node"/>.</param>
    /// <param name="skippedKeys">The values of these keys are not searched.</param>
    public static List<(string Field, YamlScalar Scalar)> Find(
        YamlNode? node,
        string field,
        Func<string, bool> isMatch,
        IReadOnlyCollection<string> skippedKeys
    )
    {
        var search = new ScalarSearch(field, isMatch, skippedKeys);
        search.CollectMatches(node);
        return search.Matches;
    }

    private sealed class ScalarSearch(string rootPath, Func<string, bool> isMatch, IReadOnlyCollection<string> skippedKeys)
    {
        private readonly Stack<PathSegment> _currentPath = new();

        public List<(string Field, YamlScalar Scalar)> Matches { get; } = [];

        public void CollectMatches(YamlNode? node)
        {
            switch (node)
            {
                case YamlScalar scalar when isMatch(scalar.Text):
                    // Format the field path only for a match, because matches are rare.
                    Matches.Add((_currentPath.Reverse().Aggregate(rootPath, AppendSegment), scalar));
                    break;
                case YamlMapping mapping:
                    foreach (var (key, value) in mapping.Entries.Where(entry => !skippedKeys.Contains(entry.Key.Text)))
                    {
                        _currentPath.Push(new(key.Text, Index: 0));
                        CollectMatches(key);
                        CollectMatches(value);
                        _currentPath.Pop();
                    }

                    break;
                case YamlSequence sequence:
                    foreach (var (index, item) in sequence.Items.Index())
                    {
                        _currentPath.Push(new(Key: null, index));
                        CollectMatches(item);
                        _currentPath.Pop();
                    }

                    break;
                default:
                    break;
            }
        }

        private static string AppendSegment(string path, PathSegment segment) =>
            segment.Key is null ? $"{path}[{segment.Index}]" : FindingList.JoinPath(path, segment.Key);
    }

    /// <param name="Key">The key of a mapping entry, or null for a list item.</param>
    private readonly record struct PathSegment(string? Key, int Index);
}
