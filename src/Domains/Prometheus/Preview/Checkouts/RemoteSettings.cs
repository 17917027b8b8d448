using System.CommandLine;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Specs.Text;
using GitOpsOperator.Specs.Values;
using static GitOpsOperator.Domains.Prometheus.Spec.ConfigReader;

namespace GitOpsOperator.Domains.Prometheus.Preview.Checkouts;

/// <summary>Reads the settings for <c>preview</c> from the flags and the server. Thanos and Mimir report no configuration.</summary>
internal sealed class RemoteSettings
{
    private const string RelabelKey = "alert_relabel_configs";

    private readonly Option<string?> _intervalOption = new("--evaluation-interval")
    {
        Description = "Interval of the groups that set none. Defaults to the server's setting, or to 1m",
        HelpName = "DURATION",
    };
    private readonly Option<string[]> _labelsOption = new("--external-label")
    {
        Description = "External label to add to alerts. Can be repeated",
        HelpName = "NAME=VALUE",
    };
    private readonly Option<string?> _fileOption = new("--prometheus-config")
    {
        Description = "File with the global and alerting sections to use instead of the server's, including alert relabeling",
        HelpName = "FILE",
    };

    public IEnumerable<Option> Options => [_intervalOption, _labelsOption, _fileOption];

    /// <summary>True if the server has reported its configuration, which only Prometheus does. Null if it was not asked.</summary>
    public bool? IsPrometheus { get; private set; }

    /// <param name="loaded">Null if the server was not asked, or did not report its configuration.</param>
    public (ServerSettings Settings, string? Note) Read(LoadedConfiguration? loaded, bool isOffline, bool hasFailed, ParseResult parsed)
    {
        const string Caveat = "the receivers may differ, because the external labels and the alert relabeling are unknown";
        var fileText = RemoteServerOptions.ReadFile(parsed, _fileOption);
        var isFromServer = fileText is null;
        var configuration = fileText is null ? loaded?.Settings : ParseConfigurationFile(fileText);
        IsPrometheus = isFromServer && !isOffline ? configuration is not null : null;

        var settings = CreateSettings(configuration, parsed, isFromServer);
        var note = ListAlertmanagers(configuration).Count switch
        {
            _ when configuration is null => DescribeAssumedSettings(settings),
            0 when isFromServer => "this Prometheus sends no alerts, because its configuration lists no Alertmanager",
            > 1 when isFromServer => "the preview assumes that all Alertmanagers of this Prometheus have the same routes",
            _ => null,
        };
        return hasFailed ? (settings with { Caveats = [Caveat] }, null) : (settings, note);
    }

    /// <summary>Reads both versions of the settings in a checkout.</summary>
    public (ServerSettings Before, ServerSettings After) ReadChange(ConfigMapping before, ConfigMapping after, ParseResult parsed)
    {
        var newSettings = CreateSettings(after, parsed, isFromServer: false);
        var losesAlertmanagers = ListAlertmanagers(before).Count > 0 && ListAlertmanagers(after).Count == 0;
        return (
            CreateSettings(before, parsed, isFromServer: false),
            losesAlertmanagers ? newSettings with { Destinations = [] } : newSettings
        );
    }

    private ServerSettings CreateSettings(ConfigMapping? configuration, ParseResult parsed, bool isFromServer)
    {
        var global = configuration?["global"] as ConfigMapping ?? [];
        var labels = ReadExternalLabels(global, parsed);
        var configuredInterval = ParseInterval(parsed) ?? GetDuration(global["evaluation_interval"]);
        var interval = configuredInterval > TimeSpan.Zero ? configuredInterval.Value : TimeSpan.FromMinutes(1);
        var alerting = configuration?["alerting"];
        var destinations = ListAlertmanagers(configuration)
            .DefaultIfEmpty([])
            .Select(alertmanager => new AlertEndpoint(
                new(Namespace: "", "Alertmanager"),
                ListRelabelRules(alerting, alertmanager, isFromServer),
                ConfigWriter.Write(
                    alertmanager.Without(RelabelKey).Without("timeout").With("api_version", alertmanager["api_version"] ?? "v2")
                )
            ));
        return new ServerSettings(interval, GetDuration(global["rule_query_offset"]) ?? default, labels, [.. destinations]);
    }

    private static List<ConfigMapping> ListAlertmanagers(ConfigMapping? configuration) =>
        [.. ListItems(configuration?["alerting"], "alertmanagers")];

    private string DescribeAssumedSettings(ServerSettings settings) =>
        $"the server reports no configuration, so the preview assumes an interval of {Duration.Format(settings.Interval)}, "
        + $"{Plural.Format(settings.ExternalLabels.Count, "external label")}, no query offset and no alert relabeling. "
        + $"To change this, set {_fileOption.Name}";

    private ImmutableDictionary<string, string> ReadExternalLabels(ConfigMapping global, ParseResult parsed)
    {
        var configuredLabels = global["external_labels"] as ConfigMapping ?? [];
        var labelFlags = parsed.GetValue(_labelsOption) ?? [];
        return configuredLabels
            .ToImmutableDictionary(label => label.Key, label => GetText(label.Value) ?? "")
            .SetItems(labelFlags.Select(ParseLabel));
    }

    private ConfigMapping ParseConfigurationFile(string fileText) =>
        Spec.ConfigReader.Read(fileText) as ConfigMapping
        ?? throw new CommandException($"{_fileOption.Name}: the file is not a valid YAML mapping. Use the format of prometheus.yml");

    private static ConfigMapping[] ListRelabelRules(ConfigNode? alerting, ConfigMapping alertmanager, bool isFromServer)
    {
        var rules = ListItems(alerting, RelabelKey).Concat(ListItems(alertmanager, RelabelKey));
        return isFromServer ? [.. rules.Select(RestoreEmptyValues)] : [.. rules];
    }

    /// <summary>Prometheus prints the defaults of these two fields, and omits a field that is empty.</summary>
    private static ConfigMapping RestoreEmptyValues(ConfigMapping rule) =>
        rule.With("separator", rule["separator"] ?? "").With("replacement", rule["replacement"] ?? "");

    private TimeSpan? ParseInterval(ParseResult parsed) =>
        parsed.GetValue(_intervalOption) switch
        {
            null => null,
            var text when TimeoutOption.ParseDuration(text) is { Ticks: > 0 } interval => interval,
            var text => throw new CommandException($"{_intervalOption.Name}: invalid duration '{text}'. Use a value such as 30s"),
        };

    private KeyValuePair<string, string> ParseLabel(string text) =>
        text.Split('=', 2) is [{ Length: > 0 } name, var value]
            ? new(name, value)
            : throw new CommandException($"{_labelsOption.Name}: invalid label '{text}'. Use NAME=VALUE");
}
