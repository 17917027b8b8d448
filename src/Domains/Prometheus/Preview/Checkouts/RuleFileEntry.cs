using System.IO.Enumeration;

namespace GitOpsOperator.Domains.Prometheus.Preview.Checkouts;

/// <summary>An entry of <c>rule_files</c>.</summary>
/// <param name="Owner">The path of the configuration.</param>
/// <param name="IsExact">True if the entry refers to the checkout's folders. Otherwise, it refers to the folders of the server.</param>
internal sealed partial record RuleFileEntry(string Owner, string Pattern, bool IsExact)
{
    /// <summary>The paths of the matching rule files.</summary>
    public List<string> Files { get; init; } = [];

    public string Folder => GetFolder(Pattern);

    public string ExactPath { get; } = Normalize($"{GetFolder(Owner)}/{Pattern}");

    public bool IsLiteral => !Glob.AsSpan().ContainsAny('*', '?');

    /// <summary>The pattern with a wildcard in place of each variable and character class.</summary>
    private string Glob { get; } = WildcardRegex().Replace(Pattern, "*");

    public static string GetFolder(string path) => path[..Math.Max(0, path.LastIndexOf('/'))];

    public bool MatchesName(string path) =>
        FileSystemName.MatchesSimpleExpression(Path.GetFileName(Glob), Path.GetFileName(path), ignoreCase: false);

    public bool MatchesExactly(string path) => MatchesName(path) && GetFolder(path) == GetFolder(ExactPath);

    /// <summary>A mount can rename any folder, so only the name counts unless the entry is exact.</summary>
    public bool Matches(string path) => IsExact ? MatchesExactly(path) : MatchesName(path);

    private static string Normalize(string path)
    {
        var names = ImmutableList<string>.Empty;
        foreach (var name in path.Split('/').Where(name => name is not ("" or ".")))
        {
            names = name == ".." && !names.IsEmpty ? names.RemoveAt(names.Count - 1) : names.Add(name);
        }

        return string.Join('/', names);
    }

    [GeneratedRegex(@"\[[^\]]*\]|\$\{[^}]*\}|\$\w+|\{\{.*?\}\}")]
    private static partial Regex WildcardRegex();
}
