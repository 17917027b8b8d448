using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Commands;

/// <summary>Formats the message that is shown instead of a plan when a cluster's manifest has been removed.</summary>
internal static class UnmanagedText
{
    private const string Outcome = "removed from Git: the cluster keeps running but is no longer managed";

    public static string Write(ClusterKey cluster) => $"{cluster}\n  {Outcome}\n";

    public static string WriteMarkdown(ClusterKey cluster) => $"### {MarkdownText.Escape(cluster.ToString())}\n\n{Outcome}\n";
}
