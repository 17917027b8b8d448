using static GitOpsOperator.Specs.Yaml.DocumentSplitter;

namespace GitOpsOperator.Specs.Yaml;

/// <summary>Distinguishes an accidentally truncated YAML file from a file whose last manifests were removed on purpose.</summary>
public static class Truncation
{
    /// <summary>
    /// Returns true if a file appears to be truncated. A file counts as truncated if it is a strict prefix of its previous version and does
    /// not end cleanly after a manifest.
    /// </summary>
    public static bool IsTruncated(ReadOnlySpan<byte> file, ReadOnlySpan<byte> previousFile)
    {
        if (!IsStrictPrefix(file, previousFile))
        {
            return false;
        }

        var removedText = previousFile[file.Length..];
        return !IsCutBetweenManifests(file, removedText) || EndsAbruptly(file, previousFile);
    }

    private static bool IsCutBetweenManifests(ReadOnlySpan<byte> keptText, ReadOnlySpan<byte> removedText)
    {
        var lastKeptLine = SplitLines(keptText).LastOrDefault(HasContent) ?? "";
        var firstRemovedLine = SplitLines(removedText).FirstOrDefault(HasContent);
        return firstRemovedLine is null
            || IsMarker(firstRemovedLine, "---")
            || IsMarker(firstRemovedLine, "...")
            || IsMarker(lastKeptLine, "...");
    }

    /// <summary>
    /// Returns true if a file is a strict prefix of its previous version and ends abruptly. An abrupt end is an incomplete line or a final
    /// <c>---</c>. Use this method for files such as kustomizations, in which removing the last lines is an ordinary edit.
    /// </summary>
    public static bool EndsAbruptly(ReadOnlySpan<byte> file, ReadOnlySpan<byte> previousFile)
    {
        if (!IsStrictPrefix(file, previousFile))
        {
            return false;
        }

        var lines = SplitLines(file);
        var lacksFinalLineBreak = lines[^1].Length > 0;
        var removedBytes = previousFile[file.Length..];
        if (lacksFinalLineBreak && HasTextOnFirstLine(removedBytes))
        {
            return true;
        }

        var lastContentLine = lines.LastOrDefault(HasContent) ?? "";
        return IsMarker(lastContentLine, "---");
    }

    private static bool HasTextOnFirstLine(ReadOnlySpan<byte> text) => !string.IsNullOrWhiteSpace(SplitLines(text)[0]);

    private static bool IsStrictPrefix(ReadOnlySpan<byte> file, ReadOnlySpan<byte> previousFile) =>
        file.Length < previousFile.Length && previousFile.StartsWith(file);

    private static string[] SplitLines(ReadOnlySpan<byte> text) => Encoding.UTF8.GetString(text).Split('\n');

    private static bool HasContent(string line) => line.AsSpan().Trim() is [not '#', ..];
}
