using GitOpsOperator.Demo.Environments;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.TestKit.GitHub;

namespace GitOpsOperator.TestKit.Runs;

/// <summary>
/// An end-to-end run of a Prometheus: a Git repository over HTTP, the operator process, and real Prometheus and etcd processes. Tests
/// observe the results through Git and the Prometheus API.
/// </summary>
internal sealed class PrometheusRun : IAsyncDisposable
{
    public const string StatusPath = "status/default/prometheus-main.yaml";

    private readonly SandboxRun _sandbox;
    private readonly MonitoringRecordingAudit _audit;

    private PrometheusRun(SandboxRun sandbox) => (_sandbox, _audit) = (sandbox, new(sandbox.Recording));

    public IEnumerable<string> Heard => _sandbox.Log.Lines;

    public RunWatchdog Watchdog => _sandbox.Watchdog;

    public DesiredStateClone Clone => _sandbox.Clone;

    private SandboxEnvironment Environment => _sandbox.Environment;

    /// <param name="before">The objects to apply before the operator starts.</param>
    public static Task<PrometheusRun> StartAsync(
        CancellationToken cancellationToken,
        TimeSpan? projectionDelay = null,
        params IReadOnlyList<object> before
    ) => StartAsync(RealApiServer.AssetsIfChosen(), projectionDelay, before, cancellationToken);

    /// <summary>Starts a run on a real kube-apiserver. Skips the test if there is none.</summary>
    public static Task<PrometheusRun> StartOnRealServerAsync(CancellationToken cancellationToken) =>
        StartAsync(RealApiServer.Assets(), null, [], cancellationToken);

    public static Task<PrometheusRun> StartWithReviewsAsync(FakeGitHub forge, CancellationToken cancellationToken) =>
        StartAsync(RealApiServer.AssetsIfChosen(), null, [], cancellationToken, forge);

    private static async Task<PrometheusRun> StartAsync(
        string? kubeAssets,
        TimeSpan? projectionDelay,
        IReadOnlyList<object> before,
        CancellationToken cancellationToken,
        FakeGitHub? forge = null
    )
    {
        await SandboxSupport.SkipUnlessAvailableAsync();
        var folder = Directory.CreateTempSubdirectory("prometheus-").FullName;
        var options = new EnvironmentOptions(DemoPrograms.Beside, SandboxRun.EnvironmentFolderIn(folder), Binaries.Folder, kubeAssets)
        {
            Deploy = Checkout.Deploy,
            ProjectionDelay = projectionDelay,
            Reach = forge is null ? [] : [forge.Api.Port],
            RepositorySettings = forge is null ? [] : await EtcdRun.ConfigureReviewsAsync(forge, folder, cancellationToken),
        };
        var run = new PrometheusRun(await SandboxRun.StartAsync(folder, options, cancellationToken));
        var environment = run.Environment;
        try
        {
            await PrometheusAccess.GrantAsync(environment, cancellationToken);
            foreach (var manifest in before)
            {
                await run.ApplyAsync(manifest, cancellationToken);
            }

            environment.StartOperator();
            return run;
        }
        catch
        {
            await environment.DisposeAsync();
            throw;
        }
    }

    public void StartOperator() => Environment.StartOperator();

    public Task KillOperatorAsync() => Environment.KillOperatorAsync();

    public Task<CrashAtEveryWrite> WalkAsync(CancellationToken cancellationToken) =>
        CrashAtEveryWrite.BeginAsync(_sandbox, cancellationToken);

    public Task<string> KubectlAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        _sandbox.KubectlAsync(arguments, cancellationToken);

    /// <inheritdoc cref="SandboxEnvironment.InjectFaultAsync"/>
    public Task FaultAsync(string injectedFault, string pod, CancellationToken cancellationToken)
    {
        _sandbox.MayHaveDrift = true;
        return Environment.InjectFaultAsync(injectedFault, pod, cancellationToken);
    }

    /// <summary>Runs a command inside the sandbox's network.</summary>
    public Task<string> ExecuteAsync(IReadOnlyList<string> command, CancellationToken cancellationToken) =>
        Environment.ExecuteAsync(command, cancellationToken);

    /// <summary>
    /// Runs the <c>explain</c> command for a Prometheus with the running operator's configuration, and returns the output.
    /// </summary>
    public async Task<string> ExplainAsync(string cluster, CancellationToken cancellationToken)
    {
        var result = await OperatorAsync(["explain", cluster], cancellationToken);
        return result.Output.Length > 0
            ? result.Output
            : throw new InvalidOperationException($"`explain {cluster}` ended with {result.ExitCode} and said only: {result.Error.Trim()}");
    }

    /// <summary>Runs a CLI command with the running operator's configuration.</summary>
    public Task<ProgramRun.Result> OperatorAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        Environment.RunAsync(_sandbox.OperatorCommand(arguments), cancellationToken);

    public OutsideCommands Outside => new(Environment, _sandbox.Folder);

    /// <summary>Applies an object directly to the cluster, bypassing Git. Field ownership conflicts are overridden.</summary>
    /// <param name="manifest">A YAML string, or an object to serialize as JSON.</param>
    public async Task ApplyAsync(object manifest, CancellationToken cancellationToken)
    {
        var file = Path.Combine(_sandbox.Folder, "applied.yaml");
        await File.WriteAllTextAsync(file, manifest as string ?? JsonSerializer.Serialize(manifest), cancellationToken);
        await KubectlAsync(["apply", "--server-side", "--force-conflicts", "-f", file], cancellationToken);
    }

    /// <summary>Commits a file in the watched folder. If the content is null, the file is deleted.</summary>
    public async Task<string> CommitAsync(string file, string? content, CancellationToken cancellationToken)
    {
        var path = Path.Combine(_sandbox.Clone.Folder, "clusters", file);
        if (content is null)
        {
            File.Delete(path);
        }
        else
        {
            await File.WriteAllTextAsync(path, content, cancellationToken);
        }

        return await _sandbox.Clone.PushAsync($"Change {file}", cancellationToken);
    }

    /// <summary>Waits until the status file in Git satisfies a condition.</summary>
    public Task<string> UntilStatusAsync(string expected, Func<string, bool> holds, CancellationToken cancellationToken) =>
        UntilFileAsync(StatusPath, expected, holds, cancellationToken);

    /// <summary>Waits until a file on the status branch satisfies a condition.</summary>
    public Task<string> UntilFileAsync(string file, string expected, Func<string, bool> holds, CancellationToken cancellationToken) =>
        _sandbox.UntilFileAsync(file, expected, text => holds(text ?? ""), cancellationToken);

    public Task<string> ConvergedAsync(int ready, CancellationToken cancellationToken) =>
        UntilStatusAsync(
            $"{ready} replicas converged",
            status =>
                status.Contains("phase: Converged", StringComparison.Ordinal)
                && status.Contains($"summary: {ready}/{ready} ready", StringComparison.Ordinal),
            cancellationToken
        );

    /// <summary>Queries the HTTP API of a replica and returns the <c>data</c> field of the response.</summary>
    public async Task<JsonElement> QueryAsync(string pod, string path, CancellationToken cancellationToken)
    {
        var address = await KubectlAsync(["get", "pod", pod, "-o", "jsonpath={.status.podIP}"], cancellationToken);
        var response = await Environment.ExecuteAsync(
            ["curl", "-sS", "--max-time", "10", $"http://{address.Trim()}:9090{path}"],
            cancellationToken
        );
        using var document = JsonDocument.Parse(response);
        return document.RootElement.GetProperty("data").Clone();
    }

    /// <summary>Returns whether a replica serves HTTPS with a certificate that the given CA has issued.</summary>
    /// <param name="host">The host name for which the certificate must be valid.</param>
    public async Task<bool> ServesAsync(string pod, string host, string authority, CancellationToken cancellationToken)
    {
        var file = Path.Combine(_sandbox.Folder, "authority.pem");
        await File.WriteAllTextAsync(file, authority, cancellationToken);
        return await AddressAsync(pod, cancellationToken) is { } address
            && await Environment.ExecuteAsync(
                [
                    "sh",
                    "-c",
                    $"curl -sf --max-time 5 --cacert '{file}' --resolve {host}:9090:{address} https://{host}:9090/-/ready || true",
                ],
                cancellationToken
            )
                is { Length: > 0 };
    }

    /// <summary>Returns the scrape URLs of a job's targets that a replica reports as up.</summary>
    public async Task<IReadOnlyList<string>> UpAsync(string pod, string job, CancellationToken cancellationToken) =>
        [
            .. (await QueryAsync(pod, "/api/v1/targets?state=active", cancellationToken))
                .GetProperty("activeTargets")
                .EnumerateArray()
                .Where(target => target.GetProperty("scrapePool").GetString() == job && target.GetProperty("health").GetString() == "up")
                .Select(target => target.GetProperty("scrapeUrl").GetString()!),
        ];

    /// <summary>Returns the IP address of a pod, or null if the pod has no address yet.</summary>
    public async Task<string?> AddressAsync(string pod, CancellationToken cancellationToken) =>
        (await KubectlAsync(["get", "pod", pod, "--ignore-not-found", "-o", "jsonpath={.status.podIP}"], cancellationToken)).Trim()
            is { Length: > 0 } address
            ? address
            : null;

    /// <summary>
    /// Returns the scrape URLs of a job's active targets, regardless of their health. Returns an empty list if the replica does not
    /// respond.
    /// </summary>
    public async Task<IReadOnlyList<string>> TargetsAsync(string address, string job, CancellationToken cancellationToken)
    {
        var response = await Environment.ExecuteAsync(
            ["sh", "-c", $"curl -s --max-time 2 'http://{address}:9090/api/v1/targets?state=active' || true"],
            cancellationToken
        );
        if (!response.StartsWith('{'))
        {
            return [];
        }

        using var document = JsonDocument.Parse(response);
        return
        [
            .. document
                .RootElement.GetProperty("data")
                .GetProperty("activeTargets")
                .EnumerateArray()
                .Where(target => target.GetProperty("scrapePool").GetString() == job)
                .Select(target => target.GetProperty("scrapeUrl").GetString()!),
        ];
    }

    /// <inheritdoc cref="RunWatchdog.UntilAsync"/>
    public Task UntilAsync(string expected, Func<CancellationToken, Task<bool>> holds, CancellationToken cancellationToken) =>
        Watchdog.UntilAsync(expected, holds, cancellationToken);

    /// <summary>Checks the recording against the model and the plans. The test must not have changed the operator's objects.</summary>
    public async Task AgreesWithTheModelAsync(CancellationToken cancellationToken)
    {
        await _audit.AssertModelAgreesAsync(cancellationToken);
        await _audit.AssertPlansKeptAsync(cancellationToken);
    }

    /// <inheritdoc cref="MonitoringRecordingAudit.AssertPlansKeptAsync"/>
    public Task DidAsPlannedAsync(CancellationToken cancellationToken) => _audit.AssertPlansKeptAsync(cancellationToken);

    public ValueTask DisposeAsync() => _sandbox.DisposeAsync();

    /// <summary>Waits until the object of a server has a condition with the given reason for its current generation.</summary>
    public Task UntilConditionAsync(string target, string reason, CancellationToken cancellationToken) =>
        Watchdog.PollAsync(
            $"the reason {reason} in {target}",
            token => KubectlAsync(["get", target, "-o", "json"], token),
            json =>
                SpecNode.Parse(json) is var item
                && item["status"]
                    ["conditions"]
                    .Items.Any(condition =>
                        condition["reason"].Text == reason && condition["observedGeneration"] == item["metadata"]["generation"]
                    ),
            cancellationToken
        );
}
