namespace GitOpsOperator.Specs.Yaml;

/// <summary>
/// Detects no-break spaces (U+00A0), which often occur in text copied from web pages. They look like spaces, but YAML does not treat them
/// as whitespace.
/// </summary>
internal static class NoBreakSpace
{
    public const string Explanation =
        "found a no-break space (U+00A0), which YAML does not treat as whitespace. Replace it with a regular space";

    private const char Character = '\u00A0';

    /// <summary>The maximum number of lines between a no-break space and the parser error that it causes.</summary>
    private const int MaxLineDistance = 2;

    public static bool IsMisread(ReadOnlySpan<char> plain) => FindMisreadSpace(plain) >= 0;

    /// <summary>
    /// Finds the no-break space that probably caused a syntax error. Only the line of the error and the lines shortly before it are
    /// searched. Returns null if these lines have no such space.
    /// </summary>
    /// <param name="errorLineNumber">The line of the error. Lines and columns are counted from 1.</param>
    public static (int Line, int Column)? FindNearSyntaxError(string text, int errorLineNumber)
    {
        foreach (var (lineNumber, lineText) in YamlText.ListLinesInRange(text, errorLineNumber - MaxLineDistance, errorLineNumber))
        {
            var spaceIndex = FindMisreadSpace(lineText);
            if (spaceIndex >= 0)
            {
                return (lineNumber, spaceIndex + 1);
            }
        }

        return null;
    }

    private static int FindMisreadSpace(ReadOnlySpan<char> text)
    {
        var index = text.IndexOf(Character);
        if (index < 0)
        {
            return -1;
        }

        var isIndentation = text[..index].Trim(" -").IsEmpty;
        var isTrailing = text[index..].Trim().IsEmpty;
        var followsColon = text[..index] is [.., ':'];
        return isIndentation || isTrailing || followsColon ? index : -1;
    }
}
