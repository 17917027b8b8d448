using System.Globalization;
using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Domains.Etcd.Tests.Planning;
using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Bench;

/// <summary>
/// Measures planning, and formatting the comment for a pull request that changes many clusters. The baseline is an empty plan. The planner
/// has no cache, so planning one cluster repeatedly is equivalent to planning many clusters.
/// </summary>
/// <remarks>
/// A plan renders each object once to compute its hash, regardless of the number of steps. That accounts for half the time of a plan that
/// scales from three to five members.
/// </remarks>
internal static class PlanBench
{
    private const int AtRest = 10_000;
    private const int Growing = 1000;
    private const int Reviewed = 200;

    /// <summary>GitHub's limit for the length of a comment.</summary>
    private const int MaxCommentLength = 65_536;

    public static void Run()
    {
        var live = Scene.AtRestAsRendered(Scene.Desired(3));
        Measure.Head("Planning for three-member clusters");
        var idle = Measure.Print($"{AtRest} converged clusters", () => Plan(3, AtRest, live));
        Measure.Print($"{Growing} clusters scaling to 5 members", () => Plan(5, Growing, live), idle * Growing / AtRest, "converged");

        Measure.Head($"Reviewing a pull request that changes {Reviewed} clusters");
        var plans = Measure.Print("plans, 3 → 5 members", () => Plan(5, Reviewed, live));
        var review = new Review
        {
            Head = new string('a', 40),
            ClustersInAll = Reviewed,
            Clusters =
            [
                .. Enumerable
                    .Range(0, Reviewed)
                    .Select(number => new ClusterReview(
                        new("etcd", "default", string.Create(CultureInfo.InvariantCulture, $"orders-{number}")),
                        DocumentChange.Changed,
                        [new FieldChange("spec.size", "3", "5")],
                        EtcdForecast.Unfold(Scene.Desired(5), live)
                    )),
            ],
        };
        Measure.Print("comment", () => $"{ReviewMarkdown.Write(review, MaxCommentLength).Length} characters", plans, "plans");
    }

    private static string Plan(int size, int count, Domains.Etcd.Live.EtcdLive live)
    {
        var steps = 0;
        for (var i = 0; i < count; i++)
        {
            steps += EtcdForecast.Unfold(Scene.Desired(size), live).Steps.Length;
        }

        return $"{steps} steps";
    }
}
