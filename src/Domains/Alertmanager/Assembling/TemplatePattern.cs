namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>An entry of <c>templates</c>. Alertmanager resolves a relative pattern against the folder of the configuration file.</summary>
internal sealed partial class TemplatePattern(string text)
{
    private readonly List<string> _segments = SplitPath(text.StartsWith('/') ? text : $"{ConfigurationFiles.Folder}/{text}");

    public bool Matches(string file)
    {
        var fileSegments = SplitPath(file);
        return _segments.Count == fileSegments.Count && MatchesLeadingSegments(fileSegments);
    }

    public bool CanMatchBelow(string folder)
    {
        var folderSegments = SplitPath(folder);
        return _segments.Count > folderSegments.Count && MatchesLeadingSegments(folderSegments);
    }

    private bool MatchesLeadingSegments(List<string> path) => _segments.Zip(path, MatchesSegment).All(isMatch => isMatch);

    /// <summary>Matches one path segment by the rules of Go's <c>filepath.Match</c>. A malformed pattern matches nothing.</summary>
    private static bool MatchesSegment(string pattern, string name)
    {
        var expression = GlobTokenRegex().Replace(pattern, token => ConvertGlobTokenToRegex(token.Value));
        try
        {
            return Regex.IsMatch(name, $@"\A{expression}\z", RegexOptions.NonBacktracking | RegexOptions.CultureInvariant);
        }
        catch (Exception exception) when (exception is ArgumentException or NotSupportedException)
        {
            return false;
        }
    }

    private static string ConvertGlobTokenToRegex(string token)
    {
        var isCharacterClass = token.Length > 1 && token[0] == '[';
        var unescapedCharacter = token[^1..];
        return token switch
        {
            "*" => ".*",
            "?" => ".",
            _ when isCharacterClass => token,
            _ => Regex.Escape(unescapedCharacter),
        };
    }

    /// <summary>Resolves dot segments. .NET rejects a null character in a path, and no file name contains one.</summary>
    private static List<string> SplitPath(string path) =>
        [
            .. Path.GetFullPath($"/{path.TrimStart('/').Replace('\0', '\uFFFD')}")
                .Split(Path.DirectorySeparatorChar, StringSplitOptions.RemoveEmptyEntries),
        ];

    [GeneratedRegex(@"\[[^\]]+\]|\\?.", RegexOptions.CultureInvariant)]
    private static partial Regex GlobTokenRegex();
}
