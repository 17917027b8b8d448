using GitOpsOperator.Reconcile.Status;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Verdicts;

[Tier(Tier.Test)]
public sealed class ReplacementProgressTests
{
    [Fact]
    public void Storage_class_change_is_shown_as_a_replacement_with_a_stable_total()
    {
        using var cluster = new ClusterScenario("converged");
        var reports = new List<ClusterReport>();
        cluster.AfterEachSecond = () => reports.Add(cluster.Day.Report!);

        cluster.Run(new("{storage: {storageClassName: fast}}"));

        var history = string.Join('\n', reports.Select(report => $"{report.Summary}: {report.Progress}").Distinct());
        Assert.True(reports.Select(report => report.Progress?.Total).OfType<int>().Distinct().Count() == 1, history);
        Assert.Contains("replacing members, 3 of 3 remaining", history, StringComparison.Ordinal);
        Assert.DoesNotMatch("restarting|scaling", history);
    }
}
