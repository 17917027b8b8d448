namespace GitOpsOperator.Specs.Text;

/// <summary>
/// Makes untrusted text safe for CI logs, where runners execute commands that appear in the output. GitHub Actions executes lines that
/// start with <c>::</c>. Azure Pipelines and TeamCity recognize markers such as <c>##vso[</c> anywhere in a line.
/// </summary>
public static partial class LogLine
{
    /// <summary>Inserts a zero-width space into each command marker, which disables the marker without changing its appearance.</summary>
    public static string Sanitize(string line) => CommandRegex().Replace(line, "$0\u200b");

    [GeneratedRegex(@"(?<=^\s*):(?=:)|#(?=#[A-Za-z]*\[)", RegexOptions.CultureInvariant)]
    private static partial Regex CommandRegex();
}
