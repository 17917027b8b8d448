using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Commands;

/// <summary>Formats the message that replaces the plan for a cluster whose manifest was removed.</summary>
internal static class UnmanagedText
{
    private const string Outcome = "no longer in git: keeps running, and is no longer managed";

    public static string Write(ClusterKey cluster) => $"{cluster}\n  {Outcome}\n";

    public static string WriteMarkdown(ClusterKey cluster) => $"### {MarkdownText.Escape(cluster.ToString())}\n\n{Outcome}\n";
}
