namespace GitOpsOperator.Specs.Reading;

/// <summary>
/// Detects unbalanced parentheses and brackets in a regular expression. Such an expression is invalid in RE2 and other dialects. All other
/// syntax is validated by the program that uses the expression, such as Prometheus.
/// </summary>
public static class UnclosedGroup
{
    public static bool ExistsIn(string regex)
    {
        var groups = 0;
        var inClass = false;
        for (var i = 0; i < regex.Length; i++)
        {
            switch (regex[i])
            {
                case '\\' when i + 1 < regex.Length && regex[i + 1] == 'Q':
                    return false;
                case '\\':
                    i++;
                    break;
                case '[' when !inClass:
                    // A closing bracket is a literal if it directly follows "[" or "[^".
                    inClass = true;
                    i += i + 1 < regex.Length && regex[i + 1] == '^' ? 1 : 0;
                    i += i + 1 < regex.Length && regex[i + 1] == ']' ? 1 : 0;
                    break;
                case '['
                    when i + 1 < regex.Length
                        && regex[i + 1] == ':'
                        && regex.IndexOf(":]", i + 2, StringComparison.Ordinal) is > 0 and var end:
                    i = end + 1;
                    break;
                case ']' when inClass:
                    inClass = false;
                    break;
                case '(' when !inClass:
                    groups++;
                    break;
                case ')' when !inClass && --groups < 0:
                    return true;
            }
        }

        return groups > 0 || inClass;
    }
}
