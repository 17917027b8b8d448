using LibGit2Sharp;

namespace GitOpsOperator.Sync.Files;

/// <summary>
/// Matches paths against a repository's <c>.gitopsignore</c> files. The files use the <c>.gitignore</c> syntax
/// (https://git-scm.com/docs/gitignore), and libgit2 does the matching. Each file applies to the folder that contains it.
/// </summary>
/// <param name="repository">
/// A repository handle that is not shared with other readers, because libgit2 stores the ignore patterns in the handle.
/// </param>
internal sealed class IgnoreFiles(Repository repository)
{
    public const string FileName = ".gitopsignore";

    /// <summary>The maximum size of an ignore file, in bytes. Typical ignore files are much smaller.</summary>
    public const int MaxBytes = 64 * 1024;

    public bool HasPatterns { get; private set; }

    /// <param name="folder">The path from the repository root, without a trailing slash. It is empty for the root.</param>
    public void AddPatterns(string folder, byte[] content)
    {
        var prefix = folder.Length == 0 ? "" : $"/{Escape(folder)}";
        var lines = Encoding.UTF8.GetString(content).Split('\n').Select(line => line.TrimEnd('\r', ' '));
        var patterns = lines.Where(line => line.Length > 0 && line[0] != '#');
        var rules = patterns.Select(pattern => prefix.Length == 0 ? pattern : ScopePattern(prefix, pattern)).ToArray();
        if (rules.Length > 0)
        {
            repository.Ignore.AddTemporaryRules(rules);
            HasPatterns = true;
        }
    }

    public bool IsIgnored(string path, bool isFolder) => repository.Ignore.IsPathIgnored(isFolder ? $"{path}/" : path);

    /// <summary>
    /// Rewrites a pattern so that it applies only under the given folder. A pattern with a leading or inner slash is anchored to that
    /// folder. Any other pattern matches at any depth below the folder.
    /// </summary>
    private static string ScopePattern(string folder, string line)
    {
        var (negation, pattern) = line[0] == '!' ? ("!", line[1..]) : ("", line);
        var isAnchored = pattern.TrimEnd('/').Contains('/');
        return isAnchored ? $"{negation}{folder}/{pattern.TrimStart('/')}" : $"{negation}{folder}/**/{pattern}";
    }

    private static string Escape(string folder) =>
        string.Concat(folder.Select(letter => letter is '*' or '?' or '[' or ']' or '\\' or '!' or '#' ? $"\\{letter}" : $"{letter}"));
}
