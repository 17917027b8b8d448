using GitOpsOperator.Preview;

namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>The settings of a Prometheus that determine when its rules run and where their alerts go.</summary>
/// <param name="Destinations">Each destination, with the global relabeling rules followed by its own.</param>
internal sealed record ServerSettings(
    TimeSpan Interval,
    TimeSpan QueryOffset,
    ImmutableDictionary<string, string> ExternalLabels,
    ImmutableArray<(AlertDestination Destination, ConfigMapping[] Relabelings)> Destinations
)
{
    /// <inheritdoc cref="AlertRuleSet.Caveats"/>
    public ImmutableArray<string> Caveats { get; init; } = [];

    public AlertRuleSet CreateRuleSet(IEnumerable<AlertRule> rules, IEnumerable<RecordingRule> recordings)
    {
        var destinations = Destinations.Select(entry =>
            $"{entry.Destination} {string.Concat(entry.Relabelings.Select(ConfigWriter.Write))}"
        );
        return new([.. rules], [.. recordings], [.. Destinations.Select(entry => CreateDelivery(entry.Destination, entry.Relabelings))])
        {
            ExternalLabels = ExternalLabels,
            DeliverySettings = string.Join(
                ',',
                destinations.Concat(ExternalLabels.Select(label => $"{label}")).Order(StringComparer.Ordinal)
            ),
            Caveats = Caveats,
        };
    }

    /// <summary>Adds each external label that the alert lacks. A value with <c>$</c> differs between pods.</summary>
    private AlertLabels AddExternalLabels(AlertLabels labels)
    {
        foreach (var (name, value) in ExternalLabels.Where(label => !labels.Known.ContainsKey(label.Key) && !labels.IsUnknown(label.Key)))
        {
            labels = value.Contains('$', StringComparison.Ordinal) ? labels.WithUnknown(name) : labels.With(name, value);
        }

        return labels;
    }

    private AlertDelivery CreateDelivery(AlertDestination destination, ConfigMapping[] rules)
    {
        var relabelings = Array.ConvertAll(rules, rule => new AlertRelabeling(rule));
        return new(
            destination,
            labels =>
                relabelings.Aggregate((AlertLabels?)AddExternalLabels(labels), (result, rule) => result is null ? null : rule.Apply(result))
        );
    }
}
