using System.CommandLine;
using GitOpsOperator.Cli.Parsing;
using GitOpsOperator.Demo;
using GitOpsOperator.Demo.Environments;
using GitOpsOperator.Operator;
using GitOpsOperator.Sandbox.Launch;
using GitOpsOperator.TestKit.Git;
using k8s;
using Microsoft.AspNetCore.Builder;

namespace GitOpsOperator.Preview.Tests.Installations;

/// <summary>
/// An operator that runs a Prometheus and an Alertmanager in the namespace <c>monitoring</c>, and the pods that they monitor. Changes are
/// planned against the installation, but never merged. It must run in a <see cref="SandboxedTest"/>.
/// </summary>
internal sealed class MonitoringInstallation(string folder, ManifestSet manifests) : IAsyncDisposable
{
    private const string Namespace = "monitoring";

    private readonly TestRepository _repository = new();
    private readonly Kubernetes _client = new(KubernetesClientConfiguration.BuildConfigFromConfigFile(Kubeconfig));
    private readonly Lock _gitLock = new();
    private WebApplication? _pods;
    private BackgroundProgram? _operator;

    public static string Kubeconfig =>
        Environment.GetEnvironmentVariable("KUBECONFIG") ?? throw new InvalidOperationException("The test does not run in a sandbox");

    public ManifestSet Manifests => manifests;

    public string Folder => folder;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Configuration => Path.Combine(folder, "operator.yaml");

    /// <summary>Returns as soon as Prometheus' service discovery can find both servers.</summary>
    /// <param name="objects">The manifests of the Namespaces and Services.</param>
    public async Task StartAsync(string objects, IReadOnlyList<FakePod> pods)
    {
        await ApplyPrerequisitesAsync(objects);
        _repository.Commit("Install", [.. manifests.Files]);
        await WriteConfigurationAsync();
        _operator = BackgroundProgram.Start([DemoPrograms.Beside.Operator, "run", "--config", Configuration], $"{folder}/operator.log");
        _pods = await FakePodServer.StartAsync(pods, _client, Token);
        await Task.WhenAll(FindAddressAsync("prometheus-operated"), FindAddressAsync("alertmanager-operated"));
    }

    /// <summary>Waits until a Service has a ready pod, and returns that pod's address.</summary>
    public async Task<string> FindAddressAsync(string service) =>
        (
            await Eventually.ReturnsAsync(
                async () =>
                    (await _client.CoreV1.ListNamespacedEndpointsAsync(Namespace, cancellationToken: Token))
                        .Items.Where(endpoints => endpoints.Metadata.Name == service)
                        .SelectMany(endpoints => endpoints.Subsets ?? [])
                        .SelectMany(subset => subset.Addresses ?? [])
                        .FirstOrDefault(),
                address => address is not null,
                _ => $"{service} has no ready pod. See {folder}/operator.log",
                Token
            )
        )!.Ip;

    /// <summary>Waits until the operator has no step left, so that a plan shows only its own change.</summary>
    public Task WaitForConvergenceAsync() =>
        Eventually.ReturnsAsync(() => RunAsync("plan"), result => result.ExitCode == 0, result => result.Output + result.Error, Token);

    /// <summary>Pushes a branch with the given manifests, and runs <c>plan --revision</c> for it.</summary>
    public async Task<Judgement> PlanAsync(string branch, ManifestSet proposed)
    {
        PushBranch(branch, proposed);
        var resultPath = Path.Combine(folder, $"plan-{branch}");
        var result = await RunAsync("plan", $"--revision=refs/heads/{branch}", $"--json-file={resultPath}.json");
        await File.WriteAllTextAsync($"{resultPath}.txt", result.Output + result.Error, Token);
        Assert.True(File.Exists($"{resultPath}.json"), $"Cannot plan {branch}: {result}");
        return new($"{JsonNode.Parse(await File.ReadAllTextAsync($"{resultPath}.json", Token))!["verdict"]}", result.Output);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var server in new IAsyncDisposable?[] { _operator, _pods }.OfType<IAsyncDisposable>())
        {
            await server.DisposeAsync();
        }

        _client.Dispose();
        _repository.Dispose();
    }

    private void PushBranch(string branch, ManifestSet proposed)
    {
        lock (_gitLock)
        {
            var files = proposed.Files.ToList();
            var deletions = manifests.Files.ExceptBy(files.Select(file => file.Path), file => file.Path);
            _repository.Git(_repository.Work, "checkout", "--quiet", "-b", branch, "main");
            _repository.Commit(branch, [.. files, .. deletions.Select(file => (file.Path, (string?)null))]);
        }
    }

    private async Task<ProgramRun.Result> RunAsync(params string[] arguments)
    {
        using var output = new StringWriter();
        using var errors = new StringWriter();
        var invocation = new InvocationConfiguration { Output = output, Error = errors };
        var exitCode = await CommandLine.RunAsync([.. arguments, "--config", Configuration], Modules.Create, invocation);
        return new(exitCode, $"{output}", $"{errors}");
    }

    private async Task ApplyPrerequisitesAsync(string objects)
    {
        var access = PrometheusAccess.Yaml.Replace("namespace: default", $"namespace: {Namespace}", StringComparison.Ordinal);

        // kubectl parses a file that starts with a brace as JSON.
        await File.WriteAllTextAsync($"{folder}/objects.yaml", $"---\n{objects}\n---\n{access}", Token);
        string[] files =
        [
            $"{Checkout.Deploy}/definitions.yaml",
            $"{Checkout.Deploy}/prometheus/definitions.yaml",
            $"{folder}/objects.yaml",
        ];
        string[] apply = [Binaries.Kubectl, "--kubeconfig", Kubeconfig, "apply", "--server-side"];
        await ProgramRun.OutputAsync([.. apply, .. files.Select(file => $"--filename={file}")], null, Token);
    }

    /// <summary>The history is short, because the rules are evaluated every second, and Prometheus limits the steps of a query.</summary>
    private Task WriteConfigurationAsync() =>
        File.WriteAllTextAsync(
            Configuration,
            $$"""
            stateDirectory: {{folder}}/state
            kubeconfig: {{Kubeconfig}}
            http: {listen: ""}
            leaderElection: {enabled: false}
            repositories: [{name: monitoring, url: '{{_repository.FileUrl}}', interval: 1m}]
            timing: {statusWindow: 1s, settle: 5s}
            prometheus: {enabled: true, promtool: {{Binaries.Folder}}/prometheus}
            alertmanager: {enabled: true, amtool: {{Binaries.Folder}}/alertmanager}
            alertPreview: {history: 10m}
            """,
            Token
        );
}
