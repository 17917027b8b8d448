namespace GitOpsOperator.Domains.Valkey.Tests.Live;

public sealed partial class ServerContractTests
{
    /// <summary>Few keys expire among many, so a server finds them only at the pace at which it samples its keys.</summary>
    [Fact]
    [Tier(Tier.Long)]
    public async Task Expiry_keeps_the_pace_of_a_server_with_Valkeys_defaults()
    {
        const string Fill = "for i = 1, 3000 do redis.call('set', i, 1, 'px', i <= 60 and 1 or 1000000) end";
        using var reference = await StartAsync(LoopbackPorts.Free(), setting: "");
        using var member = await StartAsync(LoopbackPorts.Free(), ValkeyTestStates.Desire().Spec.Settings.Text);
        await member.SendAsync(["EVAL", Fill, "0"], Token);
        await reference.SendAsync(["EVAL", Fill, "0"], Token);

        await WaitAsync(reference, state => state.Keys == 2940);

        Assert.InRange((await WaitAsync(member, _ => true)).Keys, 2940, 2955);
    }
}
