using System.Text.RegularExpressions;

namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>Splits a PromQL expression into tokens. A range or subquery in square brackets is a single token.</summary>
internal sealed partial class ExpressionTokens(string expression)
{
    private readonly string[] _tokens = [.. Token().Matches(expression).Select(match => match.Value).Where(token => token[0] != '#')];
    private int _position;

    /// <summary>The next token, or an empty string at the end of the expression.</summary>
    public string Next => _position < _tokens.Length ? _tokens[_position] : "";

    /// <summary>The next token in lowercase, because PromQL keywords are case-insensitive.</summary>
    public string Keyword => Next.ToLowerInvariant();

    public static bool IsWord(string token) => token is [var first, ..] && (char.IsAsciiLetter(first) || first is '_' or ':');

    public static bool IsString(string token) => token is ['"' or '\'' or '`', _, ..];

    /// <summary>Returns the value of a string or a name. Returns null for a string with escape sequences.</summary>
    public static string? GetValue(string token)
    {
        if (!IsString(token))
        {
            return token;
        }

        return token[0] != '`' && token.Contains('\\', StringComparison.Ordinal) ? null : token[1..^1];
    }

    /// <exception cref="FormatException">The expression has ended.</exception>
    public string Take() => _position < _tokens.Length ? _tokens[_position++] : throw new FormatException("The expression is incomplete");

    /// <summary>Takes the next token if it is one of the given keywords or symbols.</summary>
    public bool TryTake(params ReadOnlySpan<string> keywords)
    {
        var isNext = keywords.Contains(Keyword);
        _position += isNext ? 1 : 0;
        return isNext;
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

    [GeneratedRegex(
        """#[^\r\n]*|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`|\[[^\[\]"'`#]*\]"""
            + @"|[a-zA-Z_:][a-zA-Z0-9_:]*|\.?[0-9][0-9a-zA-Z_.]*|[=!<>]=|[=!]~|[<>]/|\S",
        RegexOptions.NonBacktracking | RegexOptions.CultureInvariant
    )]
    private static partial Regex Token();
}
