using System.Text;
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
            ("^", _) => ChangeFirst(value, Rune.ToUpperInvariant),
            (",", _) => ChangeFirst(value, Rune.ToLowerInvariant),
            (":", _) => Slice(value, arguments),
            ("#" or "##", [var pattern]) => VariablePattern.RemovePrefix(value, pattern, greedy: symbol == "##"),
            ("%" or "%%", [var pattern]) => VariablePattern.RemoveSuffix(value, pattern, greedy: symbol == "%%"),
            ("/", _) => ReplaceFirst(value, arguments[0], arguments.ElementAtOrDefault(1) ?? ""),
            ("//", _) => ReplaceAll(value, arguments[0], arguments.ElementAtOrDefault(1) ?? ""),
            ("/#", [var old, var replacement]) when value.StartsWith(old, StringComparison.Ordinal) => replacement + value[old.Length..],
            ("/%", [var old, var replacement]) when value.EndsWith(old, StringComparison.Ordinal) => value[..^old.Length] + replacement,
            // Like Flux, leave the value unchanged for the operators "^," and ",^". The same applies to "/#" and "/%" if they have no
            // replacement text.
            _ => value,
        };
    }

    private static string ChangeFirst(string value, Func<Rune, Rune> change) =>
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
        var start = (int)Math.Clamp(offset < 0 ? bytes.Length + offset : offset, 0, bytes.Length);
        var slice = bytes.AsSpan(start, (int)Math.Min(length, bytes.Length - start));
        return Utf8.IsValid(slice) ? Encoding.UTF8.GetString(slice) : null;
    }

    private static bool TryParseInteger(string text, out long number) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out number);

    private static string ReplaceFirst(string value, string old, string replacement)
    {
        var index = value.IndexOf(old, StringComparison.Ordinal);
        return index < 0 ? value : string.Concat(value.AsSpan(0, index), replacement, value.AsSpan(index + old.Length));
    }

    private static string ReplaceAll(string value, string old, string replacement)
    {
        var matches = old.Length == 0 ? value.EnumerateRunes().Count() + 1 : value.AsSpan().Count(old);
        SubstitutionLimits.CheckSize(value.Length + ((long)matches * (replacement.Length - old.Length)));
        if (old.Length > 0)
        {
            return value.Replace(old, replacement, StringComparison.Ordinal);
        }

        // In Go, an empty string matches at the start and after each character.
        return replacement + string.Concat(value.EnumerateRunes().Select(rune => rune + replacement));
    }
}
