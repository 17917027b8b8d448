using YamlDotNet.Core;

namespace GitOpsOperator.Specs.Yaml;

/// <summary>
/// Rewrites the layouts that go-yaml accepts and YamlDotNet rejects, without changing any value or line number. kubectl, Helm and
/// Prometheus use go-yaml. It permits spaces on the first line of a block scalar, a comment without a preceding space, and unindented
/// lines within quotes or brackets.
/// </summary>
internal sealed partial class RepairedText
{
    /// <summary>Limits the added indentation, which would otherwise grow with the square of the text's length.</summary>
    private const int MaxGrowthFactor = 8;

    private readonly string _source;
    private readonly char[] _characters;
    private readonly List<(int LineStart, int Width)> _paddings = [];
    private readonly List<(int Start, int End, int TotalWidth)> _insertions = [];

    /// <summary>The column of the last key or dash, counted from 0. The lines of its value need more indentation.</summary>
    private int _parentColumn = -1;

    public RepairedText(string source)
    {
        _source = source;
        _characters = source.ToCharArray();
        ScanTokens();
        Text = InsertPaddings();
    }

    public string Text { get; }

    /// <summary>Converts a position in <see cref="Text"/> to the position in the source.</summary>
    public Mark ToSource(Mark mark)
    {
        var index = ToSourceIndex((int)mark.Index);
        return new(index, mark.Line, index - ToSourceIndex((int)(mark.Index - mark.Column + 1)) + 1);
    }

    private int ToSourceIndex(int index)
    {
        // The search finds no exact match, so it returns the complement of the number of insertions that start at or before the index.
        var count = ~_insertions.BinarySearch((index, int.MaxValue, 0));
        return count == 0 ? index : Math.Max(index, _insertions[count - 1].End) - _insertions[count - 1].TotalWidth;
    }

    private void ScanTokens()
    {
        int position = 0,
            lineStart = 0,
            flowDepth = 0,
            flowStart = 0;
        int? keyColumn = null;
        while ((flowDepth > 0 ? FlowToken() : BlockToken()).Match(_source, position) is { Success: true } token)
        {
            var (start, end) = (token.Index, token.Index + token.Length);
            if (token.Groups["comment"] is { Success: true, Index: > 0 } comment && !char.IsWhiteSpace(_source[comment.Index - 1]))
            {
                _characters.AsSpan(comment.Index, comment.Length).Fill(' ');
            }

            if (token.Groups["indicator"].Success)
            {
                (_parentColumn, keyColumn) = (keyColumn ?? start - lineStart, null);
            }
            else if (!token.Groups["space"].Success)
            {
                keyColumn ??= start - lineStart;
            }

            if (token.Groups["header"].Success)
            {
                end = ScanBlockScalar(end, token.Groups["indent"].Value);
            }
            else if (token.Groups["plain"].Success && !_source.AsSpan(end).StartsWith(':'))
            {
                end = SkipIndentedLines(end, _parentColumn + 1);
            }

            flowStart = flowDepth == 0 ? start : flowStart;
            flowDepth += token.Groups["open"].Length - token.Groups["close"].Length;
            if (flowDepth == 0 && (token.Groups["close"].Success || token.Groups["quoted"].Success))
            {
                PadLines(flowStart, end);
            }

            if (_source.AsSpan(start, end - start).LastIndexOf('\n') is >= 0 and var lineBreak)
            {
                lineStart = start + lineBreak + 1;
                keyColumn = null;
            }

            position = end;
        }
    }

    /// <summary>Moves the spaces of leading blank lines to the end of the header, and returns the end of the scalar.</summary>
    private int ScanBlockScalar(int headerEnd, string explicitIndent)
    {
        if (explicitIndent is [var digit])
        {
            return SkipIndentedLines(headerEnd, Math.Max(_parentColumn, 0) + (digit - '0'));
        }

        var nextLine = NextLine().Match(_source, headerEnd);
        var indent = nextLine.Groups["indent"];
        var blankLines = _source[headerEnd..(nextLine.Success ? indent.Index : headerEnd)];

        // go-yaml rejects a blank line that is wider than the first line of the content.
        if (indent.Length <= _parentColumn || blankLines.Split('\r', '\n').All(line => line.Length <= indent.Length))
        {
            blankLines.Replace(" ", "", StringComparison.Ordinal).PadLeft(blankLines.Length).CopyTo(_characters.AsSpan(headerEnd));
        }

        return SkipIndentedLines(headerEnd, Math.Max(indent.Length, _parentColumn + 1));
    }

    private int SkipIndentedLines(int lineEnd, int minIndent)
    {
        while (NextLine().Match(_source, lineEnd) is { Success: true } line && line.Groups["indent"].Length >= minIndent)
        {
            lineEnd += line.Length;
        }

        return lineEnd;
    }

    private void PadLines(int start, int end)
    {
        for (var index = start; index < end; index++)
        {
            var isLineStart = _source[index] == '\n' && !_source.AsSpan(index + 1).StartsWith("---", StringComparison.Ordinal);
            if (isLineStart && _source.AsSpan(index + 1).IndexOfAnyExcept(' ') <= _parentColumn)
            {
                _paddings.Add((index + 1, _parentColumn + 1));
            }
        }
    }

    private string InsertPaddings()
    {
        var text = new StringBuilder();
        var copied = 0;
        foreach (var (lineStart, width) in _paddings.TakeWhile(_ => text.Length / MaxGrowthFactor < _source.Length))
        {
            text.Append(_characters, copied, lineStart - copied).Append(' ', width);
            _insertions.Add((text.Length - width, text.Length, text.Length - lineStart));
            copied = lineStart;
        }

        return text.Append(_characters, copied, _characters.Length - copied).ToString();
    }

    /// <summary>Text after a closing quote indicates a missing quote. The scan stops there, so the error keeps its position.</summary>
    private const string CommonTokens = """
        (?<space>[ \t\r\n]+|(?<comment>\#[^\r\n]*)) | (?<open>[\[{]) | [&*!][^\s,\[\]{}]*
        | (?<quoted>"(?>(?:[^"\\]+|\\[\s\S])*)"|'(?>(?:[^']+|'')*)')(?=[ \t]*(?:[\r\n\#:,\]}]|\z))
        """;

    [GeneratedRegex(
        $$"""
            \G(?: {{CommonTokens}} | (?<space>(?<![^\n])---(?![^\s\#])) | (?<indicator>[-?:](?!\S))
            | (?<header>[|>][-+]?(?<indent>[1-9])?[-+]?[ \t]*(?<comment>\#[^\r\n]*)?)
            | (?<plain>(?!["'])(?>[^:\#\r\n]+|:(?=[^ \t\r\n])|(?<![ \t])\#)+) )
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex BlockToken();

    [GeneratedRegex(
        $$"""\G(?: {{CommonTokens}} | (?<close>[\]}]) | [,:?] | (?!["'])(?>[^:\#,\[\]{}]+|:(?=[^\s,])|(?<!\s)\#)+ )""",
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex FlowToken();

    /// <summary>Matches from the end of a line to the end of the next line that is not blank.</summary>
    [GeneratedRegex(@"\G(?>(?: *\r?\n)+)(?<indent> *)[^\r\n]*")]
    private static partial Regex NextLine();
}
