using GitOpsOperator.Cli.Tests.Help;
using GitOpsOperator.Operator.Configuration.Reading;

namespace GitOpsOperator.Cli.Tests.Results;

/// <summary>
/// Checks the exit code rule in docs/cli.md for every command. A command exits with 0 only if it checked all of its input and found no
/// problems. It reports any input that it could not check.
/// </summary>
[Tier(Tier.Test)]
public sealed class ExitRuleTests(ExitRuleTests.Situations situations, ITestOutputHelper output) : IClassFixture<ExitRuleTests.Situations>
{
    private const string Unresponsive = "silent operator";

    /// <summary>The cases run in any order, so the emergency stop of one case must not affect the other cases.</summary>
    private const string UnresponsiveToSuspend = "silent operator to suspend";

    /// <summary>
    /// Each row has a scenario, a command, the expected exit code and the expected output. FOLDER is the working copy, CONFIG is the
    /// operator's configuration, and EMPTY is a folder without manifests.
    /// </summary>
    private static readonly (string Situation, string Command, int Code, string Message)[] Rows =
    [
        // The repository contains an invalid manifest and a valid manifest.
        ("broken document", "validate FOLDER", 4, "broken.yaml:4:14"),
        ("broken document", "validate FOLDER --config CONFIG", 4, "broken.yaml:4:14"),
        ("broken document", "plan FOLDER OPERATOR", 4, "broken.yaml:4:14"),
        ("broken document", "plan --config CONFIG OPERATOR", 4, "broken.yaml:4:14"),
        ("broken document", "plan OPERATOR", 4, "broken.yaml:4:14"),
        ("broken document", "diff OPERATOR", 4, "broken.yaml:4:14"),
        ("broken document", "reconcile OPERATOR", 4, "broken.yaml:4:14"),
        ("broken document", "wait etcd/broken --timeout 1s OPERATOR", 4, "etcd/broken"),
        ("broken document", "status etcd/broken OPERATOR", 0, "broken.yaml:4:14"),
        ("broken document", "status etcd/broken --output json OPERATOR", 0, "\"phase\": \"Blocked\""),
        ("broken document", "explain etcd/broken OPERATOR", 0, "broken.yaml:4:14"),
        ("broken document", "events OPERATOR", 0, "operator started"),
        ("broken document", "convert FOLDER/broken.yaml", 4, "broken.yaml:4:14"),
        // The manifest uses a namespace that its repository does not allow.
        ("refused document", "validate FOLDER --config CONFIG", 4, "[namespace-not-allowed]"),
        ("refused document", "plan FOLDER OPERATOR", 4, "[namespace-not-allowed]"),
        ("refused document", "plan OPERATOR", 4, "[namespace-not-allowed]"),
        ("refused document", "diff OPERATOR", 4, "[namespace-not-allowed]"),
        ("refused document", "reconcile OPERATOR", 4, "[namespace-not-allowed]"),
        ("refused document", "wait etcd/orders --revision HEAD --timeout 1s OPERATOR", 4, "not allowed to use namespace"),
        // The manifest uses a namespace that is allowed only for another repository.
        ("two repositories", "validate FOLDER --config CONFIG", 4, "[namespace-not-allowed]"),
        ("two repositories", "plan FOLDER OPERATOR", 4, "[namespace-not-allowed]"),
        // The file does not have a manifest's file extension.
        ("broken document", "validate FOLDER/broken.txt", 4, "broken.txt:4:14"),
        ("broken document", "plan FOLDER/broken.txt OPERATOR", 4, "broken.txt:4:14"),
        // The cluster does not exist.
        ("two entries", "explain etcd/unknown OPERATOR", 2, "etcd/unknown"),
        ("two entries", "status etcd/unknown OPERATOR", 2, "etcd/unknown"),
        ("two entries", "events etcd/unknown OPERATOR", 2, "etcd/unknown"),
        ("two entries", "logs etcd/unknown OPERATOR", 2, "etcd/unknown"),
        ("two entries", "reconcile etcd/unknown OPERATOR", 2, "etcd/unknown"),
        ("two entries", "restart etcd/unknown OPERATOR", 2, "etcd/unknown"),
        ("two entries", "wait etcd/unknown OPERATOR", 2, "etcd/unknown"),
        ("two entries", "wait etcd/unknown --revision HEAD OPERATOR", 2, "etcd/unknown: no manifest in commit"),
        ("two entries", "snapshot etcd/unknown --kubeconfig KUBECONFIG", 2, "etcd/unknown"),
        ("two entries", "backups etcd/unknown --kubeconfig KUBECONFIG", 2, "etcd/unknown"),
        ("two entries", "init nothing/unknown", 2, "nothing"),
        ("two entries", "schema nothing", 2, "nothing"),
        ("two entries", "completion nothing", 2, "nothing"),
        // The configuration has two entries for one repository. Commands report each entry by name and read only its folder.
        ("two entries", "status OPERATOR", 0, "etcd/one"),
        ("two entries", "reconcile OPERATOR", 0, "repository second: at "),
        ("two entries", "plan OPERATOR", 1, "repository second: at "),
        ("two entries", "plan FOLDER OPERATOR", 1, "only first/ and second/ is read"),
        ("two entries", "plan FOLDER/first OPERATOR", 1, "etcd/one"),
        ("two entries", "validate FOLDER/orders.yaml --config CONFIG", 2, "outside the folders"),
        ("two entries", "plan --revision refs/heads/main --config CONFIG --documents-only", 2, "with --repository"),
        ("two entries", "wait etcd/one --revision HEAD --timeout 1s OPERATOR", 3, "etcd/one"),
        ("running operator to suspend", "suspend OPERATOR", 0, "All changes are suspended"),
        ("two entries", "resume OPERATOR", 0, ""),
        // Two repositories contain an invalid manifest for the same cluster.
        ("broken twice", "plan --config CONFIG OPERATOR", 4, "second/twice.yaml:4:14"),
        ("broken twice", "status OPERATOR", 0, "second/twice.yaml:4:14"),
        // A manifest was deleted from the working copy, but the deletion is not committed yet.
        ("deleted document", "plan FOLDER OPERATOR", 5, "etcd/orders\n  removed from Git: the cluster keeps running"),
        ("deleted document", "plan FOLDER/other.yaml OPERATOR", 1, "etcd/other"),
        // There are no manifests.
        ("nothing to read", "validate EMPTY", 2, "no supported manifests"),
        ("nothing to read", "preview EMPTY --prometheus-url http://127.0.0.1:1", 2, "not in a Git checkout"),
        ("nothing to read", "plan EMPTY OPERATOR", 2, "no cluster manifests"),
        ("nothing to read", "plan OPERATOR", 2, "repository platform"),
        ("nothing to read", "diff OPERATOR", 2, "repository platform"),
        ("nothing to read", "plan --config CONFIG OPERATOR", 2, "repository platform"),
        ("nothing to read", "reconcile OPERATOR", 2, "repository platform"),
        ("nothing to read", "status OPERATOR", 3, "repository platform"),
        ("nothing to read", "check --config CONFIG --kubeconfig KUBECONFIG", 4, "repository platform"),
        ("nothing to read", "convert EMPTY/nothing.yaml", 2, "nothing.yaml"),
        // The operator is unresponsive.
        (Unresponsive, "plan OPERATOR", 2, "does not respond"),
        (Unresponsive, "diff OPERATOR", 2, "does not respond"),
        (Unresponsive, "explain etcd/orders OPERATOR", 2, "does not respond"),
        (Unresponsive, "status OPERATOR", 2, "does not respond"),
        (Unresponsive, "events OPERATOR", 2, "does not respond"),
        (Unresponsive, "wait etcd/orders --timeout 1s OPERATOR", 2, "does not respond"),
        (Unresponsive, "reconcile OPERATOR", 2, "does not respond"),
        (Unresponsive, "restart etcd/orders OPERATOR", 2, "does not respond"),
        (UnresponsiveToSuspend, "suspend OPERATOR", 3, "does not respond"),
        (Unresponsive, "resume OPERATOR", 3, "does not respond"),
        (Unresponsive, "snapshot etcd/orders --timeout 2 --kubeconfig KUBECONFIG", 2, "etcd/orders"),
        (Unresponsive, "plan FOLDER OPERATOR", 1, "Assuming these settings"),
        (Unresponsive, "sync --config CONFIG --timeout 2", 3, "etcd/orders"),
        (Unresponsive, "run --config EMPTY/none.yaml", 2, "none.yaml"),
    ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static TheoryData<string, string> Cases => [.. Rows.Select(row => (row.Situation, row.Command))];

    [Fact]
    public void Every_command_has_an_exit_code_test_case() =>
        Assert.Equal(
            CliReference.Commands.Select(command => command.Name).Order(),
            Rows.Select(row => row.Command.Split(' ')[0]).Distinct().Order()
        );

    [Theory]
    [Tier(Tier.Long)]
    [MemberData(nameof(Cases))]
    public async Task Command_exits_with_0_only_if_all_input_was_read_and_has_no_problems(string situation, string command)
    {
        var (_, _, code, message) = Rows.Single(row => (row.Situation, row.Command) == (situation, command));
        var arguments = await situations.ReadAsync(situation, command);

        var result = await Programs.RunAsync(Path.Combine(AppContext.BaseDirectory, "gitops-operator"), arguments, "", Token);

        output.WriteLine($"{string.Join(' ', arguments)}\n{result.Code}\n{result.Text}");
        Assert.Equal(code, result.Code);
        Assert.Contains(message, result.Text, StringComparison.Ordinal);
    }

    /// <summary>Provides a test environment for each scenario. Each environment starts on first use.</summary>
    public sealed class Situations : IAsyncDisposable
    {
        private readonly Dictionary<string, (OperatorWorld World, string Operator)> _worlds = [];

        internal async Task<string[]> ReadAsync(string situation, string command)
        {
            if (!_worlds.TryGetValue(situation, out var known))
            {
                _worlds[situation] = known = await StartAsync(situation);
            }

            var (world, server) = known;
            return
            [
                .. command
                    .Replace("OPERATOR", $"--server {server} --operator default/default --kubeconfig KUBECONFIG", StringComparison.Ordinal)
                    .Split(' ')
                    .Select(word =>
                        word.Replace("KUBECONFIG", world.Kubeconfig, StringComparison.Ordinal)
                            .Replace("CONFIG", Path.Combine(world.Folder, "config.yaml"), StringComparison.Ordinal)
                            .Replace("FOLDER", world.Repository, StringComparison.Ordinal)
                            .Replace("EMPTY", Path.Combine(world.Folder, "empty"), StringComparison.Ordinal)
                            .Replace("HEAD", world.Head, StringComparison.Ordinal)
                    ),
            ];
        }

        public async ValueTask DisposeAsync()
        {
            foreach (var (world, _) in _worlds.Values)
            {
                await world.DisposeAsync();
            }
        }

        private static async Task<(OperatorWorld, string)> StartAsync(string situation)
        {
            var world = await OperatorWorld.StartAsync();
            Directory.CreateDirectory(Path.Combine(world.Folder, "empty"));
            File.WriteAllText(Path.Combine(world.Folder, "empty", "nothing.yaml"), "# nothing\n");
            var entries = $"- {{name: platform, url: {world.RepositoryUrl}, writeBack: false}}";
            switch (situation)
            {
                case "broken document":
                    world.Commit("broken.yaml", _ => Document("broken", size: 0));
                    File.Copy(Path.Combine(world.Repository, "broken.yaml"), Path.Combine(world.Repository, "broken.txt"));
                    break;
                case "refused document":
                    entries = $"- {{name: platform, url: {world.RepositoryUrl}, writeBack: false, allow: {{namespaces: [team-a]}}}}";
                    break;
                case "two repositories":
                    entries =
                        $"- {{name: platform, url: {world.Folder}/other.git, writeBack: false}}\n"
                        + $"- {{name: team-a, url: {world.RepositoryUrl}, writeBack: false, allow: {{namespaces: [team-a]}}}}";
                    break;
                case "two entries":
                    world.Commit("first/one.yaml", _ => Document("one", size: 1));
                    world.Commit("second/two.yaml", _ => Document("two", size: 1));
                    entries = TwoEntries(world);
                    break;
                case "broken twice":
                    world.Commit("first/twice.yaml", _ => Document("twice", size: 0));
                    world.Commit("second/twice.yaml", _ => Document("twice", size: 0));
                    entries = TwoEntries(world);
                    break;
                case "deleted document":
                    world.Commit("other.yaml", _ => Document("other", size: 1));
                    break;
                case "nothing to read":
                    world.Commit("orders.yaml", _ => "");
                    break;
            }

            var configuration = world.Write(
                "config.yaml",
                $"kubeconfig: {world.Kubeconfig}\nstateDirectory: {world.Folder}/state\nrepositories:\n{entries}\n"
            );
            if (situation is Unresponsive or UnresponsiveToSuspend)
            {
                return (world, LoopbackPorts.RefusingUrl);
            }

            var read = ConfigurationReader.Read(configuration, _ => null, _ => { });
            var host = await world.StartOperatorAsync("operator", configure: started =>
                (started.Repositories, started.Timing.Grace) = (read.Repositories, TimeSpan.FromHours(1))
            );
            await OperatorWorld.UntilAsync(
                () => Task.FromResult(OperatorWorld.State(host).Repositories.All.All(repository => repository.IsPolled)),
                "every repository was polled"
            );
            if (situation == "deleted document")
            {
                await OperatorWorld.UntilAsync(
                    () => Task.FromResult(OperatorWorld.State(host).Clusters.All.Length == 2),
                    "both clusters were looked at"
                );
                File.Delete(Path.Combine(world.Repository, "orders.yaml"));
            }

            return (world, $"{host.Services.GetRequiredService<HttpEndpoint>().Address}");
        }

        private static string TwoEntries(OperatorWorld world) =>
            string.Join(
                "\n",
                ((string[])["first", "second"]).Select(name =>
                    $"- {{name: {name}, url: {world.RepositoryUrl}, path: {name}, writeBack: false}}"
                )
            );

        private static string Document(string name, int size) =>
            $$$"""
                apiVersion: gitops-operator.dev/v1alpha1
                kind: EtcdCluster
                metadata: {name: {{{name}}} }
                spec: {size: {{{size}}}, version: 3.5.16, storage: {size: 1Gi}}
                """;
    }
}
