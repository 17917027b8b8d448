using System.Text.Unicode;

namespace GitOpsOperator.Sync.Rendering.Flux;

/// <summary>
/// Implements the string operators in Flux variable expressions, such as <c>${NAME#PREFIX}</c>. Where Flux and Bash behave differently,
/// this class behaves like Flux.
/// </summary>
internal static class VariableOperators
{
    /// <summary>Applies a string operator to a value. Returns null if Flux would report an error for these arguments.</summary>
    public static string? Apply(string symbol, string value, string[] arguments, SubstitutionLimits limits)
    {
        // In the worst case, a search compares each character of the value with each character of the pattern.
        var patternLength = symbol is ['#' or '%' or '/', ..] ? arguments[0].Length : 0;
        limits.ChargeSteps((value.Length + 1L) * (patternLength + 1L));
        SubstitutionLimits.CheckSize(Math.Max(value.Length, patternLength));

        return (symbol, arguments) switch
        {
            (VariablePart.LengthOperator, _) => Encoding.UTF8.GetByteCount(value).ToString(CultureInfo.InvariantCulture),
            ("^^", _) => value.ToUpperInvariant(),
            (",,", _) => value.ToLowerInvariant(),
            ("^", _) => ChangeFirstLetter(value, Rune.ToUpperInvariant),
            (",", _) => ChangeFirstLetter(value, Rune.ToLowerInvariant),
            (":", _) => Slice(value, arguments),
            ("#" or "##", [var pattern]) => VariablePattern.RemovePrefix(value, pattern, greedy: symbol == "##"),
            ("%" or "%%", [var pattern]) => VariablePattern.RemoveSuffix(value, pattern, greedy: symbol == "%%"),
            ("/", _) => ReplaceFirst(value, arguments[0], arguments.ElementAtOrDefault(1) ?? ""),
            ("//", _) => ReplaceAll(value, arguments[0], arguments.ElementAtOrDefault(1) ?? ""),
            ("/#", [var prefix, var replacement]) => ReplacePrefix(value, prefix, replacement),
            ("/%", [var suffix, var replacement]) => ReplaceSuffix(value, suffix, replacement),
            // Like Flux, leave the value unchanged for the operators "^," and ",^". The same applies to "/#" and "/%" if they have no
            // replacement text.
            _ => value,
        };
    }

    private static string ChangeFirstLetter(string value, Func<Rune, Rune> change) =>
        value.Length > 0 && Rune.TryGetRuneAt(value, 0, out var first) ? change(first) + value[first.Utf16SequenceLength..] : value;

    // Flux counts UTF-8 bytes, and returns the whole value if an argument is not a number.
    private static string? Slice(string value, string[] arguments)
    {
        var length = long.MaxValue;
        var isOffsetValid = TryParseInteger(arguments[0], out var offset);
        var isLengthValid = arguments.Length == 1 || TryParseInteger(arguments[1], out length);
        if (!isOffsetValid || !isLengthValid)
        {
            return value;
        }

        if (length < 0)
        {
            return null;
        }

        var bytes = Encoding.UTF8.GetBytes(value);
        var offsetFromStart = offset < 0 ? bytes.Length + offset : offset;
        var start = (int)Math.Clamp(offsetFromStart, 0, bytes.Length);
        var slice = bytes.AsSpan(start, (int)Math.Min(length, bytes.Length - start));
        return Utf8.IsValid(slice) ? Encoding.UTF8.GetString(slice) : null;
    }

    private static bool TryParseInteger(string text, out long number) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out number);

    private static string ReplacePrefix(string value, string prefix, string replacement) =>
        value.StartsWith(prefix, StringComparison.Ordinal) ? replacement + value[prefix.Length..] : value;

    private static string ReplaceSuffix(string value, string suffix, string replacement) =>
        value.EndsWith(suffix, StringComparison.Ordinal) ? value[..^suffix.Length] + replacement : value;

    private static string ReplaceFirst(string value, string searchText, string replacement)
    {
        var index = value.IndexOf(searchText, StringComparison.Ordinal);
        return index < 0 ? value : string.Concat(value.AsSpan(0, index), replacement, value.AsSpan(index + searchText.Length));
    }

    private static string ReplaceAll(string value, string searchText, string replacement)
    {
        var matchCount = searchText.Length == 0 ? value.EnumerateRunes().Count() + 1 : value.AsSpan().Count(searchText);
        SubstitutionLimits.CheckSize(value.Length + ((long)matchCount * (replacement.Length - searchText.Length)));
        if (searchText.Length > 0)
        {
            return value.Replace(searchText, replacement, StringComparison.Ordinal);
        }

        // In Go, an empty string matches at the start and after each character.
        return replacement + string.Concat(value.EnumerateRunes().Select(rune => rune + replacement));
    }
}
