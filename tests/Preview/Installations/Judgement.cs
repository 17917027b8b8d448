using System.Text.RegularExpressions;

namespace GitOpsOperator.Preview.Tests.Installations;

/// <summary>What a command tells its user about a change.</summary>
/// <param name="Headline">The verdict and its reason.</param>
/// <param name="Text">The complete output.</param>
internal sealed partial record Judgement(string Headline, string Text)
{
    private const string PartlyChecked = "Partly checked. ";

    public bool IsSafe => Headline.Split(':', '.')[0] is "Safe" or "No changes needed" or "No clusters are affected";

    public bool IsOutage => Verdict == "Outage";

    public bool IsAlarm => Verdict is "Outage" or "At risk";

    private string Verdict => Headline.Replace(PartlyChecked, "", StringComparison.Ordinal).Split(':')[0];

    /// <summary>An alert that only appears in the diff of a file does not count as named.</summary>
    public bool Names(string alert) => Regex.IsMatch($"{Headline}\n{FileDiff().Replace(Text, "")}", $@"\b{Regex.Escape(alert)}\b");

    [GeneratedRegex(@"^Configuration file changes\n(?:  .*\n)*", RegexOptions.Multiline)]
    private static partial Regex FileDiff();
}
