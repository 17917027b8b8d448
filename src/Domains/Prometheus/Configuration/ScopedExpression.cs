using System.Text;
using System.Text.RegularExpressions;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>
/// An expression of PromQL that reads only series with a certain label: each selector in it gets a matcher, which takes the place of the
/// author's own for that label. prometheus-operator enforces namespaces so.
/// </summary>
internal sealed partial class ScopedExpression
{
    /// <summary>Words before parentheses that have labels or a number in them, and no selectors.</summary>
    private static readonly HashSet<string> Modifiers = new(StringComparer.OrdinalIgnoreCase)
    {
        "by",
        "without",
        "on",
        "ignoring",
        "group_left",
        "group_right",
        "fill",
        "fill_left",
        "fill_right",
    };

    /// <summary>Modifiers that may come without parentheses, and are never the name of a series.</summary>
    private static readonly HashSet<string> BareModifiers = new(StringComparer.OrdinalIgnoreCase) { "bool", "group_left", "group_right" };

    /// <summary>Words between two operands.</summary>
    private static readonly HashSet<string> Operators = new(StringComparer.OrdinalIgnoreCase) { "and", "or", "unless", "atan2", "offset" };

    private readonly string _text;
    private readonly string _label;
    private readonly string _matcher;
    private readonly StringBuilder _scoped = new();
    private int _at;

    private ScopedExpression(string text, string label, string value)
    {
        _text = text;
        _label = label;
        _matcher = $"{(Name().IsMatch(label) ? label : Quoted(label))}={Quoted(value)}";
    }

    public static string Rewrite(string expression, string label, string value) => new ScopedExpression(expression, label, value).Scope();

    private string Scope()
    {
        // Whether a word names a series or joins two operands follows from what stands before it.
        var isAfterOperand = false;
        while (_at < _text.Length)
        {
            var letter = _text[_at];
            if (char.IsWhiteSpace(letter) || letter == '#')
            {
                Copy(EndOfBlank(_at));
            }
            else if (letter is '"' or '\'' or '`')
            {
                Copy(EndOfText(_at));
                isAfterOperand = true;
            }
            else if (Number().Match(_text, _at) is { Success: true } number)
            {
                Copy(number.Index + number.Length);
                isAfterOperand = true;
            }
            else if (Word().Match(_text, _at) is { Success: true } word)
            {
                isAfterOperand = isAfterOperand ? AfterOperand(word.Value) : Operand(word.Value);
            }
            else if (letter == '{')
            {
                Braces();
                isAfterOperand = true;
            }
            else if (letter == '[')
            {
                Copy(EndOf(_at, ']'));
            }
            else
            {
                Copy(_at + 1);
                isAfterOperand = letter == ')';
            }
        }

        return _scoped.ToString();
    }

    private bool AfterOperand(string word)
    {
        Copy(_at + word.Length);
        CopyModified(word);
        return !Operators.Contains(word);
    }

    /// <returns>Whether it is an operand, and not what stands before one.</returns>
    private bool Operand(string word)
    {
        var end = _at + word.Length;
        var next = EndOfBlank(end);
        var isCalled = next < _text.Length && _text[next] == '(';
        var following = Word().Match(_text, next).Value.ToLowerInvariant();
        Copy(end);
        if (isCalled || BareModifiers.Contains(word) || following is "by" or "without")
        {
            CopyModified(word);
            return false;
        }

        if (word.Equals("inf", StringComparison.OrdinalIgnoreCase) || word.Equals("nan", StringComparison.OrdinalIgnoreCase))
        {
            return true;
        }

        if (next < _text.Length && _text[next] == '{')
        {
            Copy(next);
            Braces();
        }
        else
        {
            _scoped.Append('{').Append(_matcher).Append('}');
        }

        return true;
    }

    /// <summary>Copies the parentheses of a modifier.</summary>
    private void CopyModified(string word)
    {
        var next = EndOfBlank(_at);
        if (Modifiers.Contains(word) && next < _text.Length && _text[next] == '(')
        {
            Copy(EndOf(next, ')'));
        }
    }

    /// <summary>Writes the matchers without comments: what follows one on the same line would belong to it.</summary>
    private void Braces()
    {
        var matchers = new List<string>();
        var matcher = new StringBuilder();
        var at = _at + 1;
        while (at < _text.Length && _text[at] != '}')
        {
            var end = EndOfToken(at);
            if (_text[at] == ',')
            {
                matchers.Add(matcher.ToString());
                matcher.Clear();
            }
            else if (_text[at] != '#')
            {
                matcher.Append(_text, at, end - at);
            }

            at = end;
        }

        if (at == _text.Length)
        {
            // Prometheus refuses braces that nobody closes, and is to see them as they are.
            Copy(at);
            return;
        }

        matchers.Add(matcher.ToString());
        var others = matchers.Select(one => one.Trim()).Where(one => one.Length > 0 && !IsOfLabel(one));
        _scoped.Append('{').AppendJoin(',', others.Append(_matcher)).Append('}');
        _at = at + 1;
    }

    private bool IsOfLabel(string matcher) => Label().Match(matcher).Groups["name"].Value.Trim('"', '\'', '`') == _label;

    private void Copy(int end)
    {
        _scoped.Append(_text, _at, end - _at);
        _at = end;
    }

    /// <summary>Returns where spaces and comments end.</summary>
    private int EndOfBlank(int start)
    {
        while (start < _text.Length && (char.IsWhiteSpace(_text[start]) || _text[start] == '#'))
        {
            start = EndOfToken(start);
        }

        return start;
    }

    /// <summary>Returns the end of a text or a comment, in which no letter has a meaning; of anything else, the next letter.</summary>
    private int EndOfToken(int start) =>
        _text[start] switch
        {
            '"' or '\'' or '`' => EndOfText(start),
            '#' => EndOfComment(start),
            _ => start + 1,
        };

    /// <summary>A carriage return ends a comment, too.</summary>
    private int EndOfComment(int start) =>
        _text.AsSpan(start).IndexOfAny('\r', '\n') is >= 0 and var length ? start + length : _text.Length;

    private int EndOfText(int start)
    {
        var end = start + 1;
        while (end < _text.Length && _text[end] != _text[start])
        {
            end += _text[end] == '\\' && _text[start] != '`' ? 2 : 1;
        }

        return Math.Min(end + 1, _text.Length);
    }

    private int EndOf(int start, char closing)
    {
        var end = start + 1;
        while (end < _text.Length && _text[end] != closing)
        {
            end = EndOfToken(end);
        }

        return Math.Min(end + 1, _text.Length);
    }

    private static string Quoted(string text) =>
        $"\"{text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";

    [GeneratedRegex(@"\A[a-zA-Z_][a-zA-Z0-9_]*\z", RegexOptions.CultureInvariant)]
    private static partial Regex Name();

    [GeneratedRegex(@"\G[a-zA-Z_:][a-zA-Z0-9_:]*", RegexOptions.CultureInvariant)]
    private static partial Regex Word();

    /// <summary>Durations, too.</summary>
    [GeneratedRegex(@"\G\.?[0-9][0-9a-zA-Z_.]*", RegexOptions.CultureInvariant)]
    private static partial Regex Number();

    /// <summary>A text without an operator behind it is the name of the series.</summary>
    [GeneratedRegex(
        """\A(?<name>[a-zA-Z_][a-zA-Z0-9_]*|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`)\s*(?:=|!)""",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex Label();
}
