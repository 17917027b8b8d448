namespace GitOpsOperator.Domains.Etcd.Tests.Live;

/// <summary>
/// Tests the downgrade API against real etcd. etcd 3.5 has this API, but only 3.6 and later migrate their data. etcd 3.5 executes the
/// requests but never responds (https://github.com/etcd-io/etcd/issues/15878).
/// </summary>
[Tier(Tier.Long)]
public sealed class DowngradeProcessTests
{
    private const string NoneOfIt = "GITOPS_ETCD_RELEASES names no such release";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Tier(Tier.Test)]
    public async Task Downgrade_on_3_5_is_enabled_once_and_only_to_the_previous_minor_version()
    {
        await using var member = (await EtcdProcess.StartClusterAsync(Release(5), 1, Token))[0];
        using var endpoint = member.Connect();

        // etcd sets the cluster version shortly after bootstrap.
        await Eventually.SucceedsAsync(
            () => RefusedAsync(endpoint, new(3, 3, 10), "invalid downgrade target version"),
            () => member.Log,
            Token
        );
        await AssertNoResponseAsync(member, other => other.EnableDowngradeAsync(new(3, 4, 45), Token));
        await RefusedAsync(endpoint, new(3, 4, 45), "cluster has a downgrade job in progress");
        var status = await endpoint.GetStatusAsync(Token);
        Assert.Equal((null, null), (status.StorageVersion, status.DowngradeTarget));

        await AssertNoResponseAsync(member, other => other.CancelDowngradeAsync(Token));
        await endpoint.CancelDowngradeAsync(Token);
    }

    /// <summary>
    /// This test confirms the warning in docs/etcd/upgrades.md. The status of a 3.5 member does not show that a downgrade is enabled.
    /// </summary>
    [Fact]
    public async Task Member_on_3_5_fails_to_restart_after_a_downgrade_is_enabled()
    {
        await using var member = (await EtcdProcess.StartClusterAsync(Release(5), 1, Token))[0];
        using var endpoint = member.Connect();
        await Eventually.SucceedsAsync(
            () => RefusedAsync(endpoint, new(3, 3, 10), "invalid downgrade target version"),
            () => member.Log,
            Token
        );
        await AssertNoResponseAsync(member, other => other.EnableDowngradeAsync(new(3, 4, 45), Token));

        await member.KillAsync();
        member.Start("existing", $"{member.Name}={member.PeerUrl}");

        Assert.NotEqual(0, await member.WaitExitAsync(Token));
        Assert.Contains("invalid downgrade", member.Log, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(6)]
    [InlineData(7)]
    public async Task Newer_releases_report_the_downgrade_target_until_it_is_cancelled(int minor)
    {
        await using var member = (await EtcdProcess.StartClusterAsync(Release(minor), 1, Token))[0];
        using var endpoint = member.Connect();
        await Eventually.SucceedsAsync(
            () => RefusedAsync(endpoint, new(3, minor - 2, 10), "invalid downgrade target version"),
            () => member.Log,
            Token
        );
        await endpoint.CancelDowngradeAsync(Token);

        await endpoint.EnableDowngradeAsync(new(3, minor - 1, 33), Token);

        await Eventually.SucceedsAsync(
            async () => Assert.Equal(new EtcdVersion(3, minor - 1, 0), (await endpoint.GetStatusAsync(Token)).DowngradeTarget),
            () => member.Log,
            Token
        );
        await endpoint.CancelDowngradeAsync(Token);
        Assert.Null((await endpoint.GetStatusAsync(Token)).DowngradeTarget);
    }

    private static string Release(int minor)
    {
        var release = Binaries.EtcdOfMinor(minor);
        Assert.SkipWhen(release is null, NoneOfIt);
        return release!;
    }

    /// <summary>Only this call has a short deadline. It leaves a busy machine enough time to connect and deliver the request.</summary>
    private static async Task AssertNoResponseAsync(EtcdProcess member, Func<EtcdEndpoint, Task> call)
    {
        using var endpoint = member.Connect(TimeSpan.FromSeconds(4));
        await Eventually.SucceedsAsync(() => endpoint.GetStatusAsync(Token), () => member.Log, Token);
        Assert.Equal(EtcdFailure.TimedOut, (await Assert.ThrowsAsync<EtcdCallException>(() => call(endpoint))).Failure);
    }

    private static async Task RefusedAsync(EtcdEndpoint endpoint, EtcdVersion to, string reason)
    {
        var refused = await Assert.ThrowsAsync<EtcdCallException>(() => endpoint.EnableDowngradeAsync(to, Token));
        Assert.Equal(EtcdFailure.Refused, refused.Failure);
        Assert.EndsWith(reason, refused.Detail, StringComparison.Ordinal);
    }
}
