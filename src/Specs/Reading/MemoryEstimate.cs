using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Specs.Reading;

/// <summary>
/// Estimates the memory use of parsed manifests in bytes. File size is a poor estimate, because YAML aliases repeat values, and a short
/// line can produce a long error message.
/// </summary>
public static class MemoryEstimate
{
    private const int PerDocument = 1500;

    /// <summary>
    /// The memory overhead of one value in bytes. It covers both the typed spec and the entry in <see cref="ClusterDocument.Fields"/>.
    /// </summary>
    private const int PerValue = 220;

    private const int PerEntry = 120;

    /// <summary>The maximum number of characters that one key adds to a field path. Longer keys are truncated.</summary>
    private const int LongestKey = 100;

    /// <summary>Returns the estimated size of a valid manifest after its aliases are expanded.</summary>
    public static long ForDocument(YamlNode? root) => PerDocument + ForNode(root, pathLength: 0);

    public static long ForFinding(Finding finding) => PerEntry + ForText(finding.Message.Length + finding.Field.Length);

    /// <summary>
    /// Returns the estimated memory use of the given field paths. The values of the fields are excluded, because they are shared with other
    /// manifests.
    /// </summary>
    public static long ForPaths(IEnumerable<string> paths) => paths.Sum(path => PerEntry + ForText(path.Length));

    private static long ForNode(YamlNode? node, int pathLength) =>
        node switch
        {
            YamlMapping { Entries.Count: 0 } => PerValue + ForText(pathLength),
            YamlMapping mapping => PerEntry + mapping.Entries.Sum(entry => ForEntry(entry, pathLength)),
            YamlSequence sequence => PerEntry + ForText(pathLength) + sequence.Items.Sum(item => ForNode(item, pathLength + "[10]".Length)),
            YamlScalar scalar => PerValue + ForText(pathLength + (2L * scalar.Text.Length)),
            _ => 0,
        };

    private static long ForEntry(YamlEntry entry, int pathLength) =>
        ForText(entry.Key.Text.Length) + ForNode(entry.Value, pathLength + 1 + Math.Min(entry.Key.Text.Length, LongestKey));

    private static long ForText(long characters) => characters * sizeof(char);
}
