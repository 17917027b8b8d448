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
        var deliveries = new List<AlertDelivery>();
        var settingTexts = new List<string>();
        foreach (var (destination, relabelings) in Destinations)
        {
            deliveries.Add(CreateDelivery(destination, relabelings));
            settingTexts.Add($"{destination} {string.Concat(relabelings.Select(ConfigWriter.Write))}");
        }

        settingTexts.AddRange(ExternalLabels.Select(label => $"{label}"));
        return new([.. rules], [.. recordings], [.. deliveries])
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

    private AlertDelivery CreateDelivery(AlertDestination destination, ConfigMapping[] rules)
    {
        var relabelings = Array.ConvertAll(rules, rule => new AlertRelabeling(rule));
        return new(destination, labels => RelabelOrDrop(AddExternalLabels(labels), relabelings));
    }

    private static AlertLabels? RelabelOrDrop(AlertLabels labels, AlertRelabeling[] relabelings)
    {
        foreach (var relabeling in relabelings)
        {
            var newLabels = relabeling.Apply(labels);
            if (newLabels is null)
            {
                return null;
            }

            labels = newLabels;
        }

        return labels;
    }
}
