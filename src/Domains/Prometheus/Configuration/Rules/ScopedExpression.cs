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
    private readonly StringBuilder _output = new();
    private int _position;

    private ScopedExpression(string text, string label, string value)
    {
        _text = text;
        _label = label;
        _matcher = $"{(NameRegex().IsMatch(label) ? label : Quote(label))}={Quote(value)}";
    }

    public static string Rewrite(string expression, string label, string value) =>
        new ScopedExpression(expression, label, value).RewriteSelectors();

    private string RewriteSelectors()
    {
        // The preceding token determines whether a word is a metric name or an operator.
        var isAfterOperand = false;
        while (_position < _text.Length)
        {
            var letter = _text[_position];
            var (kind, end) = PromqlTokenizer.Read(_text, _position);
            if (kind == PromqlToken.Blank)
            {
                CopyUpTo(end);
            }
            else if (kind == PromqlToken.Word)
            {
                var word = _text[_position..end];
                isAfterOperand = isAfterOperand ? CopyKeyword(word) : RewriteOperand(word);
            }
            else if (letter == '{')
            {
                RewriteMatchers();
                isAfterOperand = true;
            }
            else if (letter == '[')
            {
                CopyUpTo(FindBracketEnd(_position, ']'));
            }
            else
            {
                CopyUpTo(end);
                isAfterOperand = kind != PromqlToken.Symbol || letter == ')';
            }
        }

        return _output.ToString();
    }

    private bool CopyKeyword(string word)
    {
        CopyUpTo(_position + word.Length);
        CopyModifierArguments(word);
        return !Operators.Contains(word);
    }

    /// <returns>True if the word is a complete operand. False if it is a function or modifier that precedes an operand.</returns>
    private bool RewriteOperand(string word)
    {
        var end = _position + word.Length;
        var next = FindBlankEnd(end);
        var isCalled = next < _text.Length && _text[next] == '(';
        var nextWord = _text[next..FindTokenEnd(next)].ToLowerInvariant();
        CopyUpTo(end);
        if (isCalled || BareModifiers.Contains(word) || nextWord is "by" or "without")
        {
            CopyModifierArguments(word);
            return false;
        }

        if (word.Equals("inf", StringComparison.OrdinalIgnoreCase) || word.Equals("nan", StringComparison.OrdinalIgnoreCase))
        {
            return true;
        }

        if (next < _text.Length && _text[next] == '{')
        {
            CopyUpTo(next);
            RewriteMatchers();
        }
        else
        {
            _output.Append('{').Append(_matcher).Append('}');
        }

        return true;
    }

    private void CopyModifierArguments(string word)
    {
        var next = FindBlankEnd(_position);
        if (Modifiers.Contains(word) && next < _text.Length && _text[next] == '(')
        {
            CopyUpTo(FindBracketEnd(next, ')'));
        }
    }

    /// <summary>
    /// Rewrites the matchers in braces. Comments are removed, because a matcher appended after a comment would become part of the comment.
    /// </summary>
    private void RewriteMatchers()
    {
        var matchers = new List<string>();
        var matcher = new StringBuilder();
        var position = _position + 1;
        while (position < _text.Length && _text[position] != '}')
        {
            var end = FindTokenEnd(position);
            if (_text[position] == ',')
            {
                matchers.Add(matcher.ToString());
                matcher.Clear();
            }
            else if (_text[position] != '#')
            {
                matcher.Append(_text, position, end - position);
            }

            position = end;
        }

        if (position == _text.Length)
        {
            // Copy an unclosed brace unchanged, so that Prometheus reports the original syntax error.
            CopyUpTo(position);
            return;
        }

        matchers.Add(matcher.ToString());
        var otherMatchers = matchers.Select(text => text.Trim()).Where(text => text.Length > 0 && !MatchesLabel(text));
        _output.Append('{').AppendJoin(',', otherMatchers.Append(_matcher)).Append('}');
        _position = position + 1;
    }

    private bool MatchesLabel(string matcher) => LabelRegex().Match(matcher).Groups["name"].Value.Trim('"', '\'', '`') == _label;

    private void CopyUpTo(int end)
    {
        _output.Append(_text, _position, end - _position);
        _position = end;
    }

    private int FindBlankEnd(int start)
    {
        while (start < _text.Length && PromqlTokenizer.Read(_text, start).Kind == PromqlToken.Blank)
        {
            start = FindTokenEnd(start);
        }

        return start;
    }

    private int FindTokenEnd(int start) => PromqlTokenizer.Read(_text, start).End;

    private int FindBracketEnd(int start, char closing)
    {
        var end = start + 1;
        while (end < _text.Length && _text[end] != closing)
        {
            end = FindTokenEnd(end);
        }

        return Math.Min(end + 1, _text.Length);
    }

    private static string Quote(string text) =>
        $"\"{text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";

    [GeneratedRegex(@"\A[a-zA-Z_][a-zA-Z0-9_]*\z", RegexOptions.CultureInvariant)]
    private static partial Regex NameRegex();

    /// <summary>
    /// Matches the label name in a PromQL label matcher. A quoted string matches only if it is followed by a matching operator such as
    /// <c>=</c>. Without an operator, the string is a metric name.
    /// </summary>
    [GeneratedRegex(
        """\A(?<name>[a-zA-Z_][a-zA-Z0-9_]*|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`)\s*(?:=|!)""",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex LabelRegex();
}
