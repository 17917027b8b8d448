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
        var isInCharacterClass = false;
        for (var index = 0; index < pattern.Length; index++)
        {
            var character = pattern[index];
            var regexToken = character switch
            {
                '\\' when index + 1 < pattern.Length => Regex.Escape($"{pattern[++index]}"),
                '!' when isInCharacterClass && pattern[index - 1] == '[' => "^",
                '-' or ']' when isInCharacterClass => $"{character}",
                _ when isInCharacterClass => Regex.Escape($"{character}"),
                '[' => "[",
                '*' => ".*",
                '?' => ".",
                '{' => "(?:",
                ',' when braceDepth > 0 => "|",
                '}' when braceDepth > 0 => ")",
                _ => Regex.Escape($"{character}"),
            };
            expression.Append(regexToken);
            switch (regexToken)
            {
                case "[":
                    isInCharacterClass = true;
                    break;
                case "]":
                    isInCharacterClass = false;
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
