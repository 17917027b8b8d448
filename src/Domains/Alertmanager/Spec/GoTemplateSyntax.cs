using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Yaml;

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

    private readonly Stack<(string Keyword, int Start, bool HasElse)> _blocks = [];
    private readonly HashSet<string> _variables = ["$"];
    private readonly string _text;

    /// <summary>The offset of the action that is being read.</summary>
    private int _start;
    private int _position;

    private GoTemplateSyntax(string text) => _text = text;

    /// <summary>Returns the first error with its fix and its zero-based line, or null if no error was found.</summary>
    public static (int Line, string Message)? FindError(string template)
    {
        var syntax = new GoTemplateSyntax(template);
        return syntax.ReadTemplate() is { } message ? (template.AsSpan(0, syntax._start).Count('\n'), message) : null;
    }

    private string? ReadTemplate()
    {
        while (_text.IndexOf("{{", _position, StringComparison.Ordinal) is >= 0 and var actionStart)
        {
            _start = actionStart;
            _position = _start + 2;
            Consume(LeftTrimRegex());
            var error = _text.AsSpan(_position).StartsWith("/*") ? ReadComment() : ReadAction();
            if (error is not null)
            {
                return error;
            }
        }

        if (!_blocks.TryPop(out var openBlock))
        {
            return null;
        }

        _start = openBlock.Start;
        return $"{{{{ {openBlock.Keyword} }}}} is never closed. Add {{{{ end }}}}";
    }

    private string? ReadComment()
    {
        var end = _text.IndexOf("*/", _position + 2, StringComparison.Ordinal);
        _position = end + 2;
        var isClosed = end >= 0 && Consume(RightDelimiterRegex()) is not null;
        return isClosed ? null : "the comment is not closed. End it with */}}";
    }

    private string? ReadAction()
    {
        var tokens = new List<string>();
        while (Consume(RightDelimiterRegex()) is null)
        {
            if (Consume(TokenRegex()) is not { } token)
            {
                return "the action is not closed. Add }}";
            }

            if (token is "\"" or "'" or "`")
            {
                return $"a string is not closed. Add the closing {token}";
            }

            if (token.Length == 1 && InvalidCharacters.Contains(token[0], StringComparison.Ordinal))
            {
                return token is "{" or "}"
                    ? $"unexpected {token} in an action. Start each action with {{{{ and end it with }}}}"
                    : $"unexpected {token} in an action. Remove the character, or put it in a string with straight double quotes";
            }

            if (!string.IsNullOrWhiteSpace(token))
            {
                tokens.Add(token);
            }
        }

        return CheckParentheses(tokens) ?? CheckVariables(tokens) ?? CheckBlock(tokens);
    }

    private static string? CheckParentheses(List<string> tokens)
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
    private string? CheckVariables(List<string> tokens)
    {
        foreach (var (index, token) in tokens.Index().Where(token => token.Item is ['$', not '{', ..]))
        {
            if (tokens.ElementAtOrDefault(index + 1) is ":=" or "=" or ",")
            {
                _variables.Add(token);
            }
            else if (!_variables.Contains(token))
            {
                return token is "$labels" or "$value"
                    ? $"{token} exists only in Prometheus rules. Use .CommonLabels or .CommonAnnotations instead"
                    : $"undefined variable {DisplayText.Shorten(token)}. Correct the name, or declare the variable with :=";
            }
        }

        return null;
    }

    private string? CheckBlock(List<string> tokens)
    {
        switch (tokens)
        {
            case []:
                return "the action is empty. Add a value, or remove the braces";
            case ["if" or "range" or "with" or "define" or "block" or "template"] or ["else", "if" or "with"]:
                return $"missing value after {tokens[^1]}. Add the value before }}}}";
            case ["if" or "range" or "with" or "define" or "block", ..]:
                _blocks.Push((tokens[0], _start, HasElse: false));
                return null;
            case ["end", _, ..]:
                return "unexpected text after end. Use {{ end }}";
            case ["end"]:
                return _blocks.TryPop(out _) ? null : "unexpected {{ end }}. Remove it, or add the if, range or with that it closes";
            case ["else", ..]:
                var acceptsElse = _blocks.TryPop(out var block) && !block.HasElse && block.Keyword is not ("define" or "block");
                if (!acceptsElse)
                {
                    return "unexpected {{ else }}. Remove it, or add the if, range or with that it belongs to";
                }

                _blocks.Push(block with { HasElse = tokens.Count == 1 });
                return null;
            default:
                return null;
        }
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
