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
        var matches = new List<(string, YamlScalar)>();
        var steps = new List<(string? Key, int Index)>();
        Visit(node);
        return matches;

        // Format the field path only for a match, because matches are rare.
        void Visit(YamlNode? current)
        {
            switch (current)
            {
                case YamlScalar scalar when isMatch(scalar.Text):
                    matches.Add((steps.Aggregate(field, Append), scalar));
                    break;
                case YamlMapping mapping:
                    foreach (var entry in mapping.Entries.Where(entry => !skippedKeys.Contains(entry.Key.Text)))
                    {
                        steps.Add((entry.Key.Text, 0));
                        Visit(entry.Key);
                        Visit(entry.Value);
                        steps.RemoveAt(steps.Count - 1);
                    }

                    break;
                case YamlSequence sequence:
                    foreach (var (index, item) in sequence.Items.Index())
                    {
                        steps.Add((null, index));
                        Visit(item);
                        steps.RemoveAt(steps.Count - 1);
                    }

                    break;
                default:
                    break;
            }
        }
    }

    private static string Append(string path, (string? Key, int Index) step) =>
        step.Key is null ? $"{path}[{step.Index}]" : FindingList.JoinPath(path, step.Key);
}
