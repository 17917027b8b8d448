using System.Text.RegularExpressions;
using GitOpsOperator.Demo;
using GitOpsOperator.Demo.Environments;
using GitOpsOperator.Sandbox.Launch;
using GitOpsOperator.TestKit;
using GitOpsOperator.TestKit.Git;

namespace GitOpsOperator.Bench.Failover;

/// <summary>A sandbox with a Valkey under write load, and an active and a standby operator with the default timing.</summary>
internal sealed partial class FailoverRun(SandboxEnvironment environment, TestRepository folders, CancellationTokenSource limit)
    : IAsyncDisposable
{
    private readonly ValkeyClient _carts = new(environment, "carts", limit.Token);
    private readonly Queue<BackgroundProgram> _operators = [];
    private DesiredStateClone _clone = null!;
    private int _operatorCount;
    private string? _manifest;

    public SandboxEnvironment Environment => environment;

    public string Folder => folders.Folder("environment");

    public CancellationToken Token => limit.Token;

    public static async Task<FailoverRun> StartAsync()
    {
        var (folders, limit) = (new TestRepository(), new CancellationTokenSource(TimeSpan.FromHours(1)));
        var programs = DemoPrograms.With(OperatorProcess.Executable);
        var options = new EnvironmentOptions(programs, folders.Folder("environment"), Binaries.Folder, null) { Deploy = Checkout.Deploy };
        return new(await SandboxEnvironment.StartAsync(options, _ => { }, limit.Token), folders, limit);
    }

    /// <summary>Returns the longest pauses in seconds. A failed node is silent, as after a power failure.</summary>
    public async Task<(double Sentinel, double Operator)> MeasureAsync(FailoverCase failure)
    {
        await PrepareClusterAsync(failure);
        var primary = await _carts.FindPrimaryAsync();
        var nodes = await Task.WhenAll(
            from index in Enumerable.Range(primary, 3)
            select KubectlAsync("get", "pod", _carts.GetPod(index % 3), "--output=jsonpath={.spec.nodeName}")
        );
        await using var sentinel = new SentinelGroup(this);
        await sentinel.StartAsync(nodes, failure);
        await environment.DelayAsync("silent-addresses", nodes[0], seconds: 120, Token);
        await UntilAsync(() => Task.FromResult(sentinel.Writes.Count > 10));

        // The servers count whole seconds, so the moment of the fault must vary.
        await Task.Delay(Random.Shared.Next(1000), Token);
        var (ownStart, sentinelStart) = (_carts.Writes.Count, sentinel.Writes.Count);
        var repairAsync = await InjectAsync(failure.Fault, primary, nodes[0], sentinel);
        var (ownCount, sentinelCount) = (_carts.Writes.Count, sentinel.Writes.Count);
        await UntilAsync(() => Task.FromResult(_carts.Writes.Count > ownCount + 100 && sentinel.Writes.Count > sentinelCount + 100));
        var sentinelPause = AcknowledgedWrite.MeasureLongestPause([.. sentinel.Writes.Skip(sentinelStart - 1)]);
        var ownPause = _carts.MeasureLongestPause(ownStart);
        await repairAsync();
        return (sentinelPause.TotalSeconds, ownPause.TotalSeconds);
    }

    public async Task<string> KubectlAsync(params string[] arguments) => (await environment.KubectlAsync(arguments, Token)).Trim();

    public async Task UntilAsync(Func<Task<bool>> condition)
    {
        while (!await condition())
        {
            await Task.Delay(200, Token);
        }
    }

    /// <summary>Adds the missing keys to a primary, and waits until both replicas are online and no rewrite runs.</summary>
    public async Task FillAsync(Func<string[], Task<string>> sendAsync, int keyCount)
    {
        const int BatchSize = 100_000;
        const string Script = "for key = ARGV[1] - ARGV[2] + 1, ARGV[1] + 0 do server.call('SET', 'key:' .. key, 'value:' .. key) end";
        if (keyCount == 0)
        {
            return;
        }

        if (await sendAsync(["EXISTS", $"key:{keyCount}"]) != "1")
        {
            for (var lastKey = BatchSize; lastKey <= keyCount; lastKey += BatchSize)
            {
                await sendAsync(["EVAL", Script, "0", $"{lastKey}", $"{BatchSize}"]);
            }
        }

        if (await sendAsync(["EXISTS", $"key:{keyCount}"]) != "1")
        {
            throw new InvalidOperationException($"cannot store {keyCount} keys");
        }

        await UntilAsync(async () => await sendAsync(["WAIT", "2", "1000"]) == "2");
        await UntilAsync(async () =>
            (await sendAsync(["INFO", "persistence"])).Contains("aof_rewrite_in_progress:0", StringComparison.Ordinal)
        );
    }

    public async ValueTask DisposeAsync()
    {
        await _carts.DisposeAsync();
        await Task.WhenAll(_operators.Select(program => program.DisposeAsync().AsTask()));
        await environment.DisposeAsync();
        folders.Dispose();
        limit.Dispose();
    }

    /// <returns>The action that ends the fault.</returns>
    private async Task<Func<Task>> InjectAsync(Fault fault, int primary, string node, SentinelGroup sentinel)
    {
        var pod = _carts.GetPod(primary);
        Task InjectIntoAsync(string name, params string[] targets) =>
            Task.WhenAll(targets.Select(target => environment.InjectFaultAsync(name, target, Token)));
        switch (fault)
        {
            case Fault.Freeze:
                await InjectIntoAsync("stop", pod, SentinelGroup.Primary);
                return () => InjectIntoAsync("continue", pod, SentinelGroup.Primary);
            case Fault.Crash:
                await InjectIntoAsync("kill", pod, SentinelGroup.Primary);
                return () => Task.CompletedTask;
            case Fault.Deletion:
                await Task.WhenAll(KubectlAsync("delete", "pod", pod, "--wait=false"), sentinel.SendToPrimaryAsync("SHUTDOWN"));
                return () => Task.CompletedTask;
            case Fault.Exit:
                // The start script fails if it cannot write this file.
                await KubectlAsync("exec", pod, "--", "mkdir", "/data/valkey.conf.new");
                await Task.WhenAll(_carts.AdministerAsync(primary, "SHUTDOWN"), sentinel.SendToPrimaryAsync("SHUTDOWN"));
                return async () =>
                {
                    await environment.WipeAsync(pod, Token);
                    await KubectlAsync("delete", "pod", pod);
                };
            case Fault.NodeReboot:
                await InjectIntoAsync("node-down", node);

                // Sentinel's primary stays away, so that its pause is that of a lost node.
                await Task.WhenAll(
                    Task.Delay(5000, Token),
                    KubectlAsync("delete", "pod", SentinelGroup.Primary, "--force", "--grace-period=0")
                );
                await InjectIntoAsync("node-up", node);
                return () => Task.CompletedTask;
            case Fault.NodeAndOperatorLoss:
                await InjectIntoAsync("node-down", node);
                await using (var active = _operators.Dequeue())
                {
                    await active.KillAsync();
                }

                return () => Task.WhenAll(InjectIntoAsync("node-up", node), StartOperatorAsync("is on standby"));
            default:
                await InjectIntoAsync("node-down", node);
                return () => InjectIntoAsync("node-up", node);
        }
    }

    private async Task PrepareClusterAsync(FailoverCase failure)
    {
        var isFirst = _operators.Count == 0;
        if (isFirst)
        {
            var example = Directory.CreateDirectory(folders.Folder("example/clusters")).Parent!.FullName;
            _clone = await DesiredStateClone.CreateAsync(
                folders.Folder("clone"),
                environment.Git,
                environment.Repository,
                example,
                DemoContext.StatusBranch,
                Token
            );
            await StartOperatorAsync("acquired by");
            await StartOperatorAsync("is on standby");
        }

        var manifest = _carts.WriteManifest(3, failure.KeyCount > 0 ? "1Gi" : "256Mi", $"failover: {{after: {failure.DetectionSeconds}s}}");
        if (manifest != _manifest)
        {
            _manifest = manifest;
            await File.WriteAllTextAsync(Path.Combine(_clone.Folder, _carts.File), manifest, Token);
            var commit = await _clone.PushAsync("Configure the next case", Token);
            await UntilAsync(async () =>
                await _clone.StatusAsync(_carts.StatusPath, Token) is { } text
                && StatusFile.Parse(text) is { Phase: "Converged" } status
                && status.Revision == commit
            );
        }

        await (isFirst ? _carts.StartWritingAsync() : _carts.WaitForWritesAsync());
        await UntilAsync(async () => (await _carts.SendAsync("INFO", "replication")).AsSpan().Count("state=online") == 2);
        await FillAsync(_carts.SendAsync, failure.KeyCount);
        await KubectlAsync("wait", "--for=condition=Ready", "pods", "--selector=app.kubernetes.io/name=valkey", "--timeout=2m");
    }

    /// <param name="message">The text that the operator logs when it has its role.</param>
    private async Task StartOperatorAsync(string message)
    {
        var name = $"operator-{++_operatorCount}";
        var (file, log) = (Path.Combine(Folder, $"{name}.yaml"), Path.Combine(Folder, $"{name}.log"));
        var settings = DemoSettings().Replace(await File.ReadAllTextAsync(Path.Combine(Folder, "operator.yaml"), Token), "");
        await File.WriteAllTextAsync(file, $"{settings}\nstateDirectory: {Folder}/{name}\n", Token);
        _operators.Enqueue(environment.StartServer(name, [.. OperatorProcess.GetCommand(), "run", "--config", file]));
        await UntilAsync(async () => (await File.ReadAllTextAsync(log, Token)).Contains(message, StringComparison.Ordinal));
    }

    [GeneratedRegex(@"^ *(stateDirectory|recording|leaseDuration|renewDeadline|settle|grace):.*\n", RegexOptions.Multiline)]
    private static partial Regex DemoSettings();
}
