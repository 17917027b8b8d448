using System.Diagnostics;
using System.Net;

namespace GitOpsOperator.EndToEnd.Tests.Installation;

/// <summary>Runs <c>make demo</c> and <c>make demo-in-cluster</c> unattended. Each demo step verifies its own result.</summary>
public sealed partial class DemoTests
{
    [Theory]
    [Tier(Tier.Nightly)]
    [InlineData("local")]
    [InlineData("local", "--all")]
    [InlineData("in-cluster")]
    public async Task Demo_runs_to_completion(string demo, params string[] options)
    {
        await SandboxSupport.SkipUnlessAvailableAsync();
        var output = await SucceedsAsync(
            [
                demo,
                .. options,
                "--example",
                Checkout.Example,
                "--directory",
                Path.Combine(Directory.CreateTempSubdirectory("demo-").FullName, "demo"),
            ],
            TestContext.Current.CancellationToken
        );

        if (demo == "local")
        {
            Assert.Contains("# Drift in etcd/orders", output, StringComparison.Ordinal);
            Assert.Contains("query: etcd_server_has_leader == 0, health: ok", output, StringComparison.Ordinal);
        }
    }

    /// <summary>
    /// A sandbox simulates a user's Kubernetes cluster. As with a real cluster, the demo receives only a kubeconfig and an image name.
    /// </summary>
    [Fact(Timeout = 900_000)]
    [Tier(Tier.Nightly)]
    public async Task Demo_leaves_an_existing_Kubernetes_cluster_unchanged()
    {
        await SandboxSupport.SkipUnlessAvailableAsync();
        var cancellationToken = TestContext.Current.CancellationToken;
        var folder = Directory.CreateTempSubdirectory("demo-").FullName;
        await using var environment = await SandboxEnvironment.StartAsync(
            new(DemoPrograms.Beside, Path.Combine(folder, "environment"), Binaries.Folder, null),
            _ => { },
            cancellationToken
        );
        var before = await ObjectsAsync(environment, cancellationToken);
        var example = await CopyExampleAsync(Path.Combine(folder, "example"), environment, cancellationToken);
        string[] arguments =
        [
            "in-cluster",
            "--example",
            example,
            "--directory",
            Path.Combine(folder, "demo"),
            "--kubeconfig",
            environment.Kubeconfig,
            "--image",
            "registry.example.com:5000/tools/gitops-operator:1.0",
        ];

        await SucceedsAsync(arguments, cancellationToken);
        Assert.Equal(before, await ObjectsAsync(environment, cancellationToken));

        // The demo must not reuse or delete objects that already exist.
        await environment.KubectlAsync(["apply", "-f", Path.Combine(Checkout.Deploy, "namespace.yaml")], cancellationToken);
        var refusal = await RunAsync(arguments, cancellationToken);
        Assert.Equal(1, refusal.ExitCode);
        Assert.Contains($"already exist: namespace/{OperatorAccess.Namespace}", refusal.Output, StringComparison.Ordinal);
        Assert.Contains(OperatorAccess.Namespace, await ObjectsAsync(environment, cancellationToken), StringComparison.Ordinal);
    }

    [Fact(Timeout = 180_000)]
    public async Task Web_UI_in_the_sandbox_is_reachable_from_the_host()
    {
        await SandboxSupport.SkipUnlessAvailableAsync();
        var cancellationToken = TestContext.Current.CancellationToken;
        var listen = new IPEndPoint(IPAddress.Loopback, 8080);
        var folder = Directory.CreateTempSubdirectory("demo-").FullName;
        await using var environment = await SandboxEnvironment.StartAsync(
            new(DemoPrograms.Beside, Path.Combine(folder, "environment"), Binaries.Folder, null) { Listen = $"{listen}" },
            _ => { },
            cancellationToken
        );
        var page = environment.ShowPage(listen);
        environment.StartOperator();

        using var browser = new HttpClient();
        var displayText = "";
        await Eventually.SucceedsAsync(
            async () => displayText = await browser.GetStringAsync(page, cancellationToken),
            () => $"{page} answers",
            cancellationToken
        );
        Assert.Contains("GitOps Operator", displayText, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("gitops-operator", "gitops-sandbox")]
    [InlineData("gitops-operator:1.0", "gitops-sandbox:1.0")]
    [InlineData("registry.example.com:5000/tools/gitops-operator:1.0", "registry.example.com:5000/tools/gitops-sandbox:1.0")]
    [InlineData("registry.example.com:5000/tools/operator", "registry.example.com:5000/tools/gitops-sandbox")]
    [InlineData("example.com/gitops-operator:1.0@sha256:0123", "example.com/gitops-sandbox:1.0")]
    public void Sandbox_image_name_is_derived_from_the_operator_image(string image, string beside) =>
        Assert.Equal(beside, ForeignCluster.Beside(image));

    [Theory]
    [InlineData("add orders-3,promote orders-3", "as planned")]
    [InlineData("add orders-3", "not as planned")]
    [InlineData("add orders-3,promote orders-3,restart orders-0", "not as planned")]
    [InlineData("promote orders-3,add orders-3", "not as planned")]
    public async Task Executed_steps_are_compared_with_the_plan(string done, string expected)
    {
        const string plan = """
            {"clusters": [{"cluster": {"domain": "etcd", "namespace": "default", "name": "orders"}, "steps": [
              {"sentence": "note in the record: size 4", "minor": true},
              {"sentence": "add orders-3", "minor": false},
              {"sentence": "promote orders-3", "minor": false}]}]}
            """;
        var events = new List<JsonObject> { CreateEvent(1, "AddLearner", "add orders-4") };
        var kubernetes = new KubernetesEvents(
            (_, _) =>
                Task.FromResult(new JsonObject { ["items"] = new JsonArray([.. events.Select(item => item.DeepClone())]) }.ToJsonString())
        );
        var planned = await PlannedChange.ReadAsync(plan, kubernetes, TestContext.Current.CancellationToken);

        // Kubernetes lists Events by name, not in chronological order.
        events.Insert(0, CreateEvent(100, "Converged", "converged at c0ffee0"));
        events.AddRange(done.Split(',').Select((step, index) => CreateEvent(9 + index, "Step", step)));
        var differences = await planned.CompareAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);

        Assert.Equal(expected, differences.Count == 0 ? "as planned" : "not as planned");
    }

    private static JsonObject CreateEvent(int version, string reason, string message) =>
        new()
        {
            ["metadata"] = new JsonObject { ["uid"] = $"{version}", ["resourceVersion"] = $"{version}" },
            ["involvedObject"] = new JsonObject
            {
                ["kind"] = "EtcdCluster",
                ["namespace"] = "default",
                ["name"] = "orders",
            },
            ["reportingComponent"] = "gitops-operator",
            ["type"] = "Normal",
            ["reason"] = reason,
            ["message"] = message,
        };

    /// <summary>A real cluster can pull the example's etcd release. The sandbox has only the releases that were unpacked for it.</summary>
    private static async Task<string> CopyExampleAsync(string folder, SandboxEnvironment environment, CancellationToken cancellationToken)
    {
        await ProgramRun.OutputAsync(["cp", "-r", Checkout.Example, folder], null, cancellationToken);
        var copy = new DesiredStateClone(folder, environment.Repository, GitContext.StatusBranch);
        await copy.UseEtcdAsync(environment.EtcdReleases[^1], cancellationToken);
        return folder;
    }

    private static Task<string> ObjectsAsync(SandboxEnvironment environment, CancellationToken cancellationToken) =>
        environment.KubectlAsync(
            [
                "get",
                "namespaces,pods,persistentvolumeclaims,statefulsets,deployments,services,configmaps,secrets,"
                    + "customresourcedefinitions,clusterroles,clusterrolebindings",
                "-A",
                "-o",
                "name",
            ],
            cancellationToken
        );

    private static async Task<string> SucceedsAsync(string[] arguments, CancellationToken cancellationToken)
    {
        var (exitCode, output) = await RunAsync(arguments, cancellationToken);
        TestContext.Current.TestOutputHelper?.WriteLine(output);
        Assert.Equal(0, exitCode);
        Assert.Matches(Acknowledged(), output);
        Assert.DoesNotContain("&#", output, StringComparison.Ordinal);
        return output;
    }

    private static async Task<(int ExitCode, string Output)> RunAsync(string[] arguments, CancellationToken cancellationToken)
    {
        using var demo = Process.Start(
            new ProcessStartInfo(
                Path.Combine(AppContext.BaseDirectory, "gitops-demo"),
                [.. arguments, "--operator", DemoPrograms.Beside.Operator, "--deploy", Checkout.Deploy]
            )
            {
                RedirectStandardOutput = true,
            }
        )!;
        try
        {
            var output = await demo.StandardOutput.ReadToEndAsync(cancellationToken);
            await demo.WaitForExitAsync(cancellationToken);
            return (demo.ExitCode, output);
        }
        finally
        {
            if (!demo.HasExited)
            {
                demo.Kill(entireProcessTree: true);
            }
        }
    }

    [GeneratedRegex("acknowledged writes: [1-9][0-9]*, lost: 0")]
    private static partial Regex Acknowledged();
}
