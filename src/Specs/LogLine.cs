using System.Text.RegularExpressions;

namespace GitOpsOperator.Specs;

/// <summary>
/// Text of others as a line of a log. Runners of CI carry out what looks like a command: GitHub's a line that begins with <c>::</c>,
/// Azure's and TeamCity's whatever follows <c>##vso[</c> and the like anywhere in a line.
/// </summary>
public static partial class LogLine
{
    /// <summary>The same to the eye: a zero-width space stands within what would begin a command.</summary>
    public static string Sanitize(string line) => Command().Replace(line, "$0\u200b");

    [GeneratedRegex(@"(?<=^\s*):(?=:)|#(?=#[A-Za-z]*\[)", RegexOptions.CultureInvariant)]
    private static partial Regex Command();
}
