using GitOpsOperator.Domains.Etcd.Faults;
using GitOpsOperator.Reconcile.Decisions;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Verdicts;

/// <summary>
/// Changes every field of a manifest from every lifecycle state. The plans come from the real observer, and the outcomes come from the real
/// reconcile loop in a simulation that is independent of the planner's model.
/// </summary>
public sealed class PlanVerdictTests
{
    private static readonly (string State, string Change)[] Sample = [("hibernated", "resumption"), ("imported", "larger volumes")];

    public static TheoryData<string> States => [.. ClusterScenario.States.Keys];

    public static IEnumerable<TheoryDataRow<string, string>> Product() =>
        (
            from state in ClusterScenario.States.Keys
            from change in FieldChanges.All.Keys
            where CanComplete(state, change)
            select new TheoryDataRow<string, string>(state, change)
        )
            .SampleCovering(row => row.Data.Item1, row => row.Data.Item2)
            .LongUnless(row => Sample.Contains(row.Data));

    [Fact]
    public void Every_manifest_field_has_a_change() =>
        Assert.Empty(
            ManifestFields
                .ListPaths(EtcdFieldTable.Table, EtcdFieldTable.Spec)
                .Except(FieldChanges.All.Values.SelectMany(FieldChanges.ListPaths))
        );

    [Theory]
    [MemberData(nameof(Product))]
    public void Verdict_at_a_commit_matches_the_outcome(string state, string change)
    {
        using var cluster = new ClusterScenario(state);

        cluster.Run(FieldChanges.All[change]);

        Assert.True(cluster.Day.Broken is null, cluster.Day.Broken);
    }

    [Theory]
    [Tier(Tier.Long)]
    [MemberData(nameof(States))]
    public void Plan_for_a_change_that_needs_an_external_resource_terminates(string state)
    {
        using var cluster = new ClusterScenario(state);

        foreach (var change in FieldChanges.All.Keys.Where(change => !CanComplete(state, change)))
        {
            cluster.Try(FieldChanges.All[change]);
        }

        Assert.True(cluster.Day.Broken is null, cluster.Day.Broken);
    }

    [Theory]
    [Tier(Tier.Long)]
    [InlineData("new", "users")]
    [InlineData("growing", "size")]
    [InlineData("converged", "version")]
    [InlineData("restored", "version")]
    [InlineData("restored", "larger volumes")]
    [InlineData("restored", "restore")]
    [InlineData("restored", "hibernation")]
    [InlineData("restored", "deletion with volumes")]
    [InlineData("repairing", "resumption")]
    [InlineData("hibernated", "resumption")]
    [InlineData("imported", "pod settings")]
    [InlineData("secured", "certificates")]
    public void Verdict_in_each_second_of_a_change_matches_the_outcome(string state, string change)
    {
        using var cluster = new ClusterScenario(state) { PlansContinuously = true };

        cluster.Run(FieldChanges.All[change]);

        Assert.True(cluster.Day.Broken is null, cluster.Day.Broken);
    }

    [Theory]
    [Tier(Tier.Long)]
    [InlineData("converged", "size")]
    [InlineData("converged", "version")]
    public void Write_load_does_not_change_the_fault_check(string state, string change)
    {
        using var cluster = new ClusterScenario(state);
        cluster.Commit(FieldChanges.All[change]);
        var (desired, live) = cluster.Day.LastPlan!.Value.Facts;

        var quiet = CheckFaults(desired, WriteLoad.Apply(live, offset: 0));

        Assert.DoesNotContain(EtcdBlockers.OlderHistory.Id, quiet, StringComparison.Ordinal);
        Assert.Equal(quiet, CheckFaults(desired, WriteLoad.Apply(live, offset: -1)));
        Assert.Equal(quiet, CheckFaults(desired, WriteLoad.Apply(live, offset: 2)));
    }

    /// <summary>A hibernating cluster reports neither its members nor its users, so the plan has to infer both.</summary>
    [Fact]
    [Tier(Tier.Long)]
    public void Cluster_with_users_wakes_up_with_exactly_the_planned_steps()
    {
        using var run = new Simulation.Simulation(seed: 1, size: 3, version: new(3, 5, 33), tls: new());
        run.Commit(spec => spec with { Auth = EtcdAuth.Create([new(EtcdAuth.Client, [EtcdAuth.Root])], []) });
        Converge();
        run.Calm();

        foreach (var hibernate in (bool[])[true, false])
        {
            run.Commit(spec => spec with { Hibernate = hibernate });
            Converge();
        }

        run.CheckPlans();
        Assert.True(run.Broken is null, run.Broken);

        void Converge()
        {
            for (var second = 0; second < 300 && (second < 3 || run.Last is not Decision<EtcdStep>.Converged); second++)
            {
                run.Advance();
            }

            Assert.IsType<Decision<EtcdStep>.Converged>(run.Last);
        }
    }

    /// <summary>Returns whether the simulation provides every resource that the change needs. A new cluster has no snapshot yet.</summary>
    private static bool CanComplete(string state, string change) =>
        !FieldChanges.All[change].NeedsMissingResource && (state, change) is not ("new", "restore");

    private static string CheckFaults(EtcdDesired desired, EtcdLive live)
    {
        var hashes = EtcdHashes.Rendered.WithCache();
        var faults = new FaultChecks(new FakeTimeProvider())
            .AddFaultAnalysis(desired, live, EtcdForecast.ComputePlan(desired, live, hashes), hashes)
            .Faults!;
        return string.Join('\n', faults.Details.Prepend(faults.Verdict));
    }
}
