namespace GitOpsOperator.Specs.Reading;

/// <summary>
/// Whether parentheses or brackets of a regular expression do not match: what RE2 and every other syntax agree on. The rest is for the
/// program to say that takes it.
/// </summary>
public static class UnclosedGroup
{
    public static bool In(string regex)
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
                    // A bracket that comes first, or first after ^, stands for itself.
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
