using System.Text;

namespace GitOpsOperator.Operator.PullRequests.Changes;

/// <summary>Extracts the text of individual manifests from files that may contain several YAML documents.</summary>
internal sealed class ManifestTexts(IEnumerable<SourceFile> files)
{
    private const string Separator = "---";

    private readonly Dictionary<string, SourceFile> _plainFilesByPath = files
        .Where(file => !IsBuilt(file))
        .DistinctBy(file => file.Path)
        .ToDictionary(file => file.Path);
    private readonly List<SourceFile> _builtFiles = [.. files.Where(IsBuilt)];
    private readonly Dictionary<string, string[]> _linesByPath = [];

    /// <summary>Returns the text of the manifest that a finding refers to, or an empty string if the manifest is not found.</summary>
    public string GetManifestText(Finding finding)
    {
        var location = finding.Location;
        if (!_plainFilesByPath.TryGetValue(location.Path, out var file))
        {
            // The finding points to a line in a Kustomize base or patch, so search the built manifests by name instead.
            return GetBuiltManifestText(finding.Subject?.Name, location.Path);
        }

        if (!_linesByPath.TryGetValue(location.Path, out var lines))
        {
            lines = Encoding.UTF8.GetString(file.Content.Span).Split('\n');
            _linesByPath[location.Path] = lines;
        }

        return ExtractDocumentAtLine(lines, location.Line);
    }

    private string GetBuiltManifestText(string? name, string sourcePath)
    {
        var nameLine = Encoding.UTF8.GetBytes($"\n  name: {name}\n");
        var manifests = _builtFiles.Where(output => output.Content.Span.IndexOf(nameLine) >= 0 && HasSource(output, sourcePath));
        return string.Concat(manifests.Select(output => Encoding.UTF8.GetString(output.Content.Span)));
    }

    private static string ExtractDocumentAtLine(string[] lines, int lineNumber)
    {
        var lineIndex = Math.Clamp(lineNumber - 1, 0, lines.Length - 1);
        var firstLineIndex = Array.FindLastIndex(lines, lineIndex, IsSeparator) + 1;
        var nextSeparatorIndex = Array.FindIndex(lines, lineIndex, IsSeparator);
        var endLineIndex = nextSeparatorIndex < firstLineIndex ? lines.Length : nextSeparatorIndex;
        return string.Join('\n', lines[firstLineIndex..endLineIndex]).Trim();
    }

    private static bool IsBuilt(SourceFile file) => file.Rendering is { IsBuilt: true };

    private static bool HasSource(SourceFile output, string path) =>
        output.Path == path || output.Rendering!.Origin.Inputs.Paths.Contains(path);

    private static bool IsSeparator(string line) => line.StartsWith(Separator, StringComparison.Ordinal);
}
