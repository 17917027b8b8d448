using System.Text.RegularExpressions;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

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
    public static (PromqlToken Kind, int End) Read(string text, int start) =>
        text.AsSpan(start) switch
        {
            ['#', ..] => (PromqlToken.Blank, FindEnd(CommentRegex(), text, start)),
            ['"' or '\'' or '`', ..] => ReadQuoted(text, start),
            [>= '0' and <= '9', ..] or ['.', >= '0' and <= '9', ..] => (PromqlToken.NumberOrDuration, FindEnd(NumberRegex(), text, start)),
            [var first, ..] when StartsWord(first) => (PromqlToken.Word, FindEnd(WordRegex(), text, start)),
            [var first, ..] when char.IsWhiteSpace(first) => (PromqlToken.Blank, start + 1),
            ['=' or '!', '=' or '~', ..] or ['<' or '>', '=' or '/', ..] => (PromqlToken.Symbol, start + 2),
            _ => (PromqlToken.Symbol, Math.Min(start + 1, text.Length)),
        };

    public static bool StartsWord(char letter) => char.IsAsciiLetter(letter) || letter is '_' or ':';

    private static (PromqlToken Kind, int End) ReadQuoted(string text, int start)
    {
        var end = start + 1;
        while (end < text.Length && text[end] != text[start])
        {
            var startsEscape = text[end] == '\\' && text[start] != '`';
            end += startsEscape ? 2 : 1;
        }

        return end < text.Length ? (PromqlToken.Quoted, end + 1) : (PromqlToken.UnclosedQuote, text.Length);
    }

    private static int FindEnd(Regex token, string text, int start) => start + token.Match(text, start).Length;

    /// <summary>PromQL ends a comment at a carriage return as well as at a line feed.</summary>
    [GeneratedRegex(@"\G#[^\r\n]*")]
    private static partial Regex CommentRegex();

    [GeneratedRegex(@"\G[a-zA-Z0-9_:]+")]
    private static partial Regex WordRegex();

    [GeneratedRegex(@"\G[0-9a-zA-Z_.]+")]
    private static partial Regex NumberRegex();
}
