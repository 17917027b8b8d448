using GitOpsOperator.Bench;
using GitOpsOperator.TestKit;

if (args is [ApiProcess.Command, var kubeconfig, var ticks])
{
    return await ApiProcess.RunAsync(kubeconfig, ticks);
}

if (args is [GitServerProcess.Command, var root])
{
    return await GitServerProcess.RunAsync(root);
}

Binaries.AddToolsToPath();

(string Name, Func<Task> RunAsync)[] all =
[
    ("drift", Now(DriftBench.Run)),
    ("plan", Now(PlanBench.Run)),
    ("read", Now(ReadBench.Run)),
    ("overlay", OverlayBench.RunAsync),
    ("prometheus", PrometheusBench.RunAsync),
    ("status", Now(StatusBench.Run)),
    ("load", LoadBench.RunAsync),
    ("idle", IdleBench.RunAsync),
    ("repositories", RepositoriesBench.RunAsync),
    ("polls", PollBench.RunAsync),
    ("large", LargeRepositoryBench.RunAsync),
    ("image", ImageBench.RunAsync),
    ("change", ChangeBench.RunAsync),
];
var page = new PerformancePage("docs/performance.md");
foreach (var (name, runAsync) in all.Where(bench => args.Length == 0 || args.Contains(bench.Name)))
{
    await page.TakeAsync(name, runAsync);
    if (Environment.GetEnvironmentVariable("UPDATE_DOCS") == "1")
    {
        page.Update();
    }
}

return 0;

static Func<Task> Now(Action run) =>
    () =>
    {
        run();
        return Task.CompletedTask;
    };
