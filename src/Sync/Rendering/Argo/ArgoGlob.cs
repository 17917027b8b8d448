using System.Text;
using System.Text.RegularExpressions;

namespace GitOpsOperator.Sync.Rendering.Argo;

/// <summary>
/// Matches the patterns of <c>directory.include</c> and <c>directory.exclude</c>. In Argo CD, <c>*</c> also matches slashes.
/// </summary>
internal static class ArgoGlob
{
    /// <summary>Compiles a pattern. As in Argo CD, an invalid pattern matches no path.</summary>
    public static Func<string, bool> Compile(string pattern)
    {
        try
        {
            return new Regex($"\\A(?:{ToRegex(pattern)})\\z", RegexOptions.CultureInvariant | RegexOptions.NonBacktracking).IsMatch;
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            return _ => false;
        }
    }

    private static string ToRegex(string pattern)
    {
        var expression = new StringBuilder();
        var braceDepth = 0;
        var isInClass = false;
        for (var index = 0; index < pattern.Length; index++)
        {
            var letter = pattern[index];
            var part = letter switch
            {
                '\\' when index + 1 < pattern.Length => Regex.Escape($"{pattern[++index]}"),
                '!' when isInClass && pattern[index - 1] == '[' => "^",
                '-' or ']' when isInClass => $"{letter}",
                _ when isInClass => Regex.Escape($"{letter}"),
                '[' => "[",
                '*' => ".*",
                '?' => ".",
                '{' => "(?:",
                ',' when braceDepth > 0 => "|",
                '}' when braceDepth > 0 => ")",
                _ => Regex.Escape($"{letter}"),
            };
            expression.Append(part);
            switch (part)
            {
                case "[":
                    isInClass = true;
                    break;
                case "]":
                    isInClass = false;
                    break;
                case "(?:":
                    braceDepth++;
                    break;
                case ")":
                    braceDepth--;
                    break;
            }
        }

        return expression.ToString();
    }
}
