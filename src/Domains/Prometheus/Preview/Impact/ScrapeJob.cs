using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Domains.Prometheus.Preview.Impact;

/// <summary>
/// One job of a configuration that <see cref="ConfigWriter"/> has written. Fields are compared as text and parsed on demand, because
/// parsing thousands of jobs takes seconds.
/// </summary>
/// <param name="defaults">The text of each field of the section <c>global</c> that jobs inherit.</param>
internal sealed partial class ScrapeJob(string text, Dictionary<string, string> defaults)
{
    public const string IntervalLabel = "__scrape_interval__";
    public const string TimeoutLabel = "__scrape_timeout__";

    private const string NamespaceLabel = "__meta_kubernetes_namespace";

    /// <summary>The fields whose effect the analysis computes, and those that cannot remove a series. Any other one can.</summary>
    private static readonly HashSet<string> UnderstoodFields =
    [
        .. (
            "job_name relabel_configs metric_relabel_configs honor_labels scheme metrics_path scrape_interval scrape_timeout sample_limit "
            + "target_limit label_limit label_name_length_limit label_value_length_limit body_size_limit keep_dropped_targets "
            + "track_timestamps_staleness scrape_failure_log_file enable_compression enable_http2"
        ).Split(' '),
    ];

    private static readonly string[] ShardLabels = ["__tmp_disable_sharding", "__tmp_current_shard"];

    public string Text => text;

    public string Name { get; } = ReadScalar(NameRegex().Match(text).Value) ?? "";

    /// <summary>The monitor as <c>KIND NAMESPACE/NAME</c>, or else the job's name.</summary>
    public string Title => field ??= FormatTitle(Name);

    public TimeSpan Interval => GetDuration(Fields, "scrape_interval") ?? TimeSpan.FromMinutes(1);

    public TimeSpan Timeout =>
        new[]
        {
            Interval,
            GetDuration(Fields, "scrape_timeout")
                ?? new[] { GetDuration(defaults, "scrape_interval"), TimeSpan.FromSeconds(10) }.Min()!.Value,
        }.Min();

    public bool HonorsLabels => GetText("honor_labels") == "true";

    public bool IsStatic => DiscoveryFields.ToList() is ["static_configs"];

    public RelabelRule[] MetricRules => field ??= [.. ListItems("metric_relabel_configs").Select(rule => new RelabelRule(rule))];

    private Dictionary<string, string> Fields => field ??= SplitFields($"  {text[2..]}", new(defaults));

    /// <summary>Without the rules that assign targets to shards, the job keeps the targets of all shards.</summary>
    private RelabelRule[] TargetRules =>
        field ??= [
            .. ListItems("relabel_configs")
                .Select(rule => new RelabelRule(rule))
                .Where(rule => !rule.SourceLabels.Intersect(ShardLabels).Any()),
        ];

    private Lazy<KubernetesScope?> Scope => field ??= new(ReadKubernetesDiscovery);

    private IEnumerable<string> DiscoveryFields => Fields.Keys.Where(IsDiscovery);

    /// <summary>The labels that Prometheus gives to each discovered target that lacks them.</summary>
    private Dictionary<string, string> DefaultLabels =>
        field ??= new(
            from parameter in GetNode("params") as ConfigMapping ?? []
            select KeyValuePair.Create(
                $"__param_{parameter.Key}",
                ConfigReader.GetText((parameter.Value as ConfigSequence)?.FirstOrDefault()) ?? ""
            )
        )
        {
            ["job"] = Name,
            ["__scheme__"] = GetText("scheme") ?? "http",
            ["__metrics_path__"] = GetText("metrics_path") ?? "/metrics",
            [IntervalLabel] = Duration.Format(Interval),
            [TimeoutLabel] = Duration.Format(Timeout),
        };

    public static string FormatTitle(string jobName) => RenderingWithValues.FindMonitorName(jobName) ?? $"the job {jobName}";

    /// <summary>Adds the text of each field that is indented by two spaces.</summary>
    public static Dictionary<string, string> SplitFields(string section, Dictionary<string, string> textsByField)
    {
        foreach (Match match in FieldRegex().Matches(section))
        {
            textsByField[match.Groups["name"].Value] = match.Value;
        }

        return textsByField;
    }

    public string? GetText(string field) => ReadScalar(Fields.GetValueOrDefault(field));

    public bool HasSameField(ScrapeJob other, string field) => Fields.GetValueOrDefault(field) == other.Fields.GetValueOrDefault(field);

    public bool SelectsSameTargets(ScrapeJob other) =>
        Name == other.Name
        && HasSameDiscovery(other)
        && ((string[])["relabel_configs", "scheme", "metrics_path"]).All(field => HasSameField(other, field));

    /// <summary>Returns a field that can make a scrape fail or return other series, and that differs from the previous job.</summary>
    public string? FindUnpredictableField(ScrapeJob previous) =>
        previous
            .Fields.Keys.Union(Fields.Keys)
            .FirstOrDefault(field =>
                !UnderstoodFields.Contains(field) && !IsDiscovery(field) && !HasSameField(previous, field) && !AcceptsMore(previous, field)
            );

    /// <summary>An exporter's own timestamps can be too old for a query to find.</summary>
    private static bool AcceptsMore(ScrapeJob previous, string field) =>
        field switch
        {
            "fallback_scrape_protocol" => previous.GetText(field) is null,
            "honor_timestamps" => previous.GetText(field) != "false",
            _ => false,
        };

    /// <summary>Returns true if a series can have another value for a label than its target has.</summary>
    public bool MayOverride(string label) => HonorsLabels || MetricRules.Any(rule => rule.MayWrite(label));

    /// <summary>Returns a target's labels, including the internal ones, or null if the job drops the target.</summary>
    public AlertLabels? Relabel(AlertLabels discovered) =>
        RelabelRule.ApplyAll(TargetRules, discovered) is { } labels && labels.Find("__address__") is { Length: > 0 } address
            ? labels.With("instance", labels.KnownValues.GetValueOrDefault("instance", address))
            : null;

    /// <summary>Identifies the request for a target's samples.</summary>
    public static string GetUrl(AlertLabels? labels) =>
        labels?.ToKey(["__scheme__", "__address__", "__metrics_path__", .. ListParameters(labels).Order(StringComparer.Ordinal)]) ?? "";

    /// <summary>Lists the requests for the static targets of a job, after the relabeling of this job.</summary>
    public IEnumerable<string> ListStaticUrls(ScrapeJob owner) => owner.ListStaticTargets().Select(Relabel).Select(GetUrl);

    /// <summary>Predicts the discovered targets from those of other jobs. Kubernetes gives a pod the same labels in each job.</summary>
    public IEnumerable<AlertLabels> Discover(IEnumerable<AlertLabels> discovered) =>
        IsStatic ? ListStaticTargets()
        : Scope.Value is null ? []
        : from labels in discovered
        where labels.Find(NamespaceLabel) is { Length: > 0 } name && MayDiscoverIn(name)
        select AddDefaultLabels(
            labels.Without(["job", "__scheme__", "__metrics_path__", IntervalLabel, TimeoutLabel, .. ListParameters(labels)])
        );

    /// <summary>Predicts this job's discovered targets from those of its predecessor. Returns null if they are unrelated.</summary>
    public IEnumerable<AlertLabels>? Rediscover(ScrapeJob previous, IEnumerable<AlertLabels> discovered)
    {
        if (HasSameDiscovery(previous) && !IsStatic)
        {
            return discovered.Select(labels => AddDefaultLabels(labels.Without([.. previous.ListDefaultedLabels(labels)])));
        }

        return IsStatic || (Scope.Value is { } scope && scope.Settings == previous.Scope.Value?.Settings) ? Discover(discovered) : null;
    }

    /// <summary>Returns true if the job searches Kubernetes for targets in a namespace.</summary>
    public bool MayDiscoverIn(string? namespaceName) =>
        Scope.Value is { Namespaces: var names } && (names.Length == 0 || names.Contains(namespaceName));

    public bool HasSameDiscovery(ScrapeJob other) => DiscoveryFields.Union(other.DiscoveryFields).All(field => HasSameField(other, field));

    /// <summary>Prometheus has its own format for durations, so they are compared by value.</summary>
    private IEnumerable<string> ListDefaultedLabels(AlertLabels labels) =>
        from label in DefaultLabels
        let value = labels.Find(label.Key)
        where
            value == label.Value
            || (
                label.Key is IntervalLabel or TimeoutLabel
                && PrometheusDuration.TryParse(value, out var duration)
                && Duration.Format(duration) == label.Value
            )
        select label.Key;

    private static IEnumerable<string> ListParameters(AlertLabels labels) =>
        labels.KnownValues.Keys.Where(name => name.StartsWith("__param_", StringComparison.Ordinal));

    private IEnumerable<AlertLabels> ListStaticTargets() =>
        from config in ListItems("static_configs")
        let labels = (config["labels"] as ConfigMapping ?? []).ToImmutableDictionary(
            label => label.Key,
            label => ConfigReader.GetText(label.Value) ?? ""
        )
        from address in (config["targets"] as ConfigSequence ?? []).Select(ConfigReader.GetText)
        select AddDefaultLabels(AlertLabels.From(labels).With("__address__", address ?? ""));

    private KubernetesScope? ReadKubernetesDiscovery()
    {
        if (DiscoveryFields.ToList() is not ["kubernetes_sd_configs"] || ListItems("kubernetes_sd_configs").ToList() is not [var discovery])
        {
            return null;
        }

        var namespaces = (discovery["namespaces"] as ConfigMapping)?["names"] as ConfigSequence ?? [];
        return new(ConfigWriter.Write(discovery.Without("namespaces")), [.. namespaces.Select(ConfigReader.GetText)]);
    }

    private AlertLabels AddDefaultLabels(AlertLabels labels) =>
        DefaultLabels.Aggregate(labels, (result, label) => result.Find(label.Key) == "" ? result.With(label.Key, label.Value) : result);

    private ConfigNode? GetNode(string field) => Fields.TryGetValue(field, out var fieldText) ? ParseField(fieldText) : null;

    private IEnumerable<ConfigMapping> ListItems(string field) => (GetNode(field) as ConfigSequence ?? []).OfType<ConfigMapping>();

    private static bool IsDiscovery(string field) => field == "static_configs" || field.EndsWith("_sd_configs", StringComparison.Ordinal);

    private static TimeSpan? GetDuration(Dictionary<string, string> fields, string field) =>
        PrometheusDuration.TryParse(ReadScalar(fields.GetValueOrDefault(field)), out var duration) && duration > TimeSpan.Zero
            ? duration
            : null;

    private static string? ReadScalar(string? fieldText) =>
        fieldText?.Split(": ", 2) is [_, var value] && !value.StartsWith('"')
            ? value.TrimEnd()
            : ConfigReader.GetText(ParseField(fieldText));

    private static ConfigNode? ParseField(string? fieldText) =>
        fieldText is null ? null : (ConfigParser.Parse(fieldText) as ConfigMapping)?.First().Value;

    [GeneratedRegex(@"(?<=^[- ] )job_name: .*", RegexOptions.Multiline)]
    private static partial Regex NameRegex();

    [GeneratedRegex(@"^  (?<name>\w+):.*\n(?>(?:  [- ].*\n)*)", RegexOptions.Multiline)]
    private static partial Regex FieldRegex();

    /// <param name="Namespaces">Empty if targets are discovered in all namespaces.</param>
    private sealed record KubernetesScope(string Settings, string?[] Namespaces);
}
