using GitOpsOperator.Demo.Environments;
using GitOpsOperator.Sandbox.Api;
using GitOpsOperator.Sandbox.Launch;

namespace GitOpsOperator.TestKit.Runs;

/// <summary>
/// Kills the operator with SIGKILL twice at every write of a change: before the write takes effect, and after it has taken effect but
/// before the operator receives the response. A restarted step repeats its earlier writes, and the walk lets these pass.
/// </summary>
internal sealed class BoundaryWalk : IDisposable
{
    private static readonly string Any = $"{Holds.OfAccount}system:serviceaccount:{OperatorAccess.Namespace}:{OperatorAccess.Account}";

    private readonly SandboxEnvironment _environment;
    private readonly RunWatchdog _watchdog;
    private readonly HashSet<string> _crossed = [];
    private HeldWrite _hold;

    private BoundaryWalk(SandboxRun sandbox, HeldWrite hold) =>
        (_environment, _watchdog, _hold) = (sandbox.Environment, sandbox.Watchdog, hold);

    /// <summary>The number of writes so far. A write that is repeated after a kill counts once.</summary>
    public int Writes { get; private set; }

    public int Kills { get; private set; }

    /// <summary>Starts to hold writes in the API server. Call this before you trigger the change.</summary>
    public static async Task<BoundaryWalk> BeginAsync(SandboxRun sandbox, CancellationToken cancellationToken)
    {
        RealApiServer.SkipHeldWrites(sandbox.Environment);
        return new(sandbox, await sandbox.Environment.HoldAsync(HoldPoint.Before, Any, cancellationToken));
    }

    /// <summary>Continues until the change is complete.</summary>
    /// <param name="over">Waits for the end of the change. It is called again after each write.</param>
    public async Task<T> UntilAsync<T>(Func<CancellationToken, Task<T>> over, CancellationToken cancellationToken)
    {
        while (true)
        {
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var held = _hold.UntilHeldAsync(stop.Token);
            var ended = over(stop.Token);
            var first = await Task.WhenAny(held, ended);
            await stop.CancelAsync();

            // The other task was just canceled.
            await (first == held ? ended : (Task)held).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (first == ended)
            {
                return await ended;
            }

            var write = await held;
            if (!_crossed.Add(write))
            {
                await ArmAsync(HoldPoint.Before, cancellationToken);
                continue;
            }

            await KillTwiceAsync(write, cancellationToken);
            Writes++;
        }
    }

    public void Dispose() => _hold.Dispose();

    private async Task KillTwiceAsync(string before, CancellationToken cancellationToken)
    {
        await RestartOperatorAsync(HoldPoint.After, cancellationToken);
        var after = await _watchdog.GuardAsync("the restarted operator's next write", _hold.UntilHeldAsync, cancellationToken);
        while (after != before && !_crossed.Add(after))
        {
            // The operator repeated an earlier write on its way to the dropped write.
            await ArmAsync(HoldPoint.After, cancellationToken);
            after = await _watchdog.GuardAsync("the restarted operator's next write", _hold.UntilHeldAsync, cancellationToken);
        }

        TestContext.Current.TestOutputHelper?.WriteLine(
            $"write {Writes}: killed before {before}{(after == before ? ", and after it" : $", and after {after}")}"
        );
        await RestartOperatorAsync(HoldPoint.Before, cancellationToken);
        Kills += 2;
    }

    /// <summary>
    /// A walk restarts the operator dozens of times, so it releases the killed operator's Lease instead of waiting for it to expire.
    /// <c>OperatorKilledTests</c> covers the expiry.
    /// </summary>
    private async Task RestartOperatorAsync(HoldPoint next, CancellationToken cancellationToken)
    {
        await _environment.KillOperatorAsync();
        await ArmAsync(next, cancellationToken);
        await _environment.KubectlAsync(
            [
                "patch",
                "lease/gitops-operator-default",
                $"--namespace={OperatorAccess.Namespace}",
                "--type=merge",
                """--patch={"spec":{"holderIdentity":""}}""",
            ],
            cancellationToken
        );
        _environment.StartOperator();
    }

    /// <summary>Registers the next hold before it releases the previous hold, so that no write is missed.</summary>
    private async Task ArmAsync(HoldPoint point, CancellationToken cancellationToken)
    {
        var next = await _environment.HoldAsync(point, Any, cancellationToken);
        _hold.Dispose();
        _hold = next;
    }
}
