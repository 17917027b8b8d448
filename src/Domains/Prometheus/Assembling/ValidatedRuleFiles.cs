using System.Collections.Immutable;
using System.Text;
using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Domains.Prometheus.Assembling;

/// <summary>
/// Rule files that promtool has validated individually. A rejected file keeps its last known good version, so that a mistake in one
/// expression does not disable the other alerts in that file. The last known good versions are stored in Kubernetes and survive an operator
/// restart.
/// </summary>
/// <param name="Files">The content of each rule file, keyed by file name.</param>
/// <param name="Faults">The error of each invalid PrometheusRule, and whether its last known good version remains active.</param>
/// <param name="Unread">
/// The PrometheusRules whose manifests have been unreadable ever since the operator started. Their last known good versions remain active.
/// </param>
internal sealed record ValidatedRuleFiles(
    ImmutableSortedDictionary<string, string> Files,
    IReadOnlyDictionary<MonitoringDocument, (string Fault, bool IsKept)> Faults,
    ImmutableArray<ClusterKey> Unread
)
{
    /// <summary>Warnings about rule fields that were omitted because the Prometheus version does not support them.</summary>
    public ImmutableArray<string> Notes { get; init; } = [];

    /// <summary>
    /// The size limit of one PrometheusRule. The limit leaves room in the ConfigMap for the file name and the digest marker.
    /// </summary>
    private const int MaxBytes = PrometheusLimits.MaxRuleMapBytes - (4 << 10);

    /// <param name="selected">The selected resources. Kinds other than PrometheusRule are ignored.</param>
    /// <param name="live">The observed state, or null if the cluster was not observed.</param>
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
                select $"PrometheusRule {rule.Key.Namespace}/{rule.Key.Name}: the group field {gate.Name} is ignored, because it "
                    + $"requires Prometheus {gate.Range} (current version: {input.Version})",
            ],
        };

        async Task<(MonitoringDocument Rule, string? Text, string? Fault)> JudgeAsync(MonitoringDocument rule, string text)
        {
            if (IsTooLarge(text))
            {
                return (
                    rule,
                    FormerOf(rule.Key, names[rule]),
                    $"the rules exceed the ConfigMap size limit of {MaxBytes >> 10} KiB. Split the groups across several PrometheusRules"
                );
            }

            if (await FindErrorAsync(text) is not { } fault)
            {
                return live?.GetPostponementReason(names[rule], ResourceDigests.DigestOfRule(text)) is { } why
                    ? (rule, FormerOf(rule.Key, names[rule]), why)
                    : (rule, text, null);
            }

            // Validate the last known good file too, because the Prometheus version may have changed since that file was loaded.
            var kept = FormerOf(rule.Key, names[rule]);
            return (rule, kept is not null && await FindErrorAsync(kept) is null ? kept : null, $"promtool validation failed: {fault}");
        }

        string? FormerOf(ClusterKey rule, string file) => before.TryGetValue(file, out var text) ? RuleFile.Renew(text, rule, input) : null;

        async Task<string?> FindErrorAsync(string text) =>
            await promtool.RulesAsync(input.Version, text, features, cancellationToken) is { IsUnknown: false } fault ? fault.Text : null;
    }

    private static bool IsTooLarge(string text) => Encoding.UTF8.GetByteCount(text) > MaxBytes;
}
