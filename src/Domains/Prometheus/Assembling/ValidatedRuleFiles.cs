using System.Text;
using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Domains.Prometheus.Configuration.Rules;
using GitOpsOperator.Monitoring.Checking;
using GitOpsOperator.Monitoring.Selection;

namespace GitOpsOperator.Domains.Prometheus.Assembling;

/// <summary>
/// Renders rule files and validates each file with promtool. A rejected file keeps its last known good version, so that a mistake in one
/// expression does not disable the other alerts in that file.
/// </summary>
internal sealed class ValidatedRuleFiles(RenderingInput input, PrometheusLedger ledger, PrometheusLive? live, PromtoolCheck promtool)
{
    /// <summary>
    /// The size limit of one PrometheusRule. The limit leaves room in the ConfigMap for the file name and the digest marker.
    /// </summary>
    private const int MaxBytes = PrometheusLimits.MaxRuleMapBytes - (4 << 10);

    /// <summary>Returns the content of each rule file, keyed by file name, and records the rejected rules in the ledger.</summary>
    /// <param name="live">The observed state, or null if the cluster was not observed.</param>
    public static Task<ImmutableSortedDictionary<string, string>> RenderAsync(
        RenderingInput input,
        PrometheusLedger ledger,
        PrometheusLive? live,
        PromtoolCheck promtool,
        CancellationToken cancellationToken
    ) => new ValidatedRuleFiles(input, ledger, live, promtool).RenderValidFilesAsync(cancellationToken);

    private IEnumerable<string> Features => input.Spec["enableFeatures"].Texts;

    private async Task<ImmutableSortedDictionary<string, string>> RenderValidFilesAsync(CancellationToken cancellationToken)
    {
        var fileNames = RuleFile.AssignFileNames(ListRules(ResourceForm.Current, ResourceForm.LastKnownGood).Select(rule => rule.Key));
        var contentByFileName = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        ledger.AddWarnings(ListUnsupportedFieldWarnings());

        // Validate the last known good files too, because the Prometheus version may have changed since those files were loaded.
        foreach (var form in new[] { ResourceForm.Current, ResourceForm.LastKnownGood })
        {
            var files = ListRules(form).Select(rule => new RenderedRule(rule.Name, fileNames[rule.Key], RenderText(rule, form))).ToArray();
            foreach (var file in await AcceptOrRejectFilesAsync(files, form, cancellationToken))
            {
                contentByFileName[file.FileName] = file.Text;
            }
        }

        return contentByFileName.ToImmutable();
    }

    private IEnumerable<Candidate> ListRules(params ResourceForm[] forms) => ledger.ListResources(forms).Where(PrometheusLedger.IsRule);

    private IEnumerable<string> ListUnsupportedFieldWarnings() =>
        from rule in ListRules(ResourceForm.Current)
        from gate in RuleFile.FindUnsupportedFields(input.Version, (MonitoringManifest)rule.Manifest!)
        select $"{rule.Name}: the group field {gate.Name} is ignored, because it requires Prometheus {gate.Range} "
            + $"(current version: {input.Version})";

    private string RenderText(Candidate rule, ResourceForm form) =>
        form == ResourceForm.Current
            ? RuleFile.Render((MonitoringManifest)rule.Manifest!, input)
            : RuleFile.EnforceNamespace(ledger.FindRuleFile(rule)!, rule.Key, input);

    /// <summary>Returns the accepted files, and records the rejected files in the ledger.</summary>
    private async Task<List<RenderedRule>> AcceptOrRejectFilesAsync(
        RenderedRule[] files,
        ResourceForm form,
        CancellationToken cancellationToken
    )
    {
        var results = await ValidateFilesAsync(files, cancellationToken);
        var acceptedFiles = new List<RenderedRule>();
        foreach (var (file, toolResult) in files.Zip(results))
        {
            // A missing promtool is reported once for the whole configuration.
            if (toolResult is ToolResult.NotChecked notChecked && promtool.FindToolVersion(input.Version) is not null)
            {
                ledger.IsProvisional = true;
                ledger.AddWarnings([$"{file.ResourceName} was not validated: {notChecked.Reason}"]);
            }

            if (FindRejectionReason(file, form, toolResult) is { } rejectionReason)
            {
                ledger.TryReject(file.ResourceName, rejectionReason);
            }
            else
            {
                acceptedFiles.Add(file);
            }
        }

        return acceptedFiles;
    }

    private string? FindRejectionReason(RenderedRule file, ResourceForm form, ToolResult toolResult)
    {
        if (toolResult is ToolResult.Invalid invalid)
        {
            return invalid.Error;
        }

        return form == ResourceForm.Current ? live?.FindHoldBackReason(file.FileName, ResourceDigests.ComputeRuleDigest(file.Text)) : null;
    }

    private async Task<ToolResult[]> ValidateFilesAsync(RenderedRule[] files, CancellationToken cancellationToken)
    {
        var textsWithinLimit = files.Select(file => file.Text).Where(text => !IsTooLarge(text));
        await promtool.CacheValidRulesInBatchesAsync(input.Version, textsWithinLimit, Features, cancellationToken);
        return await Task.WhenAll(files.Select(file => ValidateFileAsync(file.Text, cancellationToken)));
    }

    private async Task<ToolResult> ValidateFileAsync(string text, CancellationToken cancellationToken)
    {
        if (IsTooLarge(text))
        {
            return new ToolResult.Invalid(
                $"the rules exceed the ConfigMap size limit of {MaxBytes >> 10} KiB. Split the groups across several PrometheusRules"
            );
        }

        var toolResult = await promtool.CheckRulesAsync(input.Version, text, Features, cancellationToken);
        return toolResult is ToolResult.Invalid invalid
            ? new ToolResult.Invalid($"promtool validation failed: {invalid.Error}")
            : toolResult;
    }

    private static bool IsTooLarge(string text) => Encoding.UTF8.GetByteCount(text) > MaxBytes;

    private sealed record RenderedRule(string ResourceName, string FileName, string Text);
}
