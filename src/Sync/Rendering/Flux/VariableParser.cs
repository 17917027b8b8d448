namespace GitOpsOperator.Sync.Rendering.Flux;

/// <summary>Splits a manifest into literal text and expressions. The parser never backtracks, so it takes linear time.</summary>
internal sealed class VariableParser(string text)
{
    private const int MaxExcerptLength = 120;

    // List longer operators before their prefixes, such as "##" before "#".
    private static readonly string[] Operators = [.. VariablePart.DefaultOperators, .. ": ## # %% % // /# /% / ^^ ,, ^, ,^ ^ ,".Split(' ')];

    private static readonly string[] TextEscapes = ["$$"];
    private static readonly string[] ReplacementEscapes = ["$$", @"\/", @"\\"];

    private int _position;
    private int _partStart;

    private ReadOnlySpan<char> Remaining => text.AsSpan(_position);

    /// <summary>
    /// Returns the next expression or piece of literal text, or null at the end of the text. After a syntax error, parsing resumes at the
    /// position of the error.
    /// </summary>
    public TemplatePart? ReadNext()
    {
        _partStart = _position;
        if (Remaining.IsEmpty)
        {
            return null;
        }

        return ReadPart("", TextEscapes, depth: 0)
            ?? new InvalidPart(text[_partStart.._position], CreateProblemForCurrentPart(VariableProblemKind.InvalidSyntax));
    }

    /// <summary>
    /// Creates a problem that quotes the current top-level expression. The expression may be unterminated or very long, so the quote stops
    /// at the end of the line.
    /// </summary>
    public VariableProblem CreateProblemForCurrentPart(VariableProblemKind kind)
    {
        var excerpt = text.AsSpan(_partStart, Math.Min(MaxExcerptLength, text.Length - _partStart));
        if (!excerpt.StartsWith("${"))
        {
            return new(kind, "", "");
        }

        var afterBrace = excerpt["${".Length..].TrimStart('#');
        var variableName = afterBrace[..MeasureName(afterBrace)].ToString();
        return new(kind, variableName, excerpt[..MeasureExpression(excerpt)].ToString());
    }

    private static int MeasureExpression(ReadOnlySpan<char> excerpt)
    {
        var length = "${".Length;
        var openBraceCount = 1;
        while (openBraceCount > 0 && length < excerpt.Length && excerpt[length] is not ('\r' or '\n'))
        {
            if (excerpt[length..].StartsWith("${"))
            {
                openBraceCount++;
            }
            else if (excerpt[length] == '}')
            {
                openBraceCount--;
            }

            length++;
        }

        return length;
    }

    /// <summary>Reads either one expression or non-empty literal text. Returns null on a syntax error.</summary>
    private TemplatePart? ReadPart(string terminators, string[] escapes, int depth)
    {
        if (Remaining.StartsWith("${"))
        {
            return ReadVariable(depth + 1);
        }

        var literal = new StringBuilder();
        while (!Remaining.IsEmpty && !Remaining.StartsWith("${") && !terminators.Contains(text[_position]))
        {
            var escapeSequence = ReadFirstMatch(escapes);
            var character = escapeSequence is null ? text[_position++] : escapeSequence[^1];
            literal.Append(character);
        }

        return literal.Length == 0 ? null : new LiteralPart(literal.ToString());
    }

    private VariablePart? ReadVariable(int depth)
    {
        SubstitutionLimits.CheckDepth(depth);
        var start = _position;
        _position += "${".Length;
        var isLength = TrySkip('#');
        var name = text.Substring(_position, MeasureName(Remaining));
        _position += name.Length;
        if (name.Length == 0)
        {
            return null;
        }

        var symbol = isLength ? VariablePart.LengthOperator : ReadFirstMatch(Operators) ?? "";
        var arguments = ImmutableArray.CreateBuilder<TemplatePart>();
        var isValid = TryReadArguments(symbol, arguments, depth) && TrySkip('}');
        return isValid ? new VariablePart(name, symbol, arguments.ToImmutable(), start.._position) : null;
    }

    // In Flux, only a default value can mix literal text and nested expressions. Escape sequences are recognized only in search-and-replace
    // expressions.
    private bool TryReadArguments(string symbol, ImmutableArray<TemplatePart>.Builder arguments, int depth)
    {
        bool TryReadArgument(string terminators, string[] escapes)
        {
            if (ReadPart(terminators, escapes, depth) is not { } argument)
            {
                return false;
            }

            arguments.Add(argument);
            return true;
        }

        bool TryReadOptionalLength() => !SkipRepeated(':') || TryReadArgument(terminators: "}", escapes: []);

        bool TryReadOptionalReplacement() => Remaining.StartsWith('}') || TryReadArgument(terminators: "}", ReplacementEscapes);

        if (VariablePart.DefaultOperators.Contains(symbol))
        {
            var isValid = true;
            while (isValid && !Remaining.StartsWith('}'))
            {
                isValid = TryReadArgument(terminators: "}", escapes: []);
            }

            return isValid;
        }

        return symbol switch
        {
            ":" => TryReadArgument(terminators: ":}", escapes: []) && TryReadOptionalLength(),
            ['#' or '%', ..] => TryReadArgument(terminators: "}", escapes: []),
            ['/', ..] => TryReadArgument(terminators: "/", ReplacementEscapes) && SkipRepeated('/') && TryReadOptionalReplacement(),
            _ => true,
        };
    }

    private string? ReadFirstMatch(string[] candidates)
    {
        foreach (var candidate in candidates)
        {
            if (Remaining.StartsWith(candidate))
            {
                _position += candidate.Length;
                return candidate;
            }
        }

        return null;
    }

    private bool TrySkip(char expected)
    {
        var isMatch = Remaining.StartsWith(expected);
        _position += isMatch ? 1 : 0;
        return isMatch;
    }

    private bool SkipRepeated(char separator)
    {
        var count = Remaining.Length - Remaining.TrimStart(separator).Length;
        _position += count;
        return count > 0;
    }

    private static int MeasureName(ReadOnlySpan<char> span)
    {
        var length = 0;
        while (length < span.Length && (char.IsLetterOrDigit(span[length]) || span[length] == '_'))
        {
            length++;
        }

        return length;
    }
}
