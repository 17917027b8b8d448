using System.Collections.Immutable;
using System.Text;
using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Domains.Prometheus.Assembling;

/// <summary>
/// Rule files of which promtool has read each by itself. One that it refuses stays as it was last at work, as if the API server had refused
/// the change: a slip in one expression must not silence the alerts beside it. What was last at work lies in Kubernetes, so that a
/// restarted operator has it too.
/// </summary>
/// <param name="Files">Text by the file's name.</param>
/// <param name="Faults">What is wrong with a rule, and whether an earlier form of it is in force.</param>
/// <param name="Unread">Rules whose documents cannot be read and nobody here has read before, that are in force as they were.</param>
internal sealed record ValidatedRuleFiles(
    ImmutableSortedDictionary<string, string> Files,
    IReadOnlyDictionary<MonitoringDocument, (string Fault, bool IsKept)> Faults,
    ImmutableArray<ClusterKey> Unread
)
{
    /// <summary>What was left out of rules for an older release.</summary>
    public ImmutableArray<string> Notes { get; init; } = [];

    /// <summary>The size limit of one PrometheusRule. It leaves room for the file's name and the marker.</summary>
    private const int MaxBytes = PrometheusLimits.MaxRuleMapBytes - (4 << 10);

    /// <param name="selected">Of any kind.</param>
    /// <param name="live">What there is of the Prometheus; null where nobody looked.</param>
    public static async Task<ValidatedRuleFiles> SelectAsync(
        RenderingInput input,
        IEnumerable<MonitoringDocument> selected,
        IReadOnlyCollection<ClusterKey> broken,
        PrometheusLive? live,
        PromtoolCheck promtool,
        CancellationToken cancellationToken
    )
    {
        var rules = selected.Where(item => item.Kind == MonitoringKind.PrometheusRule.Name).ToArray();
        var names = RuleFile.NamesOf(rules);
        var before = (live?.Confirmed?.Rules ?? [])
            .SelectMany(map => map.Files)
            .Where(file => file.Key != RuleFile.MarkerFile)
            .ToDictionary(StringComparer.Ordinal);
        var texts = rules.Select(rule => RuleFile.TextOf(rule, input)).ToArray();
        var features = input.Spec["enableFeatures"].Texts;
        await promtool.ReadAheadAsync(input.Version, texts.Where(text => !IsTooLarge(text)), features, cancellationToken);
        var judged = await Task.WhenAll(rules.Zip(texts, JudgeAsync));

        var there = rules.Select(rule => rule.Key).ToHashSet();
        var unread = broken
            .Where(key => key.Domain == MonitoringKind.PrometheusRule.Domain && !there.Contains(key))
            .Where(key => before.ContainsKey(RuleFile.NameOf(key)) && !names.Values.Contains(RuleFile.NameOf(key)))
            .ToImmutableArray();
        return new(
            judged
                .Where(rule => rule.Text is not null)
                .Select(rule => KeyValuePair.Create(names[rule.Rule], rule.Text!))
                .Concat(unread.Select(key => KeyValuePair.Create(RuleFile.NameOf(key), FormerOf(key, RuleFile.NameOf(key))!)))
                .ToImmutableSortedDictionary(StringComparer.Ordinal),
            judged.Where(rule => rule.Fault is not null).ToDictionary(rule => rule.Rule, rule => (rule.Fault!, rule.Text is not null)),
            unread
        )
        {
            Notes =
            [
                .. from rule in rules
                from gate in RuleFile.UnknownTo(input.Version, rule)
                select $"PrometheusRule {rule.Key.Namespace}/{rule.Key.Name}: {gate.Name} of its groups is left out: Prometheus "
                    + $"{input.Version} does not know it, {gate.Range} do",
            ],
        };

        async Task<(MonitoringDocument Rule, string? Text, string? Fault)> JudgeAsync(MonitoringDocument rule, string text)
        {
            if (IsTooLarge(text))
            {
                return (
                    rule,
                    FormerOf(rule.Key, names[rule]),
                    $"it is larger than {MaxBytes >> 10} KiB, which a ConfigMap cannot hold; divide its groups among several"
                );
            }

            if (await FaultOfAsync(text) is not { } fault)
            {
                return live?.GetPostponementReason(names[rule], FileParts.DigestOfRule(text)) is { } why
                    ? (rule, FormerOf(rule.Key, names[rule]), why)
                    : (rule, text, null);
            }

            // Another release may refuse what was taken before.
            var kept = FormerOf(rule.Key, names[rule]);
            return (rule, kept is not null && await FaultOfAsync(kept) is null ? kept : null, $"promtool refuses it: {fault}");
        }

        string? FormerOf(ClusterKey rule, string file) => before.TryGetValue(file, out var text) ? RuleFile.Renew(text, rule, input) : null;

        async Task<string?> FaultOfAsync(string text) =>
            await promtool.RulesAsync(input.Version, text, features, cancellationToken) is { IsUnknown: false } fault ? fault.Text : null;
    }

    private static bool IsTooLarge(string text) => Encoding.UTF8.GetByteCount(text) > MaxBytes;
}
