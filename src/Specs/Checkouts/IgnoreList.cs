using System.IO.Enumeration;
using GitOpsOperator.Specs.Charts;

namespace GitOpsOperator.Specs.Checkouts;

/// <summary>The paths and releases that a team does not want reported if the preview cannot read them. A pattern can contain *.</summary>
public sealed record IgnoreList(IReadOnlyList<string> Paths, IReadOnlyList<string> Releases)
{
    public bool Contains(string path) =>
        Paths.Select(pattern => $"/{pattern}/".Replace("/./", "/").Trim('/')).Any(pattern => Matches($"{pattern}/*", $"{path}/"));

    public bool Contains(ReleaseChange release) =>
        Contains(release.Location.Path)
        || Releases.Any(pattern => Matches(pattern, release.SourceName) || Matches(pattern, release.Source.Split(' ')[^1]));

    private static bool Matches(string pattern, string text) => FileSystemName.MatchesSimpleExpression(pattern, text, ignoreCase: false);
}
