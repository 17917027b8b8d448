using System.Text.RegularExpressions;

namespace GitOpsOperator.Specs.Yaml;

/// <summary>
/// Detects unrendered template expressions, such as <c>{{ .Values.size }}</c> (Helm), <c>{% if … %}</c> (Jinja) and <c>${SIZE}</c>
/// (envsubst). This class only explains errors that were already found. It never rejects a value, because valid alerts and relabeling rules
/// contain similar text.
/// </summary>
public static partial class Template
{
    /// <summary>The maximum number of characters to inspect in a value.</summary>
    private const int Longest = 1000;

    private const string Explanation = "a template expression, and the operator does not render templates. Commit the rendered manifest";

    /// <summary>Returns an error message for the first template expression in the value, or null if the value has no expression.</summary>
    public static string? Explain(string value) =>
        Expression().Match(value) is { Success: true } found ? $"{DisplayText.Shorten(found.Value)} is {Explanation}" : null;

    /// <summary>
    /// Like <c>Explain</c>, but checks the unparsed text at <paramref name="start"/>. The parsed value cannot be used, because YAML parses
    /// an unquoted <c>{{ … }}</c> expression as nested mappings.
    /// </summary>
    public static string? ExplainAt(string text, int start)
    {
        // This method runs for every mapping on a line, so the length limit avoids quadratic time on long lines.
        var line = text.AsSpan(start, Math.Min(Longest, text.Length - start));
        return line.StartsWith("{{", StringComparison.Ordinal) || line.StartsWith("{%", StringComparison.Ordinal)
            ? Explain(FirstLine(line))
            : null;
    }

    /// <summary>
    /// Finds the template expression that probably caused a syntax error. Only the line of the error and the two preceding lines are
    /// searched.
    /// </summary>
    /// <param name="line">The line of the error, counted from 1.</param>
    public static (int Line, int Column, string Explanation)? Before(string text, int line)
    {
        const int Near = 2;
        (int, int, string)? last = null;
        var number = 0;
        foreach (var content in text.EnumerateLines())
        {
            if (++number > line)
            {
                break;
            }

            if (number >= line - Near && Unquoted().Match(content.ToString()) is { Success: true } found)
            {
                var at = found.Groups["template"];
                last = (number, at.Index + 1, Explain(at.Value) ?? $"{DisplayText.Shorten(at.Value)} is {Explanation}");
            }
        }

        return last;
    }

    private static string FirstLine(ReadOnlySpan<char> text) =>
        (text.IndexOfAny('\r', '\n') is >= 0 and var end ? text[..end] : text).ToString();

    [GeneratedRegex(
        @"\{\{[^{}]*\}\}|\$\{[A-Za-z_][^{}]*\}|\$\([A-Z_]+\)|<%.*?%>|\{%.*?%\}",
        RegexOptions.CultureInvariant | RegexOptions.NonBacktracking
    )]
    private static partial Regex Expression();

    /// <summary>Matches a template expression at the start of a line, a list item or a value.</summary>
    [GeneratedRegex(@"\A\s*(?:-\s+)*(?:[^\s""'#:{}]+:\s+)?(?<template>(?:\{\{|\{%|<%).*)\z", RegexOptions.CultureInvariant)]
    private static partial Regex Unquoted();
}
