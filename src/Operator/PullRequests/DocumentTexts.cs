using System.Text;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>Extracts the text of individual manifests from files that may contain several YAML documents.</summary>
internal sealed class DocumentTexts(IEnumerable<SourceFile> files)
{
    private const string Separator = "---";

    private readonly Dictionary<string, SourceFile> _files = files
        .Where(file => !IsBuilt(file))
        .DistinctBy(file => file.Path)
        .ToDictionary(file => file.Path);
    private readonly List<SourceFile> _built = [.. files.Where(IsBuilt)];
    private readonly Dictionary<string, string[]> _lines = [];

    /// <summary>Returns the text of the manifest that a finding refers to, or an empty string if the manifest is not found.</summary>
    public string Of(Finding finding)
    {
        var place = finding.Location;
        if (!_files.TryGetValue(place.Path, out var file))
        {
            // The finding points to a line in a Kustomize base or patch, so search the built manifests by name instead.
            var name = Encoding.UTF8.GetBytes($"\n  name: {finding.Subject?.Name}\n");
            var manifests = _built.Where(built => built.Content.Span.IndexOf(name) >= 0 && HasSource(built, place.Path));
            return string.Concat(manifests.Select(built => Encoding.UTF8.GetString(built.Content.Span)));
        }

        if (!_lines.TryGetValue(place.Path, out var lines))
        {
            _lines[place.Path] = lines = Encoding.UTF8.GetString(file.Content.Span).Split('\n');
        }

        var at = Math.Clamp(place.Line - 1, 0, lines.Length - 1);
        var start = Array.FindLastIndex(lines, at, IsSeparator) + 1;
        var end = Array.FindIndex(lines, at, IsSeparator);
        return string.Join('\n', lines[start..(end < start ? lines.Length : end)]).Trim();
    }

    private static bool IsBuilt(SourceFile file) => file.Rendering is { IsBuilt: true };

    private static bool HasSource(SourceFile built, string path) =>
        built.Path == path || built.Rendering!.Origin.Inputs.Paths.Contains(path);

    private static bool IsSeparator(string line) => line.StartsWith(Separator, StringComparison.Ordinal);
}
