using GitOpsOperator.Monitoring.Preview;
using GitOpsOperator.Specs.Checkouts;
using GitOpsOperator.Specs.Yaml;
using static GitOpsOperator.Domains.Prometheus.Spec.ConfigReader;

namespace GitOpsOperator.Domains.Prometheus.Preview.Checkouts;

/// <summary>A part of a server's configuration in the format of Prometheus: a plain file, a monitor, or the server's manifest.</summary>
/// <param name="Name">Identifies the source in both versions of a checkout.</param>
internal sealed partial record ScrapeSource(string Name, string Path, ConfigMapping Configuration)
{
    public const string JobsKey = "scrape_configs";

    private static readonly string[] ComparedSections = ["global", "alerting", JobsKey];

    public string Text { get; } = ConfigWriter.Write(Configuration);

    /// <summary>The reason why a monitor cannot be rendered, or null. Its spec then takes the place of its jobs.</summary>
    public string? Error { get; init; }

    /// <summary>Lists the values that a comparison of this source accounts for.</summary>
    public CheckoutReport Report { get; init; } = CheckoutReport.Empty;

    /// <summary>True if the source has settings that apply to all jobs or alerts.</summary>
    public bool HasSettings => Configuration["global"] is not null || Configuration["alerting"] is not null;

    public IEnumerable<string> JobNames => ListItems(Configuration, JobsKey).Select(job => GetText(job["job_name"]) ?? "");

    /// <summary>Promtail's configuration has the same keys.</summary>
    public static bool MayBeIn(CheckoutFile file) =>
        (AlertingText.HasScrapeSettings(file.Text) || file.Roots.Any(root => root.FindText("kind") is "Secret"))
        && !LogCollectorRegex().IsMatch(file.Text);

    /// <summary>Finds the configurations and job lists in plain files, ConfigMaps and Secrets.</summary>
    public static IEnumerable<ScrapeSource> ReadFiles(CheckoutVersion version) =>
        from file in AlertingText.ListYamlFiles(version)
        where !AlertingText.HoldsVariables(file) && MayBeIn(file)
        from root in ListRoots(file).Where(IsSource).Index()
        let content = ConfigParser.Convert(root.Item)
        let configuration = content as ConfigMapping ?? new() { { JobsKey, content } }
        select new ScrapeSource($"{file.Origin?.Name ?? file.Path} {root.Index}", file.Path, configuration)
        {
            Report = CheckoutReport.Compare(file, root.Item is YamlSequence ? [root.Item] : ComparedSections.Select(root.Item.FindField)),
        };

    public static IEnumerable<YamlNode> ListRoots(CheckoutFile file)
    {
        var embeddedFiles =
            from root in file.Roots
            where root.FindText("kind") is "ConfigMap" or "Secret"
            from value in CheckoutFile.ListNodes(root).OfType<YamlScalar>()
            select file.GetOrParseEmbeddedFile(value);
        return embeddedFiles
            .OfType<CheckoutFile>()
            .Prepend(file)
            .Where(item => !item.SyntaxErrors.Any() && !AlertingText.IsTemplate(item.Text))
            .SelectMany(item => item.Roots);
    }

    public static bool IsSource(YamlNode root) =>
        root is YamlSequence list
            ? list.Items.Exists(job => job.FindField("job_name") is not null)
            : root.FindField(JobsKey) is not null || (root.FindField("rule_files") is not null && root.FindField("tests") is null);

    [GeneratedRegex(@"\b(?:pipeline_stages|__path__)\b")]
    private static partial Regex LogCollectorRegex();
}
