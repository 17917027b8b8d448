using GitOpsOperator.Monitoring.Preview;
using GitOpsOperator.Specs.Checkouts;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Prometheus.Preview.Checkouts;

/// <summary>Reads <c>rule_files</c> from a Prometheus configuration in a checkout.</summary>
internal sealed record RuleFileList(CheckoutFile File, YamlNode Root)
{
    public const string Key = "rule_files";

    public string Path => GetPath(File);

    public YamlNode? Node => Root.FindField(Key);

    public IEnumerable<YamlScalar> Patterns => (Node as YamlSequence)?.Items.OfType<YamlScalar>() ?? [];

    /// <summary>The entries that promtool would resolve in the checkout.</summary>
    public List<RuleFileEntry> RelativeEntries =>
        field ??= [
            .. from pattern in Patterns
            where File.Origin is null && File.Roots.Contains(Root) && !pattern.Text.StartsWith('/')
            select new RuleFileEntry(Path, pattern.Text, IsExact: true),
        ];

    public static List<RuleFileList> ReadAll(CheckoutVersion version) =>
        [
            .. from file in AlertingText.ListYamlFiles(version)
            where AlertingText.HasScrapeSettings(file.Text)
            from root in ScrapeSource.ListRoots(file).OfType<YamlMapping>()
            select new RuleFileList(file, root),
        ];

    /// <summary>A rendered ConfigMap counts as a folder, whose files are its keys.</summary>
    public static string GetPath(CheckoutFile file) =>
        file.Origin?.Name.Split('(', ')') is [var holder, var key, var environment] ? $"{holder.TrimEnd()}{environment}/{key}" : file.Id;
}
