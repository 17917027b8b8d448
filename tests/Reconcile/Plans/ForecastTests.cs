using GitOpsOperator.Reconcile.Members.Drifts;

namespace GitOpsOperator.Reconcile.Tests.Plans;

public sealed class ForecastTests
{
    [Theory]
    [InlineData(2, 1, new[] { false })]
    [InlineData(2, 0, new[] { false, true })]
    public void Step_that_claims_no_risk_has_an_outage_if_the_next_state_does_not_serve(int from, int to, bool[] outages)
    {
        var forecast = Forecast.Simulate<Servers, Stop>(
            SamplePlans.Cluster,
            new(from),
            new(live => (live.Count > to ? new Decision<Stop>.Act(new()) : new Decision<Stop>.Converged(), "stop")),
            (live, _) => new(live.Count - 1),
            live => live,
            (_, _) => [],
            live => live.Count > 0 ? ["no server responds"] : []
        );

        Assert.Equal(outages, forecast.Steps.Select(step => step is { Risk: RiskClass.Outage, ClientImpact: "no server responds" }));
    }

    private sealed record Servers(int Count) : LiveState
    {
        public override IEnumerable<string> ListDownMembers() => [];
    }

    private sealed class Stop : IStep<Servers>
    {
        public StepDescription Describe(Servers liveBefore) => new RevertDrift("server").Describe();
    }
}
