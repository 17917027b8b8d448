using GitOpsOperator.Domains.Prometheus.Configuration.Jobs;

namespace GitOpsOperator.Domains.Prometheus.Configuration.Sections;

internal static partial class GlobalSection
{
    public const string PodNamePlaceholder = "$(POD_NAME)";
    private const string RuleFolder = "/etc/prometheus/rules";

    public static ConfigMapping Render(RenderingContext context)
    {
        context.CurrentJobName = "global";
        var spec = context.Spec;
        var global = new ConfigMapping { { "scrape_interval", spec["scrapeInterval"].Text ?? "" } };
        global.CopyNonEmpty("scrape_timeout", spec["scrapeTimeout"]);
        global.AddScrapeProtocols(context, spec["scrapeProtocols"]);
        global.Add("external_labels", RenderExternalLabels(context));
        global.AddGlobalLimits(context);
        global.AddLogFile(context, VersionGates.Global.ScrapeFailureLogFile, spec["scrapeFailureLogFile"]);
        global.AddNameSchemes(context, spec);
        global.Copy(context, VersionGates.Global.ConvertClassicHistograms, spec["convertClassicHistogramsToNHCB"]);
        global.Copy(context, VersionGates.Global.AlwaysScrapeClassicHistograms, spec["scrapeClassicHistograms"]);
        global.Copy(context, VersionGates.Histograms.ScrapeNative, spec["scrapeNativeHistograms"]);
        if (!context.Input.IsAgent)
        {
            global.Add("evaluation_interval", spec["evaluationInterval"].Text ?? "");
        }

        global.Copy(context, VersionGates.Global.RuleQueryOffset, spec["ruleQueryOffset"]);
        global.AddLogFile(context, VersionGates.Global.QueryLogFile, spec["queryLogFile"]);
        return global;
    }

    public static void AddRuntime(ConfigMapping configuration, RenderingContext context)
    {
        if (context.Spec["runtime"] is { Exists: true } settings && context.IsSupportedOrWarn(VersionGates.Global.Runtime))
        {
            var runtime = new ConfigMapping();
            runtime.Copy("gogc", settings["goGC"]);
            configuration.Add("runtime", runtime);
        }
    }

    /// <summary>Adds <c>rule_files</c>. Without a <c>ruleSelector</c>, Prometheus loads no rules.</summary>
    public static void AddRuleFiles(ConfigMapping configuration, RenderingContext context)
    {
        if (context.Spec["ruleSelector"].Exists)
        {
            var globs = context.Input.RuleFolders.Select(folder => $"{RuleFolder}/{folder}/*.yaml");
            configuration.Add("rule_files", ConfigSequence.FromTexts(globs));
        }
    }

    private static ConfigMapping RenderExternalLabels(RenderingContext context)
    {
        var labels = new SortedDictionary<string, string>(StringComparer.Ordinal);
        var input = context.Input;
        var spec = context.Spec;
        var prometheusLabel = spec["prometheusExternalLabelName"].Text ?? "prometheus";
        if (prometheusLabel.Length > 0)
        {
            labels[prometheusLabel] = $"{input.Namespace}/{input.Name}";
        }

        if (GetReplicaLabel(spec) is { Length: > 0 } replicaLabel)
        {
            labels[replicaLabel] = PodNamePlaceholder;
        }

        if (ZoneShards.GetExternalLabel(spec) is { Length: > 0 } zoneLabel)
        {
            labels[zoneLabel] = Sharding.ZonePlaceholder;
        }

        foreach (var (label, value) in spec["externalLabels"].Fields)
        {
            var configuredValue = value.Text ?? "";
            var escapedValue = context.Version.Major < 3 ? EscapeLiteralDollars(configuredValue) : configuredValue;
            if (!labels.TryAdd(label, escapedValue))
            {
                context.Warn($"external label {label} is ignored, because the operator already sets that label. Use a different name");
            }
        }

        return ConfigMapping.FromTexts(labels);
    }

    /// <summary>
    /// Escapes each dollar sign that does not start a variable. The operator enables variable expansion in the external labels of
    /// Prometheus 2, and the expansion must not alter literal dollar signs.
    /// </summary>
    private static string EscapeLiteralDollars(string value) => LiteralDollarRegex().Replace(value, "$$$$");

    /// <summary>Returns the name of the replica label, or an empty string if the label is disabled.</summary>
    public static string GetReplicaLabel(SpecNode spec) => spec["replicaExternalLabelName"].Text ?? "prometheus_replica";

    private static void AddLogFile(this ConfigMapping global, RenderingContext context, VersionGate gate, SpecNode file)
    {
        if (file.NonEmptyText is { } path && context.IsSupportedOrWarn(gate))
        {
            global.Add(gate.Name, LogFiles.GetPath(path));
        }
    }

    [GeneratedRegex(@"\$\$|\$(?![A-Za-z_{(])", RegexOptions.CultureInvariant)]
    private static partial Regex LiteralDollarRegex();
}
