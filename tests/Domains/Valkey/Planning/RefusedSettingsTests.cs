using static GitOpsOperator.Domains.Valkey.Tests.ValkeyTestStates;

namespace GitOpsOperator.Domains.Valkey.Tests.Planning;

/// <summary>One commit has enlarged the volumes and added a setting that the servers reject.</summary>
public sealed class RefusedSettingsTests
{
    private const string LargerVolume = "storage: {size: 3Gi}";

    private static readonly ValkeyDesired Broken = Desire(LargerVolume, "config: {maxclients: 20000}");
    private static readonly Blocker Rejection = new(ReconcileBlockers.WriteRefused, "too many open files", "Revert");

    [Fact]
    public void Rejected_setting_blocks_the_cluster_but_not_another_value()
    {
        Assert.Equal(Rejection, ValkeyForecast.Simulate(Broken, Reject()).Stop);
        Assert.Null(ValkeyForecast.Simulate(Desire(LargerVolume, "config: {maxclients: 15000}"), Reject()).Stop);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Revert_that_would_shrink_the_volumes_is_refused_without_steps(bool isRejectionKnown)
    {
        var forecast = ValkeyForecast.Simulate(Desire(), isRejectionKnown ? Reject() : Reject() with { Refusals = [] });

        Assert.Equal((PlanVerdict.Refused, "storage-change"), (forecast.Verdict, forecast.Stop?.Rule));
        Assert.Empty(forecast.Actions);
    }

    private static ValkeyLive Reject()
    {
        var live = ValkeyModel.PredictAfterWait(RunUntil<ApplySettings>(Broken, Converge(Desire())));
        return live with
        {
            Refusals = [Refusal.ForWrite(ValkeyPlanner.Create(Broken).ListWrites(live, new ApplySettings(0)).Single(), Rejection)],
        };
    }
}
