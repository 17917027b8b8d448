namespace GitOpsOperator.Domains.Prometheus.Configuration.Rules;

internal enum PromqlToken
{
    Blank,
    Quoted,
    UnclosedQuote,
    NumberOrDuration,
    Word,
    Symbol,
}

/// <summary>Accepts any text, because promtool reports the syntax errors. Whitespace and comments are blank tokens.</summary>
internal static partial class PromqlTokenizer
{
    public static (PromqlToken Kind, int End) ReadToken(string text, int start) =>
        text.AsSpan(start) switch
        {
            ['#', ..] => (PromqlToken.Blank, FindMatchEnd(CommentRegex(), text, start)),
            ['"' or '\'' or '`', ..] => ReadQuotedString(text, start),
            var rest when StartsWithNumber(rest) => (PromqlToken.NumberOrDuration, FindMatchEnd(NumberRegex(), text, start)),
            [var firstCharacter, ..] when StartsWord(firstCharacter) => (PromqlToken.Word, FindMatchEnd(WordRegex(), text, start)),
            [var firstCharacter, ..] when char.IsWhiteSpace(firstCharacter) => (PromqlToken.Blank, start + 1),
            var rest when StartsWithTwoCharacterOperator(rest) => (PromqlToken.Symbol, start + 2),
            _ => (PromqlToken.Symbol, Math.Min(start + 1, text.Length)),
        };

    private static bool StartsWithNumber(ReadOnlySpan<char> text) => text is [>= '0' and <= '9', ..] or ['.', >= '0' and <= '9', ..];

    private static bool StartsWithTwoCharacterOperator(ReadOnlySpan<char> text) =>
        text is ['=' or '!', '=' or '~', ..] or ['<' or '>', '=' or '/', ..];

    public static bool StartsWord(char character) => char.IsAsciiLetter(character) || character is '_' or ':';

    private static (PromqlToken Kind, int End) ReadQuotedString(string text, int start)
    {
        var quote = text[start];
        var supportsEscapes = quote != '`';
        var position = start + 1;
        while (position < text.Length && text[position] != quote)
        {
            var startsEscape = supportsEscapes && text[position] == '\\';
            position += startsEscape ? 2 : 1;
        }

        var isClosed = position < text.Length;
        return isClosed ? (PromqlToken.Quoted, position + 1) : (PromqlToken.UnclosedQuote, text.Length);
    }

    private static int FindMatchEnd(Regex tokenRegex, string text, int start) => start + tokenRegex.Match(text, start).Length;

    /// <summary>PromQL ends a comment at a carriage return as well as at a line feed.</summary>
    [GeneratedRegex(@"\G#[^\r\n]*")]
    private static partial Regex CommentRegex();

    [GeneratedRegex(@"\G[a-zA-Z0-9_:]+")]
    private static partial Regex WordRegex();

    [GeneratedRegex(@"\G[0-9a-zA-Z_.]+")]
    private static partial Regex NumberRegex();
}
