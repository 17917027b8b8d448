namespace GitOpsOperator.Specs.Yaml;

/// <summary>
/// Escapes and shortens manifest text for single-line messages. Validation messages appear in terminals, commits and pull requests. Without
/// escaping, a manifest could use line breaks, escape sequences or bidirectional marks to forge operator output.
/// </summary>
public static class DisplayText
{
    public static string Quote(string text) => $"\"{EscapeAndShorten(text)}\"";

    /// <summary>
    /// Capitalizes a suggested fix so that it can start a sentence. A leading identifier, such as <c>spec.size</c>, keeps its case.
    /// </summary>
    public static string AsSentence(string advice)
    {
        var firstWord = advice.Split(' ', 2)[0];
        var isPlainWord = firstWord.Length > 0 && firstWord.All(char.IsAsciiLetterLower);
        return isPlainWord ? $"{char.ToUpperInvariant(advice[0])}{advice[1..]}" : advice;
    }

    public static string EscapeInvisible(string text) => EscapeAndShorten(text, maxLength: int.MaxValue);

    public static string EscapeAndShorten(string text, int maxLength = 60)
    {
        var output = new StringBuilder();
        foreach (var rune in text.EnumerateRunes())
        {
            if (output.Length >= maxLength)
            {
                return output.Append('…').ToString();
            }

            if (IsVisible(rune))
            {
                output.Append(rune);
            }
            else
            {
                output.Append(CultureInfo.InvariantCulture, $"\\u{{{rune.Value:X4}}}");
            }
        }

        return output.ToString();
    }

    public static bool IsVisible(Rune rune) =>
        Rune.GetUnicodeCategory(rune)
            is not (
                UnicodeCategory.Control
                or UnicodeCategory.Format
                or UnicodeCategory.LineSeparator
                or UnicodeCategory.ParagraphSeparator
                or UnicodeCategory.PrivateUse
                or UnicodeCategory.Surrogate
                or UnicodeCategory.OtherNotAssigned
            );
}
