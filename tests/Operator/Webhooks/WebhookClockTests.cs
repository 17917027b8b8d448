using GitOpsOperator.Operator.Tests.Hosting;

namespace GitOpsOperator.Operator.Tests.Webhooks;

[Tier(Tier.Test)]
public sealed class WebhookClockTests
{
    /// <summary>A machine's clock can be wrong until its first time synchronization.</summary>
    [Fact]
    [Tier(Tier.Long)]
    public async Task Standby_signature_is_accepted_once_the_clock_is_corrected()
    {
        var clock = new AdjustableClock { Ahead = TimeSpan.FromMinutes(-10) };
        await using var world = await OperatorWorld.StartAsync();
        var host = await WebhookFixture.StartOperatorAsync(world, "github", clock: clock);
        await WebhookFixture.FirstPollAsync(host);
        Assert.Equal(
            HttpStatusCode.Unauthorized,
            (await WebhookFixture.CallAsync(host, "", headers: WebhookFixture.OfStandby("platform"))).Code
        );

        clock.Ahead = TimeSpan.Zero;

        Assert.Equal(
            HttpStatusCode.Accepted,
            (await WebhookFixture.CallAsync(host, "", headers: WebhookFixture.OfStandby("platform"))).Code
        );
    }
}
