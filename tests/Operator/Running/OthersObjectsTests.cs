using System.Diagnostics;
using System.Globalization;

namespace GitOpsOperator.Operator.Tests.Running;

/// <summary>A user who can create ConfigMaps in any namespace must not be able to exhaust the operator's memory.</summary>
[Tier(Tier.Long)]
public sealed class OthersObjectsTests
{
    private const int Objects = 500;
    private const int Size = 200 * 1000;
    private const long Limit = 512L << 20;
    private const long MaxPeak = 300L << 20;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Large_unrelated_ConfigMaps_do_not_inflate_operator_memory()
    {
        await using var world = await OperatorWorld.StartAsync();
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        var text = new string('x', Size);
        for (var number = 0; number < Objects; number++)
        {
            await client.CoreV1.CreateNamespacedConfigMapAsync(
                new()
                {
                    Metadata = new() { Name = $"others-{number}" },
                    Data = new Dictionary<string, string> { ["text"] = text },
                },
                "default",
                cancellationToken: Token
            );
        }

        var healthPort = LoopbackPorts.Free();
        var configuration = world.Write(
            "config.yaml",
            $$"""
            kubeconfig: {{world.Kubeconfig}}
            stateDirectory: {{world.Folder}}/state
            repositories: [{name: platform, url: {{world.RepositoryUrl}}, interval: 2s}]
            http: {listen: "127.0.0.1:0", healthPort: {{healthPort}} }
            prometheus: {enabled: true, objectsFromCluster: true}
            leaderElection: {enabled: true}
            """
        );
        var assembly = Path.Combine(AppContext.BaseDirectory, "gitops-operator.dll");
        await using var limit = MemoryLimit.TryMake(Limit);
        using var program = Process.Start(
            new ProcessStartInfo("/bin/sh")
            {
                ArgumentList = { "-c", $"{limit.Enter}exec dotnet '{assembly}' run --config '{configuration}'" },
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            }
        )!;
        var output = Task.WhenAll(program.StandardOutput.ReadToEndAsync(Token), program.StandardError.ReadToEndAsync(Token));
        try
        {
            using var http = new HttpClient { BaseAddress = new($"http://127.0.0.1:{healthPort}") };
            await OperatorWorld.UntilAsync(async () => program.HasExited || await IsReadyAsync(http), "ready");
            Assert.False(program.HasExited, program.HasExited ? string.Concat(await output) : "");
            await OperatorWorld.UntilAsync(
                async () => (await client.AppsV1.ListNamespacedStatefulSetAsync("default", cancellationToken: Token)).Items.Count > 0,
                "the first member is started"
            );

            var peak = GetPeakMemory(program);
            TestContext.Current.TestOutputHelper?.WriteLine(
                $"{peak >> 20} MiB at most, {(limit.Holds ? "under a limit of 512 MiB" : "without a limit")}"
            );
            Assert.True(peak < MaxPeak, $"{peak >> 20} MiB");
        }
        finally
        {
            program.Kill();
            await program.WaitForExitAsync(CancellationToken.None);
        }
    }

    /// <summary>Returns the peak resident memory in bytes (VmHWM in proc(5)).</summary>
    private static long GetPeakMemory(Process program)
    {
        var line = File.ReadLines($"/proc/{program.Id}/status").Single(line => line.StartsWith("VmHWM:", StringComparison.Ordinal));
        return long.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1], CultureInfo.InvariantCulture) << 10;
    }

    private static async Task<bool> IsReadyAsync(HttpClient http)
    {
        try
        {
            using var response = await http.GetAsync("/readyz", Token);
            return response.StatusCode == HttpStatusCode.OK;
        }
        catch (HttpRequestException)
        {
            // The operator is not listening yet.
            return false;
        }
    }
}
