using GitOpsOperator.Operator.State;

namespace GitOpsOperator.Operator.Outputs.Page;

internal static class PageLinks
{
    public const string Overview = "/";
    public const string Style = "/page.css";
    public const string Script = "/page.js";

    public static string ToOverview(OverviewFilter filter) =>
        (filter.Text, filter.Phase) switch
        {
            ("", null) => Overview,
            ("", var phase) => $"{Overview}?phase={phase}",
            (var text, null) => $"{Overview}?q={Uri.EscapeDataString(text)}",
            var (text, phase) => $"{Overview}?phase={phase}&q={Uri.EscapeDataString(text)}",
        };

    public static string ToCluster(ClusterKey cluster) =>
        $"/clusters/{Uri.EscapeDataString(cluster.Domain)}/{Uri.EscapeDataString(cluster.Namespace)}/{Uri.EscapeDataString(cluster.Name)}";

    public static string ToPullRequest(OpenPull pull) => $"/pulls/{Uri.EscapeDataString(pull.Repository)}/{pull.Number}";
}
