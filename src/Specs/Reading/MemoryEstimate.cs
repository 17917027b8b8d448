using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Specs.Reading;

/// <summary>
/// Estimates the bytes that documents take once they are read. Their text says little about that: aliases repeat values, and a line of
/// ten characters can be a finding of hundreds.
/// </summary>
public static class MemoryEstimate
{
    private const int PerDocument = 1500;

    /// <summary>A value in the typed spec, and its entry in <see cref="ClusterDocument.Fields"/>.</summary>
    private const int PerValue = 220;

    private const int PerEntry = 120;

    /// <summary>Keys are shortened in the paths of fields.</summary>
    private const int LongestKey = 100;

    /// <summary>Returns the bytes of a valid document with this content, with its aliases written out.</summary>
    public static long ForDocument(YamlNode? root) => PerDocument + ForNode(root, pathLength: 0);

    public static long ForFinding(Finding finding) => PerEntry + ForText(finding.Message.Length + finding.Field.Length);

    /// <summary>Returns the bytes of entries whose values are kept elsewhere.</summary>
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
