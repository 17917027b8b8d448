namespace GitOpsOperator.Preview.Impact;

/// <summary>Names the alerts that read lost series on a destination that the operator manages.</summary>
internal sealed class RemoteAlerts(IReadOnlyList<(PreviewedCluster Cluster, IAlertSource Source)> sources)
{
    private readonly Dictionary<ClusterKey, AlertRuleSet> _rulesByCluster = [];

    /// <summary>Returns the losses of the destinations' alerts, and the loss itself if unknown rules may also read the series.</summary>
    public async Task<List<AlertLoss>> FollowAsync(AlertLoss loss, CancellationToken cancellationToken)
    {
        if (loss.Exports is [])
        {
            return [loss];
        }

        var losses = new List<AlertLoss>();
        var hasUnknownReaders = false;
        foreach (var (export, url) in loss.Exports.SelectMany(export => export.Urls, (export, url) => (export, url)))
        {
            var destination = await FindDestinationAsync(url, loss.Cluster?.Namespace, cancellationToken);
            hasUnknownReaders |= destination is not { Rules.ExportsSamples: false };
            if (destination is var (cluster, rules))
            {
                var harm = export.IsCertain
                    ? new(AlertLossKind.AtRisk, "would lose some series", loss.Cause)
                    : AlertLoss.MayNotFire(loss.Cause);
                losses.AddRange(export.ListAlerts(rules).Select(rule => harm with { Cluster = cluster, Alert = rule.Name }));
            }
        }

        return hasUnknownReaders || loss.Kind > AlertLossKind.Undecided ? [.. losses, loss with { Exports = [] }] : losses;
    }

    /// <summary>The URL must name the Service of a Prometheus, because other servers such as VictoriaMetrics use the same path.</summary>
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

            receivers.AddRange(rules.ReceivingServices.Contains(service) ? [(cluster.Key, rules)] : []);
        }

        return receivers is [var receiver] ? receiver : null;
    }
}
