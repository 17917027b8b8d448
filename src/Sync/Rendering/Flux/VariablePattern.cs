namespace GitOpsOperator.Sync.Rendering.Flux;

/// <summary>
/// Removes a prefix or suffix that matches a pattern. Patterns support <c>*</c>, <c>?</c>, <c>[a-z]</c>, <c>[^a-z]</c> and backslash
/// escapes. Wildcards also match slashes. As in Flux, a match is never empty, and a malformed pattern never matches.
/// </summary>
internal static class VariablePattern
{
    public static string RemovePrefix(string value, string pattern, bool greedy) =>
        RemoveMatchingPrefix([.. value.EnumerateRunes()], [.. pattern.EnumerateRunes()], greedy) is { } rest ? string.Concat(rest) : value;

    /// <summary>
    /// Removes a suffix that matches the pattern. Like Flux, this method reverses the whole pattern, including its brackets. As a result, a
    /// character class such as <c>[0-9]</c> does not work in a suffix pattern.
    /// </summary>
    public static string RemoveSuffix(string value, string pattern, bool greedy) =>
        RemoveMatchingPrefix([.. value.EnumerateRunes().Reverse()], [.. pattern.EnumerateRunes().Reverse()], greedy) is { } rest
            ? string.Concat(Enumerable.Reverse(rest))
            : value;

    private static Rune[]? RemoveMatchingPrefix(Rune[] value, Rune[] pattern, bool greedy)
    {
        // Entry n is true if the part of the pattern that has been processed so far matches exactly the first n characters of the value.
        var matchesAtLength = new bool[value.Length + 1];
        matchesAtLength[0] = true;
        var remainingPattern = new Queue<Rune>(pattern);
        while (remainingPattern.Count > 0)
        {
            if (TrySkip(remainingPattern, '*'))
            {
                var shortestMatchLength = Array.IndexOf(matchesAtLength, true);
                matchesAtLength.AsSpan(shortestMatchLength).Fill(true);
                continue;
            }

            if (ReadCharacterTest(remainingPattern) is not { } matchesCharacter)
            {
                return null;
            }

            ExtendMatchesByOneCharacter(matchesAtLength, value, matchesCharacter);
            if (!matchesAtLength.Contains(true))
            {
                return null;
            }
        }

        matchesAtLength[0] = false;
        var length = greedy ? Array.LastIndexOf(matchesAtLength, true) : Array.IndexOf(matchesAtLength, true);
        return length < 0 ? null : value[length..];
    }

    private static void ExtendMatchesByOneCharacter(bool[] matchesAtLength, Rune[] value, Predicate<Rune> matchesCharacter)
    {
        // Start with the longest match, so that each entry is read before it is overwritten.
        for (var length = value.Length; length > 0; length--)
        {
            matchesAtLength[length] = matchesAtLength[length - 1] && matchesCharacter(value[length - 1]);
        }

        matchesAtLength[0] = false;
    }

    private static Predicate<Rune>? ReadCharacterTest(Queue<Rune> pattern)
    {
        if (TrySkip(pattern, '?'))
        {
            return _ => true;
        }

        if (TrySkip(pattern, '['))
        {
            return ReadCharacterClass(pattern);
        }

        return ReadCharacter(pattern) is { } expected ? rune => rune == expected : null;
    }

    private static Predicate<Rune>? ReadCharacterClass(Queue<Rune> pattern)
    {
        var isNegated = TrySkip(pattern, '^');
        var ranges = new List<(Rune First, Rune Last)>();
        do
        {
            var first = ReadClassMember(pattern);
            var last = TrySkip(pattern, '-') ? ReadClassMember(pattern) : first;
            if (first is null || last is null)
            {
                return null;
            }

            ranges.Add((first.Value, last.Value));
        } while (!TrySkip(pattern, ']'));

        return rune => ranges.Exists(range => range.First <= rune && rune <= range.Last) != isNegated;
    }

    private static Rune? ReadClassMember(Queue<Rune> pattern) =>
        pattern.TryPeek(out var next) && next.Value is '-' or ']' ? null : ReadCharacter(pattern);

    private static Rune? ReadCharacter(Queue<Rune> pattern)
    {
        TrySkip(pattern, '\\');
        return pattern.TryDequeue(out var rune) ? rune : null;
    }

    private static bool TrySkip(Queue<Rune> pattern, char expected) =>
        pattern.TryPeek(out var next) && next.Value == expected && pattern.TryDequeue(out _);
}
