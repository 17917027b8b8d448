namespace GitOpsOperator.Specs.Yaml;

/// <summary>U+00A0, which comes with text copied from a web page. It looks like a space, and YAML reads it as a letter.</summary>
internal static class NoBreakSpace
{
    public const string Explanation = "a no-break space (U+00A0) looks like a space and is read as a letter; replace it with a space";

    private const char Character = '\u00A0';

    /// <summary>How many lines later the parser may notice the error.</summary>
    private const int Near = 2;

    /// <summary>Returns whether a text without quotes has one where YAML would have needed or dropped a space.</summary>
    public static bool IsMisread(ReadOnlySpan<char> plain) => FindMisread(plain) >= 0;

    /// <summary>Finds the one that most likely broke a document at a line. Null if there is none in it or shortly before it.</summary>
    /// <param name="line">Counted from 1, as the result is.</param>
    public static (int Line, int Column)? FindBefore(string text, int line)
    {
        var number = 0;
        foreach (var content in text.EnumerateLines())
        {
            if (++number > line)
            {
                break;
            }

            if (number >= line - Near && FindMisread(content) is >= 0 and var at)
            {
                return (number, at + 1);
            }
        }

        return null;
    }

    private static int FindMisread(ReadOnlySpan<char> text)
    {
        var at = text.IndexOf(Character);
        if (at < 0)
        {
            return -1;
        }

        var isAtEdge = text[..at].Trim(" -").IsEmpty || text[at..].Trim().IsEmpty;
        return isAtEdge || text[at - 1] == ':' ? at : -1;
    }
}
