namespace GitOpsOperator.Specs.Reading;

/// <summary>
/// Detects unbalanced parentheses and brackets in a regular expression. Such an expression is invalid in RE2 and other dialects. All other
/// syntax is validated by the program that uses the expression, such as Prometheus.
/// </summary>
public static class UnclosedGroup
{
    public static bool ExistsIn(string regex)
    {
        var openGroups = 0;
        var inClass = false;
        for (var i = 0; i < regex.Length; i++)
        {
            switch (regex[i])
            {
                case '\\' when IsFollowedBy(i, 'Q'):
                    return false;
                case '\\':
                    i++;
                    break;
                case '[' when !inClass:
                    // A closing bracket is a literal if it directly follows "[" or "[^".
                    inClass = true;
                    i += IsFollowedBy(i, '^') ? 1 : 0;
                    i += IsFollowedBy(i, ']') ? 1 : 0;
                    break;
                case '[' when IsFollowedBy(i, ':') && regex.IndexOf(":]", i + 2, StringComparison.Ordinal) is > 0 and var end:
                    i = end + 1;
                    break;
                case ']' when inClass:
                    inClass = false;
                    break;
                case '(' when !inClass:
                    openGroups++;
                    break;
                case ')' when !inClass && openGroups == 0:
                    return true;
                case ')' when !inClass:
                    openGroups--;
                    break;
            }
        }

        return openGroups > 0 || inClass;

        bool IsFollowedBy(int index, char next) => index + 1 < regex.Length && regex[index + 1] == next;
    }
}
