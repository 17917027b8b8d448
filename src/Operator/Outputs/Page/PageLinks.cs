namespace GitOpsOperator.Operator.Outputs.Page;

internal static class PageLinks
{
    public const string Overview = "/";
    public const string Style = "/page.css";
    public const string Script = "/page.js";

    public static string ToOverview(OverviewFilter filter)
    {
        List<string> queryParameters = [];
        if (filter.Phase is { } phase)
        {
            queryParameters.Add($"phase={Uri.EscapeDataString(phase)}");
        }

        if (filter.Text.Length > 0)
        {
            queryParameters.Add($"q={Uri.EscapeDataString(filter.Text)}");
        }

        return queryParameters.Count == 0 ? Overview : $"{Overview}?{string.Join('&', queryParameters)}";
    }

    public static string ToCluster(ClusterKey cluster) =>
        $"/clusters/{Uri.EscapeDataString(cluster.Domain)}/{Uri.EscapeDataString(cluster.Namespace)}/{Uri.EscapeDataString(cluster.Name)}";

    public static string ToPullRequest(PullReport report) => $"/pulls/{Uri.EscapeDataString(report.Repository)}/{report.Pull.Number}";
}
