using GitOpsOperator.Reconcile.Decisions.Steps;
using static GitOpsOperator.Domains.Valkey.Planning.ValkeyForecast;
using static GitOpsOperator.Domains.Valkey.Tests.ValkeyTestStates;

namespace GitOpsOperator.Domains.Valkey.Tests.Planning;

/// <summary>Tests the plans that reviewers see before and after the replacement of a Redis.</summary>
public sealed class MigrationPlanTests
{
    private static readonly ValkeyDesired Importing = Desire("importFrom: {endpoint: 'redis:6379'}");

    [Fact]
    public void First_commit_of_an_import_passes_and_names_what_is_not_checked()
    {
        var plan = ComputePlan(Importing, new(Importing.Cluster));

        Assert.Equal(PlanVerdict.Changes, plan.Verdict);
        Assert.Contains(plan.NotChecked, check => check.StartsWith("whether Valkey can reach", StringComparison.Ordinal));
    }

    [Fact]
    public void Cutover_warns_about_another_eviction_policy_and_needs_the_source()
    {
        var live = Simulate(Importing, new(Importing.Cluster)).End;
        var source = new ServerState("source", Follows: null, new(9, 1, 0)) { EvictionPolicy = "allkeys-lru" };

        Assert.Equal(PlanVerdict.Waits, ComputePlan(Desire(), live).Verdict);
        Assert.Contains(ComputePlan(Desire(), live with { Source = (source, null) }).Warnings, warning => warning.Contains("allkeys-lru"));
    }

    [Theory]
    [InlineData("on nopass", "Password", RiskClass.Outage)]
    [InlineData("on", "Disabled", RiskClass.Outage)]
    [InlineData("on", "Password", RiskClass.None)]
    [InlineData("off", "NoPassword", RiskClass.None)]
    public void Locking_out_the_default_user_is_an_outage(string flags, string mode, RiskClass risk)
    {
        var live = Converge(Desire($"auth: {{defaultUser: {{mode: {mode}}}}}"))
            .WithServer(0, server => server with { Users = new([$"user default {flags} ~* +@all"]) });

        Assert.Equal(risk, new ApplyAccess(0).Describe(live).Risk);
    }

    [Fact]
    public void Removing_the_additional_name_is_an_outage() =>
        Assert.Contains(ComputePlan(Desire(), Converge(Desire("clientService: {additionalName: redis}"))).Steps, step =>
            step.Risk == RiskClass.Outage
        );
}
