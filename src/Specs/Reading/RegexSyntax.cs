namespace GitOpsOperator.Specs.Reading;

/// <summary>
/// Detects unbalanced parentheses and brackets in a regular expression. Such an expression is invalid in RE2 and other dialects. All other
/// syntax is validated by the program that uses the expression, such as Prometheus.
/// </summary>
public static class RegexSyntax
{
    public static bool HasUnbalancedBrackets(string regex)
    {
        var openGroupCount = 0;
        var isInCharacterClass = false;
        for (var i = 0; i < regex.Length; i++)
        {
            switch (regex[i])
            {
                case '\\' when IsFollowedBy(regex, i, 'Q'):
                    return false;
                case '\\':
                    i++;
                    break;
                case '[' when isInCharacterClass:
                    i = SkipPosixClass(regex, i);
                    break;
                case '[':
                    isInCharacterClass = true;
                    i = SkipCharacterClassPrefix(regex, i);
                    break;
                case ']':
                    isInCharacterClass = false;
                    break;
                case '(' when !isInCharacterClass:
                    openGroupCount++;
                    break;
                case ')' when !isInCharacterClass && openGroupCount == 0:
                    return true;
                case ')' when !isInCharacterClass:
                    openGroupCount--;
                    break;
            }
        }

        return openGroupCount > 0 || isInCharacterClass;
    }

    /// <summary>A closing bracket is a literal if it directly follows "[" or "[^".</summary>
    private static int SkipCharacterClassPrefix(string regex, int bracketIndex)
    {
        var prefixEnd = IsFollowedBy(regex, bracketIndex, '^') ? bracketIndex + 1 : bracketIndex;
        return IsFollowedBy(regex, prefixEnd, ']') ? prefixEnd + 1 : prefixEnd;
    }

    /// <summary>Returns the last index of a class such as <c>[:alpha:]</c>, or the given index if no such class starts there.</summary>
    private static int SkipPosixClass(string regex, int bracketIndex)
    {
        if (!IsFollowedBy(regex, bracketIndex, ':'))
        {
            return bracketIndex;
        }

        var terminatorIndex = regex.IndexOf(":]", bracketIndex + 2, StringComparison.Ordinal);
        return terminatorIndex < 0 ? bracketIndex : terminatorIndex + 1;
    }

    private static bool IsFollowedBy(string regex, int index, char character) => index + 1 < regex.Length && regex[index + 1] == character;
}
