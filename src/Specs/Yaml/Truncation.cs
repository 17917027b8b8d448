using System.Text;
using static GitOpsOperator.Specs.Yaml.DocumentSplitter;

namespace GitOpsOperator.Specs.Yaml;

/// <summary>Distinguishes a truncated YAML file from a file whose last manifests were removed.</summary>
public static class Truncation
{
    /// <summary>Returns whether a file is a strict prefix of its earlier version that does not end cleanly after a manifest.</summary>
    public static bool IsCutOff(ReadOnlySpan<byte> file, ReadOnlySpan<byte> earlier)
    {
        if (file.Length >= earlier.Length || !earlier.StartsWith(file))
        {
            return false;
        }

        var kept = Encoding.UTF8.GetString(file).Split('\n');
        var removed = Encoding.UTF8.GetString(earlier[file.Length..]).Split('\n');
        var endsInsideLine = kept[^1].Length > 0 && !string.IsNullOrWhiteSpace(removed[0]);
        if (endsInsideLine)
        {
            return true;
        }

        var lastKept = kept.LastOrDefault(HasContent) ?? "";
        if (IsMarker(lastKept, "---"))
        {
            return true;
        }

        var firstRemoved = removed.FirstOrDefault(HasContent);
        var endsManifest =
            firstRemoved is null || IsMarker(firstRemoved, "---") || IsMarker(firstRemoved, "...") || IsMarker(lastKept, "...");
        return !endsManifest;
    }

    private static bool HasContent(string line) => line.AsSpan().Trim() is [not '#', ..];
}
