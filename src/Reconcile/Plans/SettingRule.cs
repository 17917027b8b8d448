using System.IO.Enumeration;
using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Reconcile.Plans;

/// <summary>States which changes of a server's setting are harmless. The rules are part of each domain's table of flags.</summary>
/// <param name="Harmless">
/// Conditions, of which one must hold. <c>raise</c> and <c>lower</c> name a direction, and <c>limit</c> is <c>raise</c> with 0 as
/// unlimited. <c>LOW..HIGH</c> contains the new value, <c>a&lt;b</c> orders words, and <c>letters</c> keeps each letter. <c>any</c> always
/// holds, as does <c>checked</c>, which marks a setting that has its own check. Any other word is a pattern for the new value.
/// </param>
/// <param name="Harm">The consequence if no condition holds. Empty if it is unknown.</param>
public sealed partial record SettingRule(string Harmless, string Default, string Harm)
{
    /// <summary>Reads the lines <c>NAME ... | HARMLESS | DEFAULT | HARM</c>, in which the last two cells are optional.</summary>
    public static Dictionary<string, SettingRule> ReadTable(string text) =>
        text.Split('\n')
            .Where(line => line.Contains('|') && line[0] != '#')
            .Select(line => $"{line}||".Split('|', StringSplitOptions.TrimEntries))
            .ToDictionary(cells => cells[0].Split(' ')[0], cells => new SettingRule(cells[1], cells[2], cells[3]));

    /// <summary>Returns null if the values cannot be compared. A value with several words is compared word by word.</summary>
    public bool? IsHarmless(string before, string after)
    {
        var (oldWords, newWords) = (before.Split(' '), after.Split(' '));
        var words = oldWords.Length == newWords.Length ? oldWords.Zip(newWords) : [(before, after)];
        bool? IsHarmlessWord((string Old, string New) word) =>
            Harmless.Split(' ').Aggregate((bool?)(word.Old == word.New), (result, test) => result | Holds(test, word.Old, word.New));
        return words.Aggregate((bool?)true, (result, word) => result & IsHarmlessWord(word));
    }

    private static bool? Holds(string condition, string before, string after) =>
        (condition, ParseNumber(before), ParseNumber(after)) switch
        {
            ("any" or "checked", _, _) or ("limit", _, 0) => true,
            ("letters", _, _) => before.All(after.Contains),
            ("limit", 0, not null) => false,
            ("limit" or "raise", { } oldNumber, { } newNumber) => newNumber >= oldNumber,
            ("lower", { } oldNumber, { } newNumber) => newNumber <= oldNumber,
            (_, _, { } number) when condition.Split("..") is [var low, var high] => number >= ParseNumber(low)
                && number <= (ParseNumber(high) ?? number),
            _ when condition.Split('<') is var order && order.Contains(before) && order.Contains(after) => order.IndexOf(before)
                < order.IndexOf(after),
            _ => FileSystemName.MatchesSimpleExpression(condition, after, ignoreCase: false) ? true : null,
        };

    private static decimal? ParseNumber(string text)
    {
        if (DurationRegex().IsMatch(text))
        {
            return Duration.SumMilliseconds(text);
        }

        return decimal.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number) ? number : null;
    }

    [GeneratedRegex(@"\A(?:[0-9]{1,12}(?:\.[0-9]{1,9})?(?:ms|[smhdwy])){1,7}\z")]
    private static partial Regex DurationRegex();
}
