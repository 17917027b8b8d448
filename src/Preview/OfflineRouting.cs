using GitOpsOperator.Specs.Text;

namespace GitOpsOperator.Preview;

/// <summary>Lists the receivers of the alerting rules in a local folder, for the <c>explain KIND/NAME PATH</c> command.</summary>
public static class OfflineRouting
{
    /// <param name="router">The cluster whose routes are explained.</param>
    /// <param name="sources">The rules of all clusters in the folder.</param>
    public static string DescribeReceivers(
        ClusterKey router,
        IAlertRoutes routes,
        IEnumerable<(ClusterKey Cluster, AlertRuleSet Rules)> sources
    )
    {
        List<string> lines = [];
        foreach (var (cluster, ruleSet) in sources)
        {
            // A Service's selector cannot be read offline, so every Service in the cluster's namespace is assumed to select its pods.
            var deliveryToRouter = ruleSet.Deliveries.FirstOrDefault(delivery => delivery.Destination.Namespace == router.Namespace);
            if (deliveryToRouter is null || ruleSet.Rules.IsEmpty)
            {
                continue;
            }

            var path = new AlertPath([new(deliveryToRouter, routes, UnknownReason: "")], caveats: []);
            lines.Add($"Receivers of the alerts from {cluster}:");
            foreach (var (title, rule, _) in RuleComparison.PairRules(AlertRuleSet.Empty, ruleSet))
            {
                lines.AddRange(DescribeAlertRoute(title, path.Route(rule!.Labels)));
            }

            lines.AddRange(ruleSet.Caveats.Select(caveat => $"! {caveat}"));
        }

        return lines.Count == 0
            ? $"No alerting rule in these manifests sends alerts to {router}."
            : string.Join('\n', lines.Select(MarkdownText.ToPrintable));
    }

    private static IEnumerable<string> DescribeAlertRoute(string alertName, AlertRoute route)
    {
        yield return $"  {alertName}: {PreviewMessages.DescribeRoute(route, maxNames: int.MaxValue)}";
        if (route.IsUndelivered)
        {
            yield return "    ! no notification is sent";
        }

        if (!route.MissingLabels.IsEmpty)
        {
            var labels = PreviewMessages.FormatLabels(route.MissingLabels, maxNames: int.MaxValue);
            yield return $"    other routes require the {labels}, which the alert lacks";
        }
    }
}
