namespace GitOpsOperator.Specs.Yaml;

/// <summary>
/// Detects unrendered template expressions, such as <c>{{ .Values.size }}</c> (Helm), <c>{% if … %}</c> (Jinja) and <c>${SIZE}</c>
/// (envsubst). This class only explains errors that were already found. It never rejects a value, because valid alerts and relabeling rules
/// contain similar text.
/// </summary>
public static partial class Template
{
    private const int MaxLength = 1000;

    private const string Explanation = "a template expression, and the operator does not render templates. Use the rendered manifest";

    /// <summary>Returns an error message for the first template expression in the value, or null if the value has no expression.</summary>
    public static string? Explain(string value) =>
        ExpressionPattern().Match(value) is { Success: true } match
            ? $"{DisplayText.EscapeAndShorten(match.Value)} is {Explanation}"
            : null;

    /// <summary>
    /// Like <c>Explain</c>, but checks the unparsed text at <paramref name="start"/>. The parsed value cannot be used, because YAML parses
    /// an unquoted <c>{{ … }}</c> expression as nested mappings.
    /// </summary>
    public static string? ExplainExpressionAt(string text, int start)
    {
        // This method runs for every mapping on a line, so the length limit avoids quadratic time on long lines.
        var remainingText = text.AsSpan(start, Math.Min(MaxLength, text.Length - start));
        var startsWithExpression =
            remainingText.StartsWith("{{", StringComparison.Ordinal) || remainingText.StartsWith("{%", StringComparison.Ordinal);
        return startsWithExpression ? Explain(GetFirstLine(remainingText)) : null;
    }

    /// <summary>
    /// Finds the template expression that probably caused a syntax error. Only the line of the error and the two preceding lines are
    /// searched.
    /// </summary>
    /// <param name="errorLineNumber">The line of the error, counted from 1.</param>
    public static (int Line, int Column, string Explanation)? FindNearSyntaxError(string text, int errorLineNumber)
    {
        const int MaxLineDistance = 2;
        (int, int, string)? lastMatch = null;
        foreach (var (lineNumber, lineText) in YamlText.ListLinesInRange(text, errorLineNumber - MaxLineDistance, errorLineNumber))
        {
            if (UnquotedPattern().Match(lineText) is { Success: true } match)
            {
                var expression = match.Groups["template"];
                var explanation = Explain(expression.Value) ?? $"{DisplayText.EscapeAndShorten(expression.Value)} is {Explanation}";
                lastMatch = (lineNumber, expression.Index + 1, explanation);
            }
        }

        return lastMatch;
    }

    private static string GetFirstLine(ReadOnlySpan<char> text) =>
        (text.IndexOfAny('\r', '\n') is >= 0 and var end ? text[..end] : text).ToString();

    [GeneratedRegex(
        @"\{\{[^{}]*\}\}|\$\{[A-Za-z_][^{}]*\}|\$\([A-Z_]+\)|<%.*?%>|\{%.*?%\}",
        RegexOptions.CultureInvariant | RegexOptions.NonBacktracking
    )]
    private static partial Regex ExpressionPattern();

    /// <summary>Matches a template expression at the start of a line, a list item or a value.</summary>
    [GeneratedRegex(@"\A\s*(?:-\s+)*(?:[^\s""'#:{}]+:\s+)?(?<template>(?:\{\{|\{%|<%).*)\z", RegexOptions.CultureInvariant)]
    private static partial Regex UnquotedPattern();
}
