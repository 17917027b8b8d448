using System.Globalization;
using GitOpsOperator.TestKit.Runs;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>
/// Injects random faults while a change waits for its maintenance window. <see cref="WindowInvariant"/> checks every second that the
/// faults do not start the change. The cluster must converge once the window opens.
/// </summary>
public sealed class WindowScenarioTests
{
    private static readonly string[] Clusters =
    [
        "size: 3, storage: {size: 1Gi}",
        "size: 3, storage: {size: 1Gi}",
        "size: 5, storage: {size: 1Gi}",
        "size: 1, storage: {size: 1Gi}",
        "size: 3, storage: {ephemeral: true}",
    ];

    private static readonly string[] Changes =
    [
        "version: 3.5.33",
        "options: {heartbeatInterval: 90}",
        "podLabels: {team: orders}",
        "resources: {requests: {cpu: 300m}}",
        "tls: {client: {mode: Allowed}}",
        "size: 3",
        "storage: {size: 1Gi, storageClassName: fast}",
    ];

    [Theory]
    [InlineData(1, Traits = [Tier.Trait, Tier.Test])]
    [InlineData(10, Traits = [Tier.Trait, Tier.Long])]
    [InlineData(1000, Traits = [Tier.Trait, Tier.Storm])]
    public void Faults_do_not_start_a_change_that_waits_for_its_window(int runs)
    {
        var first = TestSeed.Choose();
        var failures = new Dictionary<string, string>(StringComparer.Ordinal);
        for (var seed = first; seed < first + runs; seed++)
        {
            TestContext.Current.CancellationToken.ThrowIfCancellationRequested();
            var day = Create(new Random(seed));
            if (day.Live() is { } broken)
            {
                failures.TryAdd(RandomScenarios.GetKind(broken), $"TEST_SEED={seed}\n{day}\n\n{broken}");
            }
        }

        Assert.True(failures.Count == 0, string.Join("\n\n", failures.Values));
    }

#pragma warning disable CA5394 // The scenario must be reproducible from its seed and is not security-sensitive.
    private static ScenarioScript Create(Random random)
    {
        var cluster = Clusters[random.Next(Clusters.Length)];
        var fields = ScenarioScript.ParseFields($"{{version: 3.5.30, {cluster}}}");
        var size = int.Parse(fields["size"]!.ToString(), CultureInfo.InvariantCulture);
        var isEphemeral = cluster.Contains("ephemeral", StringComparison.Ordinal);
        List<string> lines = [$"commit {fields.ToJsonString()}", "rest"];

        // In some scenarios, the window closes during an earlier change.
        if (random.Next(4) == 0)
        {
            lines.AddRange([Commit("options: {heartbeatInterval: 80}"), Pause(random, 30), "window closed", Pause(random, 10)]);
        }

        lines.Add("window closed");
        lines.Add(Commit([.. Changes.Where(_ => random.Next(3) == 0).DefaultIfEmpty(Changes[0])]));
        lines.Add(Pause(random, 60));

        // Only one fault destroys data, so that the cluster can always recover without an approval.
        var mayLoseData = size > 1;
        for (var faults = isEphemeral ? 1 : random.Next(1, 4); faults > 0; faults--)
        {
            var member = string.Create(CultureInfo.InvariantCulture, $"{random.Next(size)}");
            var node = SimulatedKubernetes.NodeNames[random.Next(3)];
            var injectedFault = random.Next(mayLoseData ? 7 : 6);
            mayLoseData &= injectedFault != 6;
            lines.AddRange(
                injectedFault switch
                {
                    0 => ["nodes slow", $"delete pod orders-{member}-0", Pause(random, 70), "nodes ready"],
                    1 => ["nodes slow", $"delete statefulset orders-{member}", Pause(random, 70), "nodes ready"],
                    2 => ["nodes slow", $"delete pod orders-{member}-0", "pass 30", "restart", Pause(random, 40), "nodes ready"],
                    3 => [$"node {node} down", Pause(random, 70), $"node {node} up"],
                    4 => [$"delete pod orders-{member}-0"],
                    5 => ["restart"],
                    _ => (string[])["rest", $"wipe {member}", "rest"],
                }
            );
            lines.Add(Pause(random, 60));
        }

        // A fault can interrupt the snapshot for a version change. The status then tells the user to delete the pod for a retry.
        lines.AddRange(["rest", "delete pod orders-snapshot", "rest", "window open"]);
        return new(lines);

        string Commit(params string[] changes)
        {
            foreach (var (name, value) in changes.SelectMany(change => ScenarioScript.ParseFields($"{{{change}}}")))
            {
                fields[name] = value?.DeepClone();
            }

            return $"commit {fields.ToJsonString()}";
        }
    }

    private static string Pause(Random random, int max) => string.Create(CultureInfo.InvariantCulture, $"pass {random.Next(1, max)}");
#pragma warning restore CA5394
}
