namespace GitOpsOperator.Specs.Reading;

/// <summary>
/// Estimates the memory use of parsed manifests in bytes. File size is a poor estimate, because YAML aliases repeat values, and a short
/// line can produce a long error message.
/// </summary>
public static class MemoryEstimate
{
    private const int PerDocument = 1500;

    /// <summary>
    /// The memory overhead of one value in bytes. It covers both the typed spec and the entry in <see cref="ClusterManifest.Fields"/>.
    /// </summary>
    private const int PerValue = 220;

    private const int PerEntry = 120;

    /// <summary>The maximum number of characters that one key adds to a field path. Longer keys are truncated.</summary>
    private const int MaxKeyLength = 100;

    /// <summary>Returns the estimated size of a valid manifest after its aliases are expanded.</summary>
    public static long MeasureDocument(YamlNode? root) => PerDocument + MeasureNode(root, pathLength: 0);

    public static long MeasureFinding(Finding finding) => PerEntry + MeasureText(finding.Message.Length + finding.Field.Length);

    /// <summary>Excludes the values of the fields, because they are shared with other manifests.</summary>
    public static long MeasurePaths(IEnumerable<string> paths) => paths.Sum(path => PerEntry + MeasureText(path.Length));

    private static long MeasureNode(YamlNode? node, int pathLength) =>
        node switch
        {
            YamlMapping { Entries.Count: 0 } => PerValue + MeasureText(pathLength),
            YamlMapping mapping => PerEntry + mapping.Entries.Sum(entry => MeasureEntry(entry, pathLength)),
            YamlSequence sequence => PerEntry
                + MeasureText(pathLength)
                + sequence.Items.Sum(item => MeasureNode(item, pathLength + "[10]".Length)),
            YamlScalar scalar => PerValue + MeasureText(pathLength + (2L * scalar.Text.Length)),
            _ => 0,
        };

    private static long MeasureEntry(YamlEntry entry, int pathLength) =>
        MeasureText(entry.Key.Text.Length) + MeasureNode(entry.Value, pathLength + 1 + Math.Min(entry.Key.Text.Length, MaxKeyLength));

    private static long MeasureText(long characters) => characters * sizeof(char);
}
