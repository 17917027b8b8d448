using System.Text;

namespace GitOpsOperator.Domains.Prometheus.Resharding;

/// <summary>Adds relabeling rules that drop single alerts to the rendered configuration of a shard.</summary>
internal static partial class MuteRules
{
    private const string Comment = " # sent by another shard";

    /// <summary>The rules may use a part of the margin between the limit of a configuration and the limit of its Secret.</summary>
    private const int MaxBytes = PrometheusLimits.ConfigurationBytes + (8 << 10);

    /// <param name="alerts">The labels of each alert. An empty value matches an absent label.</param>
    public static MarkedText AddTo(MarkedText configuration, IEnumerable<AlertLabels> alerts)
    {
        var freeBytes = MaxBytes - configuration.Assets.Values.Append(configuration.Text).Sum(Encoding.UTF8.GetByteCount);
        var rules = string.Concat(alerts.Select(FormatRule).TakeWhile(rule => (freeBytes -= Encoding.UTF8.GetByteCount(rule)) >= 0));
        if (rules.Length == 0 || !RuleListRegex().IsMatch(configuration.Text))
        {
            return configuration;
        }

        var digest = Digests.HashParts([configuration.Digest, rules]);
        var text = configuration.Text.Replace(configuration.Digest, digest, StringComparison.Ordinal);
        return configuration with { Digest = digest, Text = RuleListRegex().Replace(text, list => $"{list.Groups["start"]}\n{rules}") };
    }

    /// <summary>A muted alert still reaches its receivers, so a preview must ignore these rules.</summary>
    public static string RemoveFrom(string configuration) => RuleRegex().Replace(configuration, "");

    private static string FormatRule(AlertLabels alert)
    {
        var labels = alert.KnownValues.OrderBy(label => label.Key, StringComparer.Ordinal).ToList();
        var names = string.Join(", ", labels.Select(label => $"\"{Escape(label.Key, code => $"\\U{code:X8}")}\""));
        var values = string.Join(';', labels.Select(label => Escape(label.Value, code => $"\\x{{{code:X}}}")));
        return $"  - {{action: drop, source_labels: [{names}], regex: '{values}'}}{Comment}\n";
    }

    private static string Escape(string text, Func<int, string> escapeCharacter) =>
        string.Concat(
            text.EnumerateRunes()
                .Select(rune => rune.IsAscii && (Rune.IsLetterOrDigit(rune) || rune.Value == '_') ? $"{rune}" : escapeCharacter(rune.Value))
        );

    [GeneratedRegex(@"^(?<start>alerting:\n  alert_relabel_configs:)(?: \[\])?\n", RegexOptions.Multiline)]
    private static partial Regex RuleListRegex();

    [GeneratedRegex($@"^  - \{{action: drop, .*{Comment}\n", RegexOptions.Multiline)]
    private static partial Regex RuleRegex();
}
