using System.Globalization;
using System.Net;
using System.Text.Json;
using GitOpsOperator.Sandbox.Api;
using GitOpsOperator.Sandbox.Binaries;
using GitOpsOperator.Sandbox.History;
using GitOpsOperator.Sandbox.Kube;
using GitOpsOperator.Sandbox.Launch;

namespace GitOpsOperator.Demo.Environments;

/// <summary>Everything that runs during a demo: the sandbox, the operator in it, a client that writes.</summary>
internal sealed class SandboxEnvironment : IAsyncDisposable
{
    private static readonly TimeSpan StartDeadline = TimeSpan.FromSeconds(60);

    /// <summary>A real API server alone may take two minutes on a busy machine.</summary>
    private static readonly TimeSpan KubeStartDeadline = TimeSpan.FromSeconds(180);

    private const string ClientSecret = "orders-client-tls";

    private static readonly string[] CertificateFiles = ["ca.crt", "tls.crt", "tls.key"];

    private static readonly TimeSpan NameDeadline = TimeSpan.FromSeconds(20);

    private readonly DemoPrograms _programs;
    private readonly TimeSpan _writerPause;
    private readonly string _folder;
    private readonly string _kubectl;
    private readonly ImageBinaries _images;
    private readonly Action<string> _heard;
    private readonly BackgroundProgram _sandbox;
    private readonly CancellationTokenSource _stop = new();
    private SocketForwarder? _page;
    private BackgroundProgram? _operator;
    private BackgroundProgram? _writer;

    private SandboxEnvironment(EnvironmentOptions options, Action<string> heard, BackgroundProgram sandbox, Uri git, string gitInside)
    {
        _programs = options.Programs;
        _writerPause = options.WriterPause;
        _folder = options.Folder;
        _kubectl = KubectlIn(options.Binaries);
        _images = new(options.Binaries);
        _heard = heard;
        HasRealKubernetes = options.KubeAssets is not null;
        _sandbox = sandbox;
        Git = git;
        GitInside = gitInside;
    }

    /// <summary>Not the sandbox's own API server.</summary>
    public bool HasRealKubernetes { get; }

    /// <summary>Address of the git server, from outside the sandbox.</summary>
    public Uri Git { get; }

    /// <summary>The same repository as pods reach it.</summary>
    public string GitInside { get; }

    public string Kubectl => _kubectl;

    /// <summary>The newest version of Prometheus that pods can run here; it moves with Debian's.</summary>
    public string NewestPrometheus => _images.Versions("prometheus")[^1];

    /// <summary>The releases of etcd that pods can run here, oldest first.</summary>
    public IReadOnlyList<string> EtcdReleases => _images.Versions("etcd");

    /// <summary>Reaches the API server from outside the sandbox.</summary>
    public string Kubeconfig => Path.Combine(SandboxFolder, "kubeconfig");

    /// <summary>Folder of the bare repository that is served at <see cref="Git"/>.</summary>
    public string Repository => RepositoryIn(_folder);

    public string HistoryPath => Path.Combine(_folder, "history.jsonl");

    /// <summary>Folder of what clients connect with; null while the cluster is plain text.</summary>
    public string? Certificates { get; private set; }

    /// <summary>Where clients connect.</summary>
    public string ClientService => $"{(Certificates is null ? "http" : "https")}://orders-client.default.svc:2379";

    /// <summary>What service accounts have asked of a real API server.</summary>
    internal string KubeAuditFile => Path.Combine(SandboxFolder, SandboxOutside.KubeFolder, KubeServer.AuditFile);

    private string SandboxFolder => Path.Combine(_folder, "sandbox");

    /// <param name="heard">Gets every line that the operator prints.</param>
    public static async Task<SandboxEnvironment> StartAsync(
        EnvironmentOptions options,
        Action<string> heard,
        CancellationToken cancellationToken
    )
    {
        var programs = options.Programs;
        var folder = options.Folder;
        var kubeAssets = options.KubeAssets;
        if (Directory.Exists(folder))
        {
            Directory.Delete(folder, recursive: true);
        }

        Directory.CreateDirectory(folder);
        var sandboxFolder = Path.Combine(folder, "sandbox");
        var repositories = Path.Combine(folder, "git");
        await BareRepository.CreateAsync(RepositoryIn(folder), cancellationToken);

        var sandbox = BackgroundProgram.Start(
            [
                programs.Sandbox,
                "up",
                "--directory",
                sandboxFolder,
                "--git",
                repositories,
                "--image",
                programs.OperatorImage,
                .. kubeAssets is null ? Array.Empty<string>() : ["--kube-assets", kubeAssets],
                "--binaries",
                options.Binaries,
                .. options.ProjectionDelay is { } delay ? ["--projection-delay", $"{(int)delay.TotalSeconds}"] : Array.Empty<string>(),
                .. options.NameDelay is { } late ? ["--name-delay", $"{(int)late.TotalSeconds}"] : Array.Empty<string>(),
                .. options.Reach.SelectMany(port => (string[])["--reach", $"{port}"]),
            ],
            Path.Combine(folder, "sandbox.log")
        );
        var statePath = Path.Combine(sandboxFolder, "sandbox.json");
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(kubeAssets is null ? StartDeadline : KubeStartDeadline);
        try
        {
            while (!File.Exists(statePath))
            {
                if (!sandbox.Running)
                {
                    var log = await File.ReadAllTextAsync(Path.Combine(folder, "sandbox.log"), cancellationToken);
                    throw new DemoFailedException($"The sandbox did not start:\n{log}");
                }

                await Task.Delay(50, deadline.Token);
            }

            var state =
                JsonSerializer.Deserialize<SandboxAddresses>(
                    await File.ReadAllTextAsync(statePath, cancellationToken),
                    JsonSerializerOptions.Web
                ) ?? throw new DemoFailedException($"{statePath} is empty");
            var kubeconfig = Path.Combine(sandboxFolder, "kubeconfig-inside");
            if (options.Deploy is { } deploy)
            {
                (var administrator, kubeconfig) = (kubeconfig, Path.Combine(folder, "kubeconfig-operator"));
                await OperatorAccess.GrantAsync(
                    (arguments, token) =>
                        ProgramRun.OutputAsync(
                            [KubectlIn(options.Binaries), "--kubeconfig", Path.Combine(sandboxFolder, "kubeconfig"), .. arguments],
                            null,
                            token
                        ),
                    deploy,
                    administrator,
                    kubeconfig,
                    cancellationToken
                );
            }

            await ConfigureOperatorAsync(options, kubeconfig, state.GitInside, cancellationToken);
            return new(options, heard, sandbox, new Uri($"{state.Git}/clusters.git"), $"{state.GitInside}/clusters.git");
        }
        catch
        {
            await sandbox.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts the operator inside the sandbox's network.</summary>
    /// <param name="command">Starts its program in another way, such as in the root of its image.</param>
    public void StartOperator(IReadOnlyList<string>? command = null)
    {
        _operator = BackgroundProgram.Start(
            Inside([.. command ?? [_programs.Operator], "run", "--config", Configuration]),
            Path.Combine(_folder, "operator.log"),
            _heard
        );
    }

    /// <summary>Lets a browser on this machine reach the page of an operator, which listens inside the sandbox's network.</summary>
    /// <param name="address">Where it listens there.</param>
    /// <returns>Where the browser finds it, until this is disposed of.</returns>
    public Uri ShowPage(IPEndPoint address)
    {
        _page = SocketForwarder.Inwards(Running.ControlSocket, $"{address.Address}", address.Port);

        // While no operator listens, a browser is told so by the closed connection.
        _ = _page.RunAsync(_ => { }, _stop.Token);
        return new($"http://127.0.0.1:{_page.LocalPort}/");
    }

    /// <summary>Starts another operator beside the one that is kept here; whoever does so ends it.</summary>
    /// <param name="configure">Makes its configuration of that of the first.</param>
    internal async Task<BackgroundProgram> StartSecondOperatorAsync(
        Func<string, string> configure,
        Action<string> heard,
        CancellationToken cancellationToken
    )
    {
        var configuration = Path.Combine(_folder, "operator-2.yaml");
        await File.WriteAllTextAsync(
            configuration,
            configure(await File.ReadAllTextAsync(Configuration, cancellationToken)),
            cancellationToken
        );
        return BackgroundProgram.Start(
            Inside([_programs.Operator, "run", "--config", configuration]),
            Path.Combine(_folder, "operator-2.log"),
            heard
        );
    }

    public async Task KillOperatorAsync()
    {
        // The field is cleared first, so that FindUnexpectedExit does not report this exit.
        await using var program = Interlocked.Exchange(ref _operator, null) ?? throw new InvalidOperationException("No operator runs");
        await program.KillAsync();
    }

    /// <summary>Describes the sandbox or operator process if it has exited by itself. Returns null otherwise.</summary>
    public string? FindUnexpectedExit()
    {
        if (_sandbox.ExitCode is { } sandbox)
        {
            return $"the sandbox exited unexpectedly with code {sandbox}";
        }

        return _operator?.ExitCode is { } code ? $"the operator exited unexpectedly with code {code}" : null;
    }

    /// <summary>Has clients connect over TLS from now on, with what the operator has made for them.</summary>
    public async Task TakeCertificatesAsync(CancellationToken cancellationToken) =>
        Certificates = await MountAsync(ClientSecret, cancellationToken);

    /// <summary>Waits for a Secret of a client, and puts what it holds into a folder, as a pod would have it.</summary>
    /// <returns>The folder.</returns>
    public async Task<string> MountAsync(string secret, CancellationToken cancellationToken)
    {
        var folder = Directory.CreateDirectory(Path.Combine(_folder, "certificates", secret)).FullName;
        await KubectlAsync(["wait", "--for=create", $"secret/{secret}", $"--timeout={StartDeadline.TotalSeconds}s"], cancellationToken);
        foreach (var file in CertificateFiles)
        {
            var path = $"jsonpath={{.data.{file.Replace(".", "\\.", StringComparison.Ordinal)}}}";
            var text = await KubectlAsync(["get", "secret", secret, "-o", path], cancellationToken);
            await File.WriteAllBytesAsync(Path.Combine(folder, file), Convert.FromBase64String(text), cancellationToken);
        }

        return folder;
    }

    /// <summary>Has clients connect in plain text again.</summary>
    public void DropCertificates() => Certificates = null;

    /// <summary>Starts a client, and returns once its first write is acknowledged.</summary>
    /// <param name="endpoint">Where it connects; null: <see cref="ClientService"/>.</param>
    public async Task StartWriterAsync(CancellationToken cancellationToken, string? endpoint = null)
    {
        _writer = BackgroundProgram.Start(
            Inside([
                _programs.Sandbox,
                "write",
                "--endpoint",
                endpoint ?? ClientService,
                "--history",
                HistoryPath,
                "--pause",
                _writerPause.TotalMilliseconds.ToString(CultureInfo.InvariantCulture),
                .. WithCertificates(),
            ]),
            Path.Combine(_folder, "writer.log")
        );
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(StartDeadline);
        while (!File.Exists(HistoryPath) || (await PutHistory.ReadAsync(HistoryPath, deadline.Token)).Acknowledged == 0)
        {
            await ThrowIfWriterEndedAsync(cancellationToken);
            await Task.Delay(50, deadline.Token);
        }
    }

    /// <exception cref="DemoFailedException">It had ended by itself, which it does only when it saw something impossible.</exception>
    public async Task StopWriterAsync(CancellationToken cancellationToken)
    {
        await ThrowIfWriterEndedAsync(cancellationToken);
        await (_writer ?? throw new InvalidOperationException("No writer runs")).DisposeAsync();
        _writer = null;
    }

    /// <summary>Ends the writer where one runs; gives the result of what it wrote, one line, and whether nothing was lost.</summary>
    public async Task<(bool NothingLost, string Line)> VerifyAsync(CancellationToken cancellationToken)
    {
        if (_writer is not null)
        {
            await StopWriterAsync(cancellationToken);
        }

        await UntilServedAsync(cancellationToken);
        var result = await ProgramRun.RunAsync(
            Inside([_programs.Sandbox, "verify", "--endpoint", ClientService, "--history", HistoryPath, .. WithCertificates()]),
            null,
            cancellationToken
        );
        return result.ExitCode is 0 or 3
            ? (result.ExitCode == 0, result.Output.Trim())
            : throw new DemoFailedException($"What was written could not be verified: {result.Error}{result.Output}");
    }

    /// <summary>Waits until the clients' Service has a ready member behind it: until then nobody finds its name here.</summary>
    /// <exception cref="DemoFailedException">It has none in time.</exception>
    public async Task UntilServedAsync(CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(NameDeadline);
        try
        {
            while (
                await KubectlAsync(
                    ["get", "endpoints", "orders-client", "--ignore-not-found", "-o", "jsonpath={.subsets[*].addresses[*].ip}"],
                    limit.Token
                ) == ""
            )
            {
                await Task.Delay(200, limit.Token);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new DemoFailedException($"The Service orders-client has no ready member behind it after {NameDeadline.TotalSeconds} s");
        }
    }

    public Task<ProgramRun.Result> PlanAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        ProgramRun.RunAsync(Inside([_programs.Operator, "plan", .. arguments, "--config", Configuration]), null, cancellationToken);

    /// <summary>What somebody does by hand, from outside the sandbox.</summary>
    public Task<string> KubectlAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        ProgramRun.OutputAsync([_kubectl, "--kubeconfig", Kubeconfig, .. arguments], null, cancellationToken);

    /// <summary>Runs a command inside the sandbox's network.</summary>
    public Task<string> ExecuteAsync(IReadOnlyList<string> command, CancellationToken cancellationToken) =>
        ProgramRun.OutputAsync(Inside(command), null, cancellationToken);

    /// <summary>As <see cref="ExecuteAsync"/>, for a command whose exit code says something.</summary>
    internal Task<ProgramRun.Result> RunAsync(IReadOnlyList<string> command, CancellationToken cancellationToken) =>
        ProgramRun.RunAsync(Inside(command), null, cancellationToken);

    public Task KillAsync(string pod, CancellationToken cancellationToken) => FaultAsync("kill", pod, cancellationToken);

    public Task WipeAsync(string pod, CancellationToken cancellationToken) => FaultAsync("wipe", pod, cancellationToken);

    /// <param name="fault">As <c>gitops-sandbox fault</c> knows it.</param>
    public Task FaultAsync(string fault, string target, CancellationToken cancellationToken) =>
        ProgramRun.OutputAsync([_programs.Sandbox, "fault", fault, target, "--directory", SandboxFolder], null, cancellationToken);

    /// <summary>Pods that a node starts from now on start so much later.</summary>
    public Task SlowStartAsync(string node, int seconds, CancellationToken cancellationToken) =>
        ProgramRun.OutputAsync(
            [_programs.Sandbox, "fault", "slow-start", node, "--seconds", $"{seconds}", "--directory", SandboxFolder],
            null,
            cancellationToken
        );

    /// <param name="from">An address, with a port where only that is meant.</param>
    public Task PartitionAsync(string pod, string from, CancellationToken cancellationToken) =>
        ProgramRun.OutputAsync(
            [_programs.Sandbox, "fault", "partition", pod, "--from", from, "--directory", SandboxFolder],
            null,
            cancellationToken
        );

    /// <summary>Has the API server hold the next write of a resource, such as <c>configmaps/orders-record</c>.</summary>
    public Task<HeldWrite> HoldAsync(HoldPoint point, string resource, CancellationToken cancellationToken)
    {
        return ControlClient.HoldAsync(Running.ControlSocket, point, resource, cancellationToken);
    }

    /// <summary>What a container has printed.</summary>
    public Task<string> LogAsync(string pod, string container, CancellationToken cancellationToken) =>
        File.ReadAllTextAsync(Path.Combine(SandboxFolder, "logs", "default", pod, $"{container}.log"), cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _page?.Dispose();
        foreach (var program in (BackgroundProgram?[])[_writer, _operator, _sandbox])
        {
            if (program is not null)
            {
                await program.DisposeAsync();
            }
        }
    }

    private SandboxState Running =>
        SandboxState.Running(SandboxFolder) ?? throw new InvalidOperationException($"No sandbox runs in {SandboxFolder}");

    private string[] WithCertificates() => Certificates is { } folder ? ["--certificates", folder] : [];

    private string Configuration => ConfigurationIn(_folder);

    private static string KubectlIn(string binaries) => Path.Combine(binaries, "tools", "kubectl");

    private static string ConfigurationIn(string folder) => Path.Combine(folder, "operator.yaml");

    private async Task ThrowIfWriterEndedAsync(CancellationToken cancellationToken)
    {
        if (_writer is { Running: false })
        {
            var log = await File.ReadAllTextAsync(Path.Combine(_folder, "writer.log"), cancellationToken);
            throw new DemoFailedException($"The writer ended before its time:\n{log}");
        }
    }

    /// <summary>What the operator saw and decided, pass by pass.</summary>
    public static string RecordingIn(string folder) => Path.Combine(folder, "recording.jsonl");

    private static string RepositoryIn(string folder) => Path.Combine(folder, "git", "clusters.git");

    private static Task ConfigureOperatorAsync(
        EnvironmentOptions options,
        string kubeconfig,
        string git,
        CancellationToken cancellationToken
    ) =>
        File.WriteAllTextAsync(
            ConfigurationIn(options.Folder),
            $"""
            stateDirectory: {Path.Combine(options.Folder, "state")}
            kubeconfig: {kubeconfig}
            recording: {RecordingIn(options.Folder)}
            http:
              listen: "{options.Listen}"
            repositories:
              - name: clusters
                url: {git}/clusters.git
                path: clusters
                interval: 2s
            {string.Concat(options.RepositorySettings.Select(line => $"    {line}\n"))}
            leaderElection:
              enabled: {(options.Deploy is null ? "false" : "true")}
              namespace: {OperatorAccess.Namespace}
              leaseDuration: 10s
              renewDeadline: 6s
            timing:
              statusWindow: 1s
              settle: 5s
              grace: {options.Grace.TotalSeconds}s
            etcd:
              tls: true
              networkPolicies: true
              image: {DemoPrograms.OperatorName}
            prometheus:
              enabled: true
              objectsFromCluster: true
              promtool: {Path.Combine(options.Binaries, "prometheus")}
            alertmanager:
              enabled: true
              objectsFromCluster: true
              amtool: {Path.Combine(options.Binaries, "alertmanager")}
            """,
            cancellationToken
        );

    private IReadOnlyList<string> Inside(IReadOnlyList<string> command) =>
        [_programs.Sandbox, "exec", "--directory", SandboxFolder, "--", .. command];

    private sealed record SandboxAddresses(string Git, string GitInside);
}
