using System.Text;

namespace GitOpsOperator.Domains.Prometheus.Configuration.Rules;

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

    private readonly string _expression;
    private readonly string _enforcedLabel;
    private readonly string _enforcedMatcher;
    private readonly StringBuilder _output = new();
    private int _position;

    private ScopedExpression(string text, string label, string value)
    {
        _expression = text;
        _enforcedLabel = label;
        var labelInPromql = NameRegex().IsMatch(label) ? label : Quote(label);
        _enforcedMatcher = $"{labelInPromql}={Quote(value)}";
    }

    public static string Rewrite(string expression, string label, string value) =>
        new ScopedExpression(expression, label, value).RewriteSelectors();

    private string RewriteSelectors()
    {
        // The preceding token determines whether a word is a metric name or an operator.
        var isAfterOperand = false;
        while (_position < _expression.Length)
        {
            var firstCharacter = _expression[_position];
            var (tokenKind, tokenEnd) = PromqlTokenizer.ReadToken(_expression, _position);
            if (tokenKind == PromqlToken.Blank)
            {
                CopyUpTo(tokenEnd);
            }
            else if (tokenKind == PromqlToken.Word)
            {
                RewriteWord(tokenEnd, ref isAfterOperand);
            }
            else if (firstCharacter == '{')
            {
                RewriteMatchers();
                isAfterOperand = true;
            }
            else if (firstCharacter == '[')
            {
                CopyUpTo(FindBracketEnd(_position, ']'));
            }
            else
            {
                CopyUpTo(tokenEnd);
                isAfterOperand = tokenKind != PromqlToken.Symbol || firstCharacter == ')';
            }
        }

        return _output.ToString();
    }

    private void RewriteWord(int wordEnd, ref bool isAfterOperand)
    {
        var word = _expression[_position..wordEnd];
        CopyUpTo(wordEnd);
        if (isAfterOperand)
        {
            CopyModifierArguments(word);
            isAfterOperand = !Operators.Contains(word);
        }
        else if (IsFunctionOrModifier(word))
        {
            CopyModifierArguments(word);
        }
        else
        {
            AddMatcherIfMetricName(word);
            isAfterOperand = true;
        }
    }

    /// <param name="word">The word that ends at the current position.</param>
    private bool IsFunctionOrModifier(string word)
    {
        var nextTokenStart = FindNextTokenStart(_position);
        var nextToken = _expression[nextTokenStart..FindTokenEnd(nextTokenStart)].ToLowerInvariant();
        var isFunctionCall = HasCharacterAt(nextTokenStart, '(');
        var isAggregation = nextToken is "by" or "without";
        return isFunctionCall || isAggregation || BareModifiers.Contains(word);
    }

    /// <param name="operand">The word that ends at the current position.</param>
    private void AddMatcherIfMetricName(string operand)
    {
        var isNumber =
            operand.Equals("inf", StringComparison.OrdinalIgnoreCase) || operand.Equals("nan", StringComparison.OrdinalIgnoreCase);
        if (isNumber)
        {
            return;
        }

        var nextTokenStart = FindNextTokenStart(_position);
        if (HasCharacterAt(nextTokenStart, '{'))
        {
            CopyUpTo(nextTokenStart);
            RewriteMatchers();
        }
        else
        {
            _output.Append('{').Append(_enforcedMatcher).Append('}');
        }
    }

    private void CopyModifierArguments(string word)
    {
        var nextTokenStart = FindNextTokenStart(_position);
        if (Modifiers.Contains(word) && HasCharacterAt(nextTokenStart, '('))
        {
            CopyUpTo(FindBracketEnd(nextTokenStart, ')'));
        }
    }

    private bool HasCharacterAt(int position, char character) => position < _expression.Length && _expression[position] == character;

    /// <summary>
    /// Rewrites the matchers in braces. Comments are removed, because a matcher appended after a comment would become part of the comment.
    /// </summary>
    private void RewriteMatchers()
    {
        var matchers = new List<string>();
        var currentMatcher = new StringBuilder();
        var position = _position + 1;
        while (position < _expression.Length && _expression[position] != '}')
        {
            var tokenEnd = FindTokenEnd(position);
            var isComment = _expression[position] == '#';
            if (_expression[position] == ',')
            {
                matchers.Add(currentMatcher.ToString());
                currentMatcher.Clear();
            }
            else if (!isComment)
            {
                currentMatcher.Append(_expression, position, tokenEnd - position);
            }

            position = tokenEnd;
        }

        var lacksClosingBrace = position == _expression.Length;
        if (lacksClosingBrace)
        {
            // Copy an unclosed brace unchanged, so that Prometheus reports the original syntax error.
            CopyUpTo(position);
            return;
        }

        matchers.Add(currentMatcher.ToString());
        var otherMatchers = matchers
            .Select(matcher => matcher.Trim())
            .Where(matcher => matcher.Length > 0 && !IsMatcherForEnforcedLabel(matcher));
        _output.Append('{').AppendJoin(',', otherMatchers.Append(_enforcedMatcher)).Append('}');
        _position = position + 1;
    }

    private bool IsMatcherForEnforcedLabel(string matcher) =>
        LabelRegex().Match(matcher).Groups["name"].Value.Trim('"', '\'', '`') == _enforcedLabel;

    private void CopyUpTo(int end)
    {
        _output.Append(_expression, _position, end - _position);
        _position = end;
    }

    private int FindNextTokenStart(int start)
    {
        while (start < _expression.Length && PromqlTokenizer.ReadToken(_expression, start).Kind == PromqlToken.Blank)
        {
            start = FindTokenEnd(start);
        }

        return start;
    }

    private int FindTokenEnd(int start) => PromqlTokenizer.ReadToken(_expression, start).End;

    private int FindBracketEnd(int start, char closingBracket)
    {
        var end = start + 1;
        while (end < _expression.Length && _expression[end] != closingBracket)
        {
            end = FindTokenEnd(end);
        }

        return Math.Min(end + 1, _expression.Length);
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
