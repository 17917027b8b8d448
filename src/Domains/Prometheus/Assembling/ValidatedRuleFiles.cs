using System.Text;
using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Monitoring.Checking;
using GitOpsOperator.Monitoring.Selection;

namespace GitOpsOperator.Domains.Prometheus.Assembling;

/// <summary>
/// Renders rule files and validates each file with promtool. A rejected file keeps its last known good version, so that a mistake in one
/// expression does not disable the other alerts in that file.
/// </summary>
internal static class ValidatedRuleFiles
{
    /// <summary>
    /// The size limit of one PrometheusRule. The limit leaves room in the ConfigMap for the file name and the digest marker.
    /// </summary>
    private const int MaxBytes = PrometheusLimits.MaxRuleMapBytes - (4 << 10);

    /// <summary>Returns the content of each rule file, keyed by file name, and records the rejected rules in the ledger.</summary>
    /// <param name="live">The observed state, or null if the cluster was not observed.</param>
    public static async Task<ImmutableSortedDictionary<string, string>> RenderAsync(
        RenderingInput input,
        PrometheusLedger ledger,
        PrometheusLive? live,
        PromtoolCheck promtool,
        CancellationToken cancellationToken
    )
    {
        var fileNames = RuleFile.AssignFileNames(ListRules(ResourceForm.Current, ResourceForm.LastKnownGood).Select(rule => rule.Key));
        var features = input.Spec["enableFeatures"].Texts;
        var files = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        ledger.AddWarnings(
            from rule in ListRules(ResourceForm.Current)
            from gate in RuleFile.FindUnsupportedFields(input.Version, (MonitoringManifest)rule.Manifest!)
            select $"{rule.Name}: the group field {gate.Name} is ignored, because it requires Prometheus {gate.Range} "
                + $"(current version: {input.Version})"
        );
        await AddValidFilesAsync(ResourceForm.Current, rule => RuleFile.Render((MonitoringManifest)rule.Manifest!, input));

        // Validate the last known good files too, because the Prometheus version may have changed since those files were loaded.
        await AddValidFilesAsync(
            ResourceForm.LastKnownGood,
            rule => RuleFile.EnforceNamespace(ledger.FindRuleFile(rule)!, rule.Key, input)
        );
        return files.ToImmutable();

        IEnumerable<Candidate> ListRules(params ResourceForm[] forms) => ledger.ListResources(forms).Where(PrometheusLedger.IsRule);

        async Task AddValidFilesAsync(ResourceForm form, Func<Candidate, string> render)
        {
            var rules = ListRules(form).Select(rule => (rule.Name, File: fileNames[rule.Key], Text: render(rule))).ToArray();
            var texts = rules.Select(rule => rule.Text).Where(text => !IsTooLarge(text));
            await promtool.PrecheckRulesAsync(input.Version, texts, features, cancellationToken);
            var results = await Task.WhenAll(rules.Select(rule => ValidateAsync(rule.Text)));
            foreach (var (rule, result) in rules.Zip(results))
            {
                // A missing promtool is reported once for the whole configuration.
                if (result is ToolResult.NotChecked skipped && promtool.FindToolVersion(input.Version) is not null)
                {
                    ledger.IsProvisional = true;
                    ledger.AddWarnings([$"{rule.Name} was not validated: {skipped.Reason}"]);
                }

                var error = (result as ToolResult.Invalid)?.Error;
                var mayBePostponed = error is null && form == ResourceForm.Current;
                var reason = mayBePostponed ? live?.GetPostponementReason(rule.File, ResourceDigests.ComputeRuleDigest(rule.Text)) : error;
                if (reason is not null)
                {
                    ledger.Reject(rule.Name, reason);
                }
                else
                {
                    files[rule.File] = rule.Text;
                }
            }
        }

        async Task<ToolResult> ValidateAsync(string text)
        {
            if (IsTooLarge(text))
            {
                return new ToolResult.Invalid(
                    $"the rules exceed the ConfigMap size limit of {MaxBytes >> 10} KiB. "
                        + "Split the groups across several PrometheusRules"
                );
            }

            var result = await promtool.CheckRulesAsync(input.Version, text, features, cancellationToken);
            return result is ToolResult.Invalid invalid ? new ToolResult.Invalid($"promtool validation failed: {invalid.Error}") : result;
        }
    }

    private static bool IsTooLarge(string text) => Encoding.UTF8.GetByteCount(text) > MaxBytes;
}
