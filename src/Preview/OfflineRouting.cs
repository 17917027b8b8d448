namespace GitOpsOperator.Preview;

/// <summary>Lists the receivers of the alerting rules in a local folder, for the <c>explain KIND/NAME PATH</c> command.</summary>
public static class OfflineRouting
{
    /// <param name="router">The cluster whose routes are explained.</param>
    /// <param name="sources">The rules of all clusters in the folder.</param>
    public static async Task<string> DescribeAsync(
        ClusterKey router,
        IAlertRoutes routes,
        IEnumerable<(ClusterKey Cluster, AlertRuleSet Rules)> sources,
        CancellationToken cancellationToken
    )
    {
        // A Service's selector cannot be read offline, so every Service in the cluster's namespace is assumed to select its pods.
        var senders = sources.Where(source => source.Rules.Deliveries.Any(IsToRouter));
        List<string> lines = [];
        try
        {
            foreach (var (cluster, rules) in senders.Where(source => !source.Rules.Rules.IsEmpty))
            {
                lines.Add($"Receivers of the alerts from {cluster}:");
                foreach (var (title, rule, _) in RuleComparison.PairRules(AlertRuleSet.Empty, rules))
                {
                    lines.AddRange(
                        Describe(title, await rules.Deliveries.First(IsToRouter).RouteAsync(rule!.Labels, routes, cancellationToken))
                    );
                }

                lines.AddRange(rules.Caveats.Select(caveat => $"! {caveat}"));
            }
        }
        catch (AlertRoutingException failure)
        {
            lines.Add($"! receivers are unknown, because {failure.Message}");
        }

        return lines.Count == 0
            ? $"No alerting rule in these manifests sends alerts to {router}."
            : string.Join('\n', lines.Select(MarkdownText.ToPrintable));

        bool IsToRouter(AlertDelivery delivery) => delivery.Destination.Namespace == router.Namespace;
    }

    private static IEnumerable<string> Describe(string alert, AlertRoute route)
    {
        yield return $"  {alert}: {PreviewMessages.DescribeRoute(route, int.MaxValue)}";
        if (route.IsUndelivered)
        {
            yield return "    ! no notification is sent";
        }

        if (!route.MissingLabels.IsEmpty)
        {
            var labels = PreviewMessages.FormatLabels(route.MissingLabels, int.MaxValue);
            yield return $"    other routes require the {labels}, which the alert lacks";
        }
    }
}
