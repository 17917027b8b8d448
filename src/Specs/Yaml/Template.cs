using System.Text.RegularExpressions;

namespace GitOpsOperator.Specs.Yaml;

/// <summary>
/// Text that another tool was to replace before a commit: <c>{{ .Values.size }}</c> of Helm, <c>{% if … %}</c> of Jinja and its like,
/// <c>${SIZE}</c> of envsubst. It is looked for only where something is wrong, since alerts and relabelling hold such text for good.
/// </summary>
public static partial class Template
{
    /// <summary>Characters of a value that are looked at.</summary>
    private const int Longest = 1000;

    private const string Explanation = "a template, and templates are not rendered here; commit what it renders to";

    /// <summary>Null where the value holds none.</summary>
    public static string? Explain(string value) =>
        Expression().Match(value) is { Success: true } found ? $"{Shown.Shorten(found.Value)} is {Explanation}" : null;

    /// <summary>The same for a value that begins at <paramref name="start"/> without quotes, which YAML reads as mappings.</summary>
    public static string? ExplainAt(string text, int start)
    {
        // Each value of a long line asks for the rest of it.
        var line = text.AsSpan(start, Math.Min(Longest, text.Length - start));
        return line.StartsWith("{{", StringComparison.Ordinal) || line.StartsWith("{%", StringComparison.Ordinal)
            ? Explain(FirstLine(line))
            : null;
    }

    /// <summary>The template that most likely broke a document at a line: the one that stands there, or shortly before it.</summary>
    /// <param name="line">Counted from 1.</param>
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
                last = (number, at.Index + 1, Explain(at.Value) ?? $"{Shown.Shorten(at.Value)} is {Explanation}");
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

    /// <summary>At the beginning of a line, of an item or of a value.</summary>
    [GeneratedRegex(@"\A\s*(?:-\s+)*(?:[^\s""'#:{}]+:\s+)?(?<template>(?:\{\{|\{%|<%).*)\z", RegexOptions.CultureInvariant)]
    private static partial Regex Unquoted();
}
