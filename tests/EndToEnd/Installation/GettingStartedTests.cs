using GitOpsOperator.EndToEnd.Tests.Applied;

namespace GitOpsOperator.EndToEnd.Tests.Installation;

/// <summary>Runs the commands in docs/sandbox.md and docs/quick-start.md as they are written.</summary>
public sealed partial class GettingStartedTests
{
    /// <summary>The test skips the first code block. That block builds the programs, which were already built with the tests.</summary>
    private const int FirstAfterBuilding = 1;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Commands_in_the_getting_started_guide_succeed()
    {
        var commands = Shell().Matches(await File.ReadAllTextAsync(Checkout.File("docs", "sandbox.md"), Token));
        Assert.Equal(10, commands.Count);

        // The script ends with a check that the guide has removed its working folder.
        var script = string.Join('\n', commands.Skip(FirstAfterBuilding).Select(match => match.Groups["commands"].Value))
            .Replace(".cache/binaries", Binaries.Folder, StringComparison.Ordinal);
        var output = await SandboxShell.RunAsync($"{script}\n[ ! -e try ]", Token);

        Assert.Contains("size 3 -> 5", output, StringComparison.Ordinal);
        Assert.Matches(@"etcd/orders: Converged for \S+\n +current +5/5 healthy", output);
        Assert.Matches(@"status\(etcd/orders\): 5/5 healthy", output);
        Assert.Contains("of etcd/orders was verified and stored on PVC orders-snapshots", output, StringComparison.Ordinal);
        Assert.Matches(@"prometheus/monitoring/main +.*Converged", output);
        Assert.Matches(@"alertmanager/monitoring/main +.*Converged", output);
    }

    [Fact]
    public async Task Quick_start_moves_an_applied_cluster_to_Git_without_a_restart()
    {
        await using var run = await AppliedRun.StartWithoutOperatorAsync();
        const string ListPods = "kubectl get pods -o 'jsonpath={..metadata.uid} {..restartCount}'";
        var moveToGit = QuickStartPage
            .ReadStep(5)
            .Replace(QuickStartPage.ExampleRepository, run.Sandbox.Environment.GitInside, StringComparison.Ordinal);

        // A real API server cannot forward ports in the sandbox, so the CLI reaches a single replica through its Service. The viewer
        // token is a file that every pod has.
        var script = $$"""
            helm() { command helm "$@" --set replicas=1 \
              --set 'config.http.viewers[0].tokenFile=/var/run/secrets/kubernetes.io/serviceaccount/namespace'; }
            export GITOPS_OPERATOR_TOKEN=gitops-operator-system
            export GITOPS_OPERATOR_SERVER=http://gitops-operator.gitops-operator-system.svc:8080
            {{QuickStartPage.WriteScript(run.Sandbox.Folder, lastStep: 4)}}
            pods=$({{ListPods}})
            {{moveToGit}}
            [ "$({{ListPods}})" = "$pods" ]
            """;

        var output = await run.ExecuteAsync("bash", "-c", script);

        TestContext.Current.TestOutputHelper?.WriteLine(output);
        QuickStartPage.AssertSampleOutput(output, lastStep: 5);
        await run.Sandbox.UntilFileAsync("status/default/orders.yaml", "the status", text => text is not null, Token);
    }

    [GeneratedRegex(@"^```sh\n(?<commands>.*?)^```$", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Shell();
}
