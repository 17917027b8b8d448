namespace GitOpsOperator.Domains.Prometheus.Planning;

/// <summary>
/// Lists the names of the jobs and rule files that differ between two configurations. The changed values are not listed, because they may
/// be sensitive.
/// </summary>
public static class ConfigurationChanges
{
    public static ImmutableArray<string> ListChanges(PrometheusFiles previous, PrometheusFiles desired)
    {
        var jobsBefore = previous.ListJobNames(except: desired).ToHashSet();
        var jobsAfter = desired.ListJobNames(except: previous).ToHashSet();
        var rulesBefore = previous.ListRuleFiles();
        var rulesAfter = desired.ListRuleFiles();
        var changedRules = rulesAfter.Where(file => rulesBefore.TryGetValue(file.Key, out var text) && text != file.Value);
        var hasChangedSettings = previous.Shards[0].Digest != desired.Shards[0].Digest && jobsBefore.SetEquals(jobsAfter);
        List<string> changes =
        [
            .. jobsAfter.Except(jobsBefore).Order(StringComparer.Ordinal).Select(job => $"job added: {job}"),
            .. jobsBefore.Except(jobsAfter).Order(StringComparer.Ordinal).Select(job => $"job removed: {job}"),
            .. rulesAfter.Keys.Except(rulesBefore.Keys).Order(StringComparer.Ordinal).Select(file => $"rules added: {file}"),
            .. rulesBefore.Keys.Except(rulesAfter.Keys).Order(StringComparer.Ordinal).Select(file => $"rules removed: {file}"),
            .. changedRules.Select(file => $"rules changed: {file.Key}"),
        ];
        if (previous.Shards.Length != desired.Shards.Length)
        {
            changes.Add($"shards {previous.Shards.Length} -> {desired.Shards.Length}");
        }

        if (hasChangedSettings)
        {
            changes.Add("job settings or global settings changed");
        }

        return [.. changes];
    }
}
