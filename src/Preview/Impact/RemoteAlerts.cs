namespace GitOpsOperator.Preview.Impact;

/// <summary>The series that a server would no longer send to its destinations.</summary>
/// <param name="Urls">The URL of each destination, which is empty for a Thanos sidecar.</param>
/// <param name="Labels">The labels that all the series have.</param>
/// <param name="IsCertain">False if the series may remain, or if their removal is the purpose of the change.</param>
public sealed record LostExport(
    IReadOnlyList<string> Urls,
    IReadOnlyList<string> Metrics,
    IReadOnlyDictionary<string, string> Labels,
    bool IsCertain
);

/// <summary>Names the alerts that read lost series on a destination that the operator manages.</summary>
internal sealed class RemoteAlerts(IReadOnlyList<(PreviewedCluster Cluster, IAlertSource Source)> sources)
{
    private readonly Dictionary<ClusterKey, AlertRuleSet> _rulesByCluster = [];

    /// <summary>Returns the losses of the destinations' alerts, and the loss itself if unknown rules may also read the series.</summary>
    public async Task<List<AlertLoss>> FollowAsync(AlertLoss loss, CancellationToken cancellationToken)
    {
        if (loss.Export is not { } export)
        {
            return [loss];
        }

        var losses = new List<AlertLoss>();
        var hasUnknownReaders = false;
        foreach (var url in export.Urls)
        {
            var destination = await FindDestinationAsync(url, loss.Cluster?.Namespace, cancellationToken);
            hasUnknownReaders |= destination is not { Rules.ExportsSamples: false };
            if (destination is var (cluster, rules))
            {
                var harm = export.IsCertain
                    ? new(AlertLossKind.AtRisk, "would lose some series", loss.Cause)
                    : AlertLoss.MayNotFire(loss.Cause);
                losses.AddRange(ListReaders(rules, export).Select(rule => harm with { Cluster = cluster, Alert = rule.Name }));
            }
        }

        return hasUnknownReaders || loss.Kind > AlertLossKind.Undecided ? [.. losses, loss with { Export = null }] : losses;
    }

    private static IEnumerable<AlertRule> ListReaders(AlertRuleSet rules, LostExport export)
    {
        var affectedRecordings = new HashSet<RecordingRule>();
        bool IsAffected(AlertRule rule) =>
            export.Metrics.Any(metric => rule.Reads(new(metric, rule, export.Labels))) || affectedRecordings.Any(rule.Reads);

        while (rules.Recordings.Except(affectedRecordings).Where(recording => IsAffected(recording.Rule)).ToList() is [_, ..] recordings)
        {
            affectedRecordings.UnionWith(recordings);
        }

        return rules.Rules.Where(IsAffected);
    }

    /// <summary>Only Prometheus receives samples at this path. The URL must name a Service in its namespace.</summary>
    private async Task<(ClusterKey Cluster, AlertRuleSet Rules)?> FindDestinationAsync(
        string url,
        string? senderNamespace,
        CancellationToken cancellationToken
    )
    {
        if (!Uri.TryCreate(url, UriKind.Absolute, out var uri) || uri.AbsolutePath != "/api/v1/write")
        {
            return null;
        }

        var (service, namespaceName) = uri.Host.Split('.') switch
        {
            [var name] => (name, senderNamespace),
            ([_, _] or [_, _, "svc", ..]) and var names => (names[0], names[1]),
            _ => ("", null),
        };
        var receivers = new List<(ClusterKey, AlertRuleSet)>();
        foreach (var (cluster, source) in sources.Where(item => item.Cluster.Key.Namespace == namespaceName))
        {
            if (!_rulesByCluster.TryGetValue(cluster.Key, out var rules))
            {
                var state = await source.ReadRulesAsync(cluster.Manifest, cluster.Objects, cancellationToken);
                rules = _rulesByCluster[cluster.Key] = state.Proposed ?? state.Active.Value;
            }

            var namesCluster =
                service == "prometheus-operated" || $"-{service}-".Contains($"-{cluster.Key.Name}-", StringComparison.Ordinal);
            receivers.AddRange(rules.ReceivesSamples && namesCluster ? [(cluster.Key, rules)] : []);
        }

        return receivers is [var receiver] ? receiver : null;
    }
}
