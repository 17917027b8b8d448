using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.EndToEnd.Tests.Etcd.Failures;

/// <summary>Injects faults during an upgrade. The upgrade must complete without losing an acknowledged write.</summary>
public sealed class UpgradeFaultTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public Task Upgrade_completes_after_an_operator_crash_before_the_snapshot() =>
        UpgradedAsync((run, commit) => KilledAtAsync(run, commit, HoldPoint.Before, "pods/orders-snapshot"));

    [Fact]
    public Task Upgrade_completes_after_an_operator_crash_between_template_update_and_restart() =>
        UpgradedAsync((run, commit) => KilledAtAsync(run, commit, HoldPoint.After, "statefulsets/orders-1"));

    [Fact]
    public Task Upgrade_completes_if_a_member_is_killed_while_another_restarts() =>
        UpgradedAsync(
            async (run, commit) =>
            {
                var restarting = run.UntilHeardAsync(": restart orders-1 with " + Binaries.Etcd(Binaries.Newest), Token);
                await commit();
                await restarting;
                await run.KillAsync("orders-2", Token);
            }
        );

    private static async Task KilledAtAsync(EtcdRun run, Func<Task> commit, HoldPoint point, string resource)
    {
        using var hold = await run.HoldAsync(point, resource, Token);
        await commit();
        await hold.UntilHeldAsync(Token);
        await run.KillOperatorAsync();
        hold.Dispose();
        run.StartOperator();
    }

    private static async Task UpgradedAsync(Func<EtcdRun, Func<Task>, Task> disturbAsync)
    {
        var @new = Binaries.Etcd(Binaries.Newest);
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), Token);
        await run.ResizeAsync(3, Token);
        await run.StartWriterAsync(Token);
        var listed = await run.MembersAsync(Token);

        string? desired = null;
        await disturbAsync(run, async () => desired ??= await run.CommitAsync(3, @new, Token));
        var status = await run.ConvergedAsync(desired!, 3, Token);

        Assert.Equal(listed, await run.MembersAsync(Token));
        Assert.All(await run.VersionsAsync(status.Members.Select(member => member.Name), Token), version => Assert.Equal(@new, version));
        Assert.Contains(
            "no action: the live state matches the desired state",
            await run.OperatorAsync(["explain", "etcd/orders"], Token),
            StringComparison.Ordinal
        );
        var account = await run.AccountAsync(Token);
        Assert.Empty(account.History.Lost(account.Stored));
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"acknowledged {account.History.Acknowledged}, unknown {account.History.Unknown}, disturbed upgrade: longest pause "
                + $"{account.History.MaxPause()} ms"
        );
    }
}
