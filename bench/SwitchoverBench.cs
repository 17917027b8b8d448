using GitOpsOperator.Demo;
using GitOpsOperator.Demo.Environments;
using GitOpsOperator.TestKit;
using GitOpsOperator.TestKit.Git;

namespace GitOpsOperator.Bench;

/// <summary>Measures the longest pause between two acknowledged writes while a Valkey's primary moves.</summary>
internal static class SwitchoverBench
{
    public static async Task RunAsync()
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(10));
        using var folders = new TestRepository();
        await using var environment = await SandboxEnvironment.StartAsync(
            new(DemoPrograms.With(OperatorProcess.Executable), folders.Folder("environment"), Binaries.Folder, null),
            _ => { },
            limit.Token
        );
        var example = Directory.CreateDirectory(folders.Folder("example/clusters")).Parent!.FullName;
        var clone = await DesiredStateClone.CreateAsync(
            folders.Folder("clone"),
            environment.Git,
            environment.Repository,
            example,
            DemoContext.StatusBranch,
            limit.Token
        );
        environment.StartOperator(OperatorProcess.GetCommand());
        await using var carts = new ValkeyClient(environment, "carts", limit.Token);
        await Demo.Steps.ValkeyStep.ResizeAsync(
            new(new(TextWriter.Null, colour: false), environment, clone, isBrief: true),
            carts,
            limit.Token
        );
        var planned = carts.MeasureLongestPause(start: 1);

        await environment.KillOperatorAsync();
        var start = carts.Writes.Count;
        await carts.AdministerAsync(await carts.FindPrimaryAsync(), "FAILOVER", "TO", carts.GetHost(0), "6379");
        await environment.KubectlAsync(
            ["patch", "service", "valkey-carts", "-p", """{"spec": {"selector": {"gitops-operator.dev/member": "valkey-carts-0"}}}"""],
            limit.Token
        );
        await carts.WaitForWritesAsync();
        var manual = carts.MeasureLongestPause(start);

        Console.WriteLine("\n### Moving the primary\n\n| method | longest pause of writes |\n|---|--:|");
        Console.WriteLine(
            $"| `FAILOVER` and `kubectl patch` | {manual.TotalSeconds:0.00} s |\n| the operator | {planned.TotalSeconds:0.00} s |"
        );
        Targets.Switchover.Record(planned, manual + TimeSpan.FromSeconds(1));
    }
}
