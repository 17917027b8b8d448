using System.Text.RegularExpressions;
using GitOpsOperator.Demo.Environments;
using GitOpsOperator.Sandbox.Api;
using GitOpsOperator.Sandbox.Launch;

namespace GitOpsOperator.TestKit.Runs;

/// <summary>
/// Kills the operator with SIGKILL at every write of a change, after the write has taken effect but before the operator receives the
/// response. If the operator has completed another step since the previous kill, such as a call to etcd, the walk also kills it before the
/// write. Otherwise, the previous kill has already covered that state. A restarted step repeats its earlier writes, and the walk lets these
/// pass.
/// </summary>
/// <remarks>The API server holds PUT, PATCH and DELETE requests. A POST, such as an eviction, is covered by the next kill.</remarks>
internal sealed partial class CrashAtEveryWrite : IDisposable
{
    private static readonly string Any = $"{Holds.OfAccount}system:serviceaccount:{OperatorAccess.Namespace}:{OperatorAccess.Account}";

    private static readonly AsyncLocal<Predicate<int>?> IsSampled = new();

    private readonly SandboxRun _sandbox;
    private readonly HashSet<string> _crossed = [];
    private HeldWrite _hold;
    private bool _hasKilled;

    /// <summary>The length of the recording at the previous kill, or null if there was no kill since the recording began.</summary>
    private long? _recordedAtKill;

    private CrashAtEveryWrite(SandboxRun sandbox, HeldWrite hold) => (_sandbox, _hold) = (sandbox, hold);

    private SandboxEnvironment Environment => _sandbox.Environment;

    /// <summary>Starts to hold writes in the API server. Call this before you trigger the change.</summary>
    public static async Task<CrashAtEveryWrite> BeginAsync(SandboxRun sandbox, CancellationToken cancellationToken)
    {
        RealApiServer.SkipHeldWrites(sandbox.Environment);
        return new(sandbox, await sandbox.Environment.HoldAsync(HoldPoint.Before, Any, cancellationToken));
    }

    /// <summary>Runs a test whose walk kills the operator at only some writes.</summary>
    /// <param name="isSampled">Selects the writes by their position in the change, starting at 0.</param>
    public static async Task SampleAsync(Func<Task> test, Predicate<int> isSampled)
    {
        IsSampled.Value = isSampled;
        await test();
    }

    /// <summary>Continues until the change is complete. Fails if the change ends without any kill.</summary>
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
                var result = await ended;
                Assert.True(_hasKilled, $"the operator was never killed during {_crossed.Count} writes");
                return result;
            }

            var write = Identify(await held);
            var shouldKill = _crossed.Add(write) && IsSampled.Value?.Invoke(_crossed.Count - 1) != false;
            await (shouldKill ? CrossAsync(write, cancellationToken) : ArmAsync(HoldPoint.Before, cancellationToken));
        }
    }

    public void Dispose() => _hold.Dispose();

    [GeneratedRegex("\"Decision\":\"[^\": ]+: step: ")]
    private static partial Regex StepDecision { get; }

    [GeneratedRegex(@"^PATCH \S+/pods/(prometheus|alertmanager)-\S+")]
    private static partial Regex ServerPodPatch { get; }

    /// <summary>Lets a new write take effect, with one or two kills.</summary>
    private async Task CrossAsync(string write, CancellationToken cancellationToken)
    {
        if (MayFollowEtcdCall(write) || await HasCompletedStepSinceKillAsync(cancellationToken))
        {
            TestContext.Current.TestOutputHelper?.WriteLine($"killed before {write}");
            await RestartOperatorAsync(HoldPoint.After, cancellationToken);
        }
        else
        {
            await ArmAsync(HoldPoint.After, cancellationToken);
        }

        var after = await NextWriteAsync(cancellationToken);
        while (after != write && !_crossed.Add(after))
        {
            // The operator repeated an earlier write on its way to the dropped write.
            await ArmAsync(HoldPoint.After, cancellationToken);
            after = await NextWriteAsync(cancellationToken);
        }

        TestContext.Current.TestOutputHelper?.WriteLine($"killed after {after}");
        await RestartOperatorAsync(HoldPoint.Before, cancellationToken);
    }

    /// <summary>The step that enables peer TLS changes the peer URL in etcd and then writes the member's boot ConfigMap.</summary>
    private static bool MayFollowEtcdCall(string write) => write.Contains("-boot ", StringComparison.Ordinal);

    private async Task<string> NextWriteAsync(CancellationToken cancellationToken) =>
        Identify(await _sandbox.Watchdog.GuardAsync("the operator's next write", _hold.UntilHeldAsync, cancellationToken));

    /// <summary>
    /// Each attempt of a reload annotates the pod with a new value, because the kubelet reacts only to a change. These writes count as one
    /// write. Otherwise, the walk would kill every attempt and never end.
    /// </summary>
    private static string Identify(string write) => ServerPodPatch.Match(write) is { Success: true } patch ? patch.Value : write;

    /// <summary>The operator records a step before it runs the step, so the last recorded step is the one whose write is held.</summary>
    private async Task<bool> HasCompletedStepSinceKillAsync(CancellationToken cancellationToken)
    {
        if (_recordedAtKill is not { } offset)
        {
            return true;
        }

        await using var recording = new FileStream(_sandbox.Recording, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        recording.Position = offset;
        using var reader = new StreamReader(recording);
        return StepDecision.Count(await reader.ReadToEndAsync(cancellationToken)) > 1;
    }

    /// <summary>
    /// A walk restarts the operator dozens of times, so it releases the killed operator's Lease instead of waiting for it to expire.
    /// <c>OperatorKilledTests</c> covers the expiry.
    /// </summary>
    private async Task RestartOperatorAsync(HoldPoint next, CancellationToken cancellationToken)
    {
        await Environment.KillOperatorAsync();
        _hasKilled = true;
        _recordedAtKill = new FileInfo(_sandbox.Recording) is { Exists: true } recording ? recording.Length : null;
        await ArmAsync(next, cancellationToken);
        await Environment.KubectlAsync(
            [
                "patch",
                "lease/gitops-operator-default",
                $"--namespace={OperatorAccess.Namespace}",
                "--type=merge",
                """--patch={"spec":{"holderIdentity":""}}""",
            ],
            cancellationToken
        );
        Environment.StartOperator();
    }

    /// <summary>Registers the next hold before it releases the previous hold, so that no write is missed.</summary>
    private async Task ArmAsync(HoldPoint point, CancellationToken cancellationToken)
    {
        var next = await Environment.HoldAsync(point, Any, cancellationToken);
        _hold.Dispose();
        _hold = next;
    }
}
