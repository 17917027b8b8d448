using System.Text;
using System.Text.RegularExpressions;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>
/// Rewrites a PromQL expression so that it reads only series with a given label value. The rewrite adds a matcher for the label to each
/// selector and removes any existing matcher for that label. prometheus-operator enforces namespaces in the same way.
/// </summary>
internal sealed partial class ScopedExpression
{
    /// <summary>The keywords whose parentheses contain label names or a number, but never selectors.</summary>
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

    /// <summary>The modifiers that can appear without parentheses and are never metric names.</summary>
    private static readonly HashSet<string> BareModifiers = new(StringComparer.OrdinalIgnoreCase) { "bool", "group_left", "group_right" };

    /// <summary>The keywords that appear between two operands.</summary>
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
        // The preceding token determines whether a word is a metric name or an operator.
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

    /// <returns>True if the word is a complete operand. False if it is a function or modifier that precedes an operand.</returns>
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

    /// <summary>Copies the parenthesized arguments of a modifier unchanged.</summary>
    private void CopyModified(string word)
    {
        var next = EndOfBlank(_at);
        if (Modifiers.Contains(word) && next < _text.Length && _text[next] == '(')
        {
            Copy(EndOf(next, ')'));
        }
    }

    /// <summary>
    /// Rewrites the matchers in braces. Comments are removed, because a matcher appended after a comment would become part of the comment.
    /// </summary>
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
            // Copy an unclosed brace unchanged, so that Prometheus reports the original syntax error.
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

    /// <summary>Returns the position after any whitespace and comments.</summary>
    private int EndOfBlank(int start)
    {
        while (start < _text.Length && (char.IsWhiteSpace(_text[start]) || _text[start] == '#'))
        {
            start = EndOfToken(start);
        }

        return start;
    }

    /// <summary>Returns the position after a string literal or comment. For any other character, returns the next position.</summary>
    private int EndOfToken(int start) =>
        _text[start] switch
        {
            '"' or '\'' or '`' => EndOfText(start),
            '#' => EndOfComment(start),
            _ => start + 1,
        };

    /// <summary>Returns the end of a comment. PromQL ends a comment at a carriage return as well as at a line feed.</summary>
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

    /// <summary>Matches a number or a duration.</summary>
    [GeneratedRegex(@"\G\.?[0-9][0-9a-zA-Z_.]*", RegexOptions.CultureInvariant)]
    private static partial Regex Number();

    /// <summary>
    /// Matches the label name in a PromQL label matcher. A quoted string matches only if it is followed by a matching operator such as
    /// <c>=</c>. Without an operator, the string is a metric name.
    /// </summary>
    [GeneratedRegex(
        """\A(?<name>[a-zA-Z_][a-zA-Z0-9_]*|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`)\s*(?:=|!)""",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex Label();
}
