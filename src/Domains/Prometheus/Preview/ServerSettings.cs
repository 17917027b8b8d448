namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <param name="Relabelings">The global relabeling rules, followed by the destination's own.</param>
/// <param name="Connection">See <see cref="AlertDelivery.Connection"/>.</param>
internal sealed record AlertEndpoint(AlertDestination Destination, ConfigMapping[] Relabelings, string Connection = "");

/// <summary>The settings of a Prometheus that determine when its rules run and where their alerts go.</summary>
internal sealed record ServerSettings(
    TimeSpan Interval,
    TimeSpan QueryOffset,
    ImmutableDictionary<string, string> ExternalLabels,
    ImmutableArray<AlertEndpoint> Destinations
)
{
    /// <inheritdoc cref="AlertRuleSet.Caveats"/>
    public ImmutableArray<string> Caveats { get; init; } = [];

    public AlertRuleSet CreateRuleSet(IEnumerable<AlertRule> rules, IEnumerable<RecordingRule> recordings)
    {
        var settingTexts = Destinations
            .Select(endpoint =>
                $"{endpoint.Destination} {endpoint.Connection} {string.Concat(endpoint.Relabelings.Select(ConfigWriter.Write))}"
            )
            .Concat(ExternalLabels.Select(label => $"{label}"))
            .Concat(Caveats);
        return new([.. rules], [.. recordings], [.. Destinations.Select(CreateDelivery)])
        {
            ExternalLabels = ExternalLabels,
            DeliverySettings = string.Join(',', settingTexts.Order(StringComparer.Ordinal)),
            Caveats = Caveats,
        };
    }

    /// <summary>Adds each external label that the alert lacks. A value with <c>$</c> differs between pods.</summary>
    private AlertLabels AddExternalLabels(AlertLabels labels)
    {
        foreach (var (name, value) in ExternalLabels)
        {
            var alertHasLabel = labels.KnownValues.ContainsKey(name) || labels.IsUnknown(name);
            if (!alertHasLabel)
            {
                var differsBetweenPods = value.Contains('$', StringComparison.Ordinal);
                labels = differsBetweenPods ? labels.WithUnknown(name) : labels.With(name, value);
            }
        }

        return labels;
    }

    private AlertDelivery CreateDelivery(AlertEndpoint endpoint)
    {
        var rules = Array.ConvertAll(endpoint.Relabelings, rule => new RelabelRule(rule));
        return new(endpoint.Destination, labels => RelabelRule.ApplyAll(rules, AddExternalLabels(labels)))
        {
            SourceLabels =
            [
                .. rules.SelectMany(rule => rule.IsFilter ? rule.SourceLabels.Add(rule.TargetLabel) : rule.SourceLabels).Except([""]),
            ],
            Connection = endpoint.Connection,
        };
    }
}
