namespace GitOpsOperator.EndToEnd.Tests.Operations;

/// <summary>Tests a commit that changes many clusters and breaks some of them.</summary>
public sealed class WavesTests
{
    private static string Version => Binaries.Etcd(Binaries.Newer);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <param name="canaries">The number of clusters in the first wave.</param>
    /// <param name="second">The number of clusters in the second wave. The commit breaks these clusters.</param>
    /// <param name="rest">The number of clusters in the last wave.</param>
    [Theory]
    [InlineData(1, 1, 2)]
    [InlineData(6, 18, 36)]
    public async Task Failed_second_wave_leaves_the_last_wave_untouched_across_an_operator_crash(int canaries, int second, int rest)
    {
        await using var run = await EtcdRun.StartAsync(
            Version,
            Token,
            listen: StatusOutputs.Listen,
            settings:
            [
                "waves:",
                "  - {name: canary, selector: {matchLabels: {wave: canary}}, soak: 3s}",
                "  - {name: second, clusters: [etcd/b*], soak: 3s}",
            ]
        );
        var names = Names("a", canaries).Concat(Names("b", second)).Concat(Names("c", rest)).ToArray();
        await run.CommitFileAsync("fleet.yaml", Fleet(names, _ => "{}"), Token);
        await UntilAllAsync(run, names, "a cluster", status => status.Contains("phase: Converged", StringComparison.Ordinal));
        var before = await PodsAsync(run);

        await run.CommitFileAsync(
            "fleet.yaml",
            Fleet(names, name => name[0] == 'b' ? "{cipher-suites: NONE}" : "{max-txn-ops: 256}"),
            Token
        );

        // On a busy machine, the rollout may already have stopped when the test reads the status.
        await run.FileUntilAsync(
            GetStatusPath("c0"),
            "a wave to come",
            status => status.Contains("rule: wave-not-begun") || status.Contains("rule: rollout-stopped"),
            Token
        );
        await run.KillOperatorAsync();
        run.StartOperator();
        await UntilAllAsync(run, Names("c", rest), "a stopped rollout", status => status.Contains("rule: rollout-stopped"));

        var summary = await run.FileAsync("status/README.md", Token);
        Assert.Contains($"wave 2 of 3 (second): {canaries} of {names.Length} clusters done, ", summary, StringComparison.Ordinal);
        Assert.Contains("etcd/b0", summary, StringComparison.Ordinal);
        Assert.Contains("rollout of clusters at ", await run.QueryOperatorAsync(["status"], Token), StringComparison.Ordinal);

        await run.CommitFileAsync("fleet.yaml", Fleet(names, _ => "{}"), Token);
        await UntilAllAsync(run, names, "a cluster", status => status.Contains("phase: Converged", StringComparison.Ordinal));
        var after = await PodsAsync(run);
        Assert.Equal(before.Where(pod => pod.StartsWith('c')), after.Where(pod => pod.StartsWith('c')));
        Assert.NotEqual(before, after);
        await run.KeptItsPlansAsync(Token);
    }

    private static IEnumerable<string> Names(string letter, int count) => Enumerable.Range(0, count).Select(number => $"{letter}{number}");

    private static string GetStatusPath(string name) => $"status/default/{name}.yaml";

    private static async Task UntilAllAsync(EtcdRun run, IEnumerable<string> names, string description, Func<string, bool> holds)
    {
        foreach (var name in names)
        {
            await run.FileUntilAsync(GetStatusPath(name), description, holds, Token);
        }
    }

    private static async Task<string[]> PodsAsync(EtcdRun run) =>
        (await run.KubectlAsync(["get", "pods", "-o", "jsonpath={range .items[*]}{.metadata.name}={.metadata.uid}{\"\\n\"}{end}"], Token))
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Order(StringComparer.Ordinal)
            .ToArray();

    private static string Fleet(IEnumerable<string> names, Func<string, string> flags) =>
        string.Join(
            "---\n",
            names.Select(name =>
                $$"""
                    apiVersion: gitops-operator.dev/v1alpha1
                    kind: EtcdCluster
                    metadata: {name: {{name}}, labels: {wave: {{(name[0] == 'a' ? "canary" : "other")}} } }
                    spec: {size: 1, storage: {size: 1Gi}, version: {{Version}}, options: {extraFlags: {{flags(name)}} } }

                    """
            )
        );
}
