using GitOpsOperator.Domains.Prometheus.Configuration.Rules;

namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>Splits a PromQL expression into tokens. A range or subquery in square brackets is a single token.</summary>
internal sealed partial class ExpressionTokens(string expression)
{
    private readonly string[] _tokens = [.. Split(expression)];
    private int _position;

    /// <summary>The next token, or an empty string at the end of the expression.</summary>
    public string Next => _position < _tokens.Length ? _tokens[_position] : "";

    /// <summary>The next token in lowercase, because PromQL keywords are case-insensitive.</summary>
    public string Keyword => Next.ToLowerInvariant();

    public int Position => _position;

    public string JoinFrom(int start) => string.Concat(_tokens[start.._position]);

    public ArraySegment<string> SliceFrom(int start) => new(_tokens, start, _position - start);

    public static bool IsComparison(string token) => token is "==" or "!=" or "<" or "<=" or ">" or ">=";

    /// <summary>Removes the differences in whitespace and comments.</summary>
    public static string Normalize(string expression) => string.Join(' ', Split(expression));

    public static bool IsWord(string token) => token is [var first, ..] && PromqlTokenizer.StartsWord(first);

    public static bool IsString(string token) => token is ['"' or '\'' or '`', _, ..];

    /// <summary>Returns the value of a string or a name. Returns null for a rare escape sequence, such as a numeric one.</summary>
    public static string? Unquote(string token) =>
        token switch
        {
            ['`', .. var rawText, _] => rawText,
            ['"' or '\'', .. var text, _] => RareEscapeRegex().IsMatch(text) ? null : Regex.Unescape(text),
            _ => token,
        };

    /// <exception cref="FormatException">The expression has ended.</exception>
    public string Take() => _position < _tokens.Length ? _tokens[_position++] : throw new FormatException("The expression is incomplete");

    public bool TryTake(params ReadOnlySpan<string> keywords)
    {
        if (!keywords.Contains(Keyword))
        {
            return false;
        }

        _position++;
        return true;
    }

    /// <exception cref="FormatException">The next token is a different one.</exception>
    public void Expect(string symbol)
    {
        if (!TryTake(symbol))
        {
            throw new FormatException($"Expected {symbol}");
        }
    }

    /// <summary>Reads a list in brackets. Its items are separated by commas, and a trailing comma is allowed.</summary>
    public List<T> TakeList<T>(string opening, string closing, Func<T> takeItem)
    {
        Expect(opening);
        var items = new List<T>();
        while (!TryTake(closing))
        {
            items.Add(takeItem());
            if (Next != closing)
            {
                Expect(",");
            }
        }

        return items;
    }

    public static IEnumerable<string> Split(string text)
    {
        const string UnclosedStringToken = "'";
        var start = 0;
        while (start < text.Length)
        {
            var match = RangeOrExponentRegex().Match(text, start);
            var (kind, end) = match.Success ? (PromqlToken.Symbol, start + match.Length) : PromqlTokenizer.ReadToken(text, start);
            if (match.Success)
            {
                yield return BlankRegex().Replace(match.Value, "");
            }
            else if (kind != PromqlToken.Blank)
            {
                // A lone quote is not an operand, so the analysis rejects an unclosed string.
                yield return kind == PromqlToken.UnclosedQuote ? UnclosedStringToken : text[start..end];
            }

            start = end;
        }
    }

    [GeneratedRegex("""\G\[(?>[^\[\]"'`#]+|#[^\r\n]*)*\]|\G[0-9.][0-9_.]*[eE][+-][0-9]+""")]
    private static partial Regex RangeOrExponentRegex();

    [GeneratedRegex("""\A(?>[^\\]|\\[\\"'nrt])*\\""")]
    private static partial Regex RareEscapeRegex();

    [GeneratedRegex(@"\s|#[^\r\n]*")]
    private static partial Regex BlankRegex();
}
