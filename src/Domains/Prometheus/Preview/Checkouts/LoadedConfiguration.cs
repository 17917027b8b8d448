using GitOpsOperator.Domains.Prometheus.Preview.Impact;
using static GitOpsOperator.Domains.Prometheus.Spec.ConfigReader;

namespace GitOpsOperator.Domains.Prometheus.Preview.Checkouts;

/// <summary>The configuration that a Prometheus reports, with its defaults filled in and its credentials hidden.</summary>
internal sealed record LoadedConfiguration(string Text, ConfigMapping Global)
{
    public ConfigMapping Settings => new() { { "global", Global }, { "alerting", ReadSection(Text, "alerting") ?? [] } };

    public IEnumerable<string> RuleFiles =>
        ((Read(RemoveJobs(Text)) as ConfigMapping)?[RuleFileList.Key] as ConfigSequence ?? []).Select(GetText).OfType<string>();

    /// <summary>Returns true if the server has another value for an external label. A value with a variable matches any other.</summary>
    public bool HasOtherLabel(string name, string? value) =>
        GetText((Global["external_labels"] as ConfigMapping)?[name]) is { } loadedValue
        && loadedValue != value
        && value?.Contains('$') == false;

    /// <summary>Lists the text of each job, without the fields that it may have inherited from the section <c>global</c>.</summary>
    public IEnumerable<string> ListJobs()
    {
        var defaults = ScrapeChange.ReadDefaults(Text).Values;
        return SplitJobs(Text).Select(job => defaults.Aggregate(job, (text, field) => text.Replace($"\n{field}", "\n")));
    }
}
