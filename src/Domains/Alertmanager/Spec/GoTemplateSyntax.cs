namespace GitOpsOperator.Domains.Alertmanager.Spec;

/// <summary>
/// Finds syntax errors in a Go template (https://pkg.go.dev/text/template). Alertmanager parses the templates of a receiver only when it
/// sends a notification, so neither <c>amtool check-config</c> nor a reload detects them. The check reports only errors that Go also
/// reports. It does not check function names, because they depend on the Alertmanager version.
/// </summary>
internal sealed partial class GoTemplateSyntax
{
    /// <summary>The characters that Go rejects in an action, unless they are in a string.</summary>
    private const string InvalidCharacters = "{}[];!@#%^&*<>?/\\~\u201C\u201D\u2018\u2019";

    private readonly Stack<(string Keyword, int Start, bool HasElse)> _openBlocks = [];
    private readonly HashSet<string> _declaredVariables = ["$"];
    private readonly string _text;

    /// <summary>The offset of the action that is being read.</summary>
    private int _actionStart;
    private int _position;

    private GoTemplateSyntax(string text) => _text = text;

    /// <summary>Returns the first error with its fix and its zero-based line, or null if no error was found.</summary>
    public static (int Line, string Message)? FindError(string template)
    {
        var syntax = new GoTemplateSyntax(template);
        var message = syntax.ScanTemplateForError();
        if (message is null)
        {
            return null;
        }

        var lineIndex = template.AsSpan(0, syntax._actionStart).Count('\n');
        return (lineIndex, message);
    }

    private string? ScanTemplateForError()
    {
        var actionStart = _text.IndexOf("{{", _position, StringComparison.Ordinal);
        while (actionStart >= 0)
        {
            _actionStart = actionStart;
            _position = _actionStart + "{{".Length;
            Consume(LeftTrimRegex());
            var error = _text.AsSpan(_position).StartsWith("/*") ? ScanCommentForError() : ScanActionForError();
            if (error is not null)
            {
                return error;
            }

            actionStart = _text.IndexOf("{{", _position, StringComparison.Ordinal);
        }

        if (!_openBlocks.TryPop(out var openBlock))
        {
            return null;
        }

        _actionStart = openBlock.Start;
        return $"{{{{ {openBlock.Keyword} }}}} is never closed. Add {{{{ end }}}}";
    }

    private string? ScanCommentForError()
    {
        var commentEnd = _text.IndexOf("*/", _position + "/*".Length, StringComparison.Ordinal);
        _position = commentEnd + "*/".Length;
        var isClosed = commentEnd >= 0 && Consume(RightDelimiterRegex()) is not null;
        return isClosed ? null : "the comment is not closed. End it with */}}";
    }

    private string? ScanActionForError()
    {
        var tokens = new List<string>();
        while (Consume(RightDelimiterRegex()) is null)
        {
            var token = Consume(TokenRegex());
            if (token is null)
            {
                return "the action is not closed. Add }}";
            }

            if (FindTokenError(token) is { } tokenError)
            {
                return tokenError;
            }

            if (!string.IsNullOrWhiteSpace(token))
            {
                tokens.Add(token);
            }
        }

        return FindParenthesisError(tokens) ?? ScanVariablesForError(tokens) ?? ScanBlockKeywordForError(tokens);
    }

    private static string? FindTokenError(string token) =>
        token switch
        {
            "\"" or "'" or "`" => $"a string is not closed. Add the closing {token}",
            "{" or "}" => $"unexpected {token} in an action. Start each action with {{{{ and end it with }}}}",
            [var character] when InvalidCharacters.Contains(character, StringComparison.Ordinal) =>
                $"unexpected {token} in an action. Remove the character, or put it in a string with straight double quotes",
            _ => null,
        };

    private static string? FindParenthesisError(List<string> tokens)
    {
        var depth = 0;
        foreach (var token in tokens.Where(token => token is "(" or ")"))
        {
            depth += token == "(" ? 1 : -1;
            if (depth < 0)
            {
                return "unexpected ). Remove it, or add the opening parenthesis";
            }
        }

        return depth == 0 ? null : "a parenthesis is not closed. Add )";
    }

    /// <summary>Scopes are not tracked, so a variable counts as defined after its first declaration.</summary>
    private string? ScanVariablesForError(List<string> tokens)
    {
        foreach (var (index, token) in tokens.Index())
        {
            var isVariable = token is ['$', not '{', ..];
            var isBeingAssigned = tokens.ElementAtOrDefault(index + 1) is ":=" or "=" or ",";
            if (isVariable && isBeingAssigned)
            {
                _declaredVariables.Add(token);
            }
            else if (isVariable && !_declaredVariables.Contains(token))
            {
                return token is "$labels" or "$value"
                    ? $"{token} exists only in Prometheus rules. Use .CommonLabels or .CommonAnnotations instead"
                    : $"undefined variable {DisplayText.EscapeAndShorten(token)}. Correct the name, or declare the variable with :=";
            }
        }

        return null;
    }

    private string? ScanBlockKeywordForError(List<string> tokens) =>
        tokens switch
        {
            [] => "the action is empty. Add a value, or remove the braces",
            ["if" or "range" or "with" or "define" or "block" or "template"] or ["else", "if" or "with"] =>
                $"missing value after {tokens[^1]}. Add the value before }}}}",
            ["end", _, ..] => "unexpected text after end. Use {{ end }}",
            _ => UpdateOpenBlocksOrReturnError(tokens),
        };

    private string? UpdateOpenBlocksOrReturnError(List<string> tokens)
    {
        var keyword = tokens[0];
        switch (keyword)
        {
            case "if" or "range" or "with" or "define" or "block":
                _openBlocks.Push((keyword, _actionStart, HasElse: false));
                return null;
            case "end":
                var hasClosedBlock = _openBlocks.TryPop(out _);
                return hasClosedBlock ? null : "unexpected {{ end }}. Remove it, or add the if, range or with that it closes";
            case "else":
                return RecordElseOrReturnError(isFinalElse: tokens.Count == 1);
            default:
                return null;
        }
    }

    private string? RecordElseOrReturnError(bool isFinalElse)
    {
        var hasOpenBlock = _openBlocks.TryPop(out var block);
        if (!hasOpenBlock || block.HasElse || block.Keyword is "define" or "block")
        {
            return "unexpected {{ else }}. Remove it, or add the if, range or with that it belongs to";
        }

        _openBlocks.Push(block with { HasElse = isFinalElse });
        return null;
    }

    /// <summary>Consumes and returns the match at the current position. Returns null if there is no match.</summary>
    private string? Consume(Regex pattern)
    {
        var match = pattern.Match(_text, _position);
        _position += match.Length;
        return match.Success ? match.Value : null;
    }

    [GeneratedRegex(@"\G-[ \t\r\n]", RegexOptions.CultureInvariant)]
    private static partial Regex LeftTrimRegex();

    [GeneratedRegex(@"\G(?:[ \t\r\n]-)?\}\}", RegexOptions.CultureInvariant)]
    private static partial Regex RightDelimiterRegex();

    /// <summary>Matches a string, a Flux variable that may be substituted later, a word, or any single character.</summary>
    [GeneratedRegex(
        """\G(?:"(?>[^"\\\n]+|\\.)*"|'(?>[^'\\\n]+|\\.)*'|`[^`]*`|\$\{\w+(?::?[=-][^{}]*)?\}|:=|[$.]?\w+|(?s:.))""",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex TokenRegex();
}
