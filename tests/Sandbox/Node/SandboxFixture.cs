using GitOpsOperator.Sandbox.Cli;
using GitOpsOperator.Sandbox.Launch;
using k8s.Autorest;

[assembly: AssemblyFixture(typeof(GitOpsOperator.Sandbox.Tests.Node.SandboxFixture))]

namespace GitOpsOperator.Sandbox.Tests.Node;

/// <summary>The sandbox that is shared by all tests that need a running sandbox. Each test uses its own Kubernetes namespace.</summary>
public sealed class SandboxFixture : IAsyncLifetime
{
    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("sandbox-test-");
    private readonly CancellationTokenSource _stop = new();
    private Task<int>? _run;
    private string? _skip;
    private Kubernetes? _client;

    /// <summary>See <see cref="SandboxOptions.ProjectionDelay"/>. A test that needs a delay starts its own instance.</summary>
    public TimeSpan ProjectionDelay { get; init; }

    public string Folder => _root.FullName;

    public StringWriter Output { get; } = new(new StringBuilder());

    /// <summary>
    /// A client that connects from outside the sandbox through the forwarded port. The test is skipped if the sandbox cannot run.
    /// </summary>
    public IKubernetes Client
    {
        get
        {
            Assert.SkipWhen(_skip is not null, _skip ?? "");
            return _client!;
        }
    }

    public static string Binaries => SandboxBinaries.Folder();

    /// <summary>Returns a container's log, or an empty string if the container has not started.</summary>
    public string Log(string @namespace, string pod, string container)
    {
        var file = Path.Combine(Folder, "logs", @namespace, pod, container + ".log");
        return File.Exists(file) ? File.ReadAllText(file) : "";
    }

    public async ValueTask InitializeAsync()
    {
        if (NoProcesses.Demanded)
        {
            _skip = "no process may be started";
            return;
        }

        if (!Directory.Exists(Path.Combine(Binaries, "etcd")))
        {
            _skip = $"no etcd in {Binaries}: run scripts/binaries.sh";
            return;
        }

        using var deadline = new CancellationTokenSource(TestWaitLimit.Left);
        if (await NamespaceSupport.ProblemAsync(deadline.Token) is { } problem)
        {
            _skip = problem;
            return;
        }

        _run = SandboxCommand.RunAsync(
            new SandboxOptions
            {
                Directory = Folder,
                Binaries = Binaries,
                ProjectionDelay = ProjectionDelay,
            },
            TextWriter.Synchronized(Output),
            _stop.Token
        );
        while (!File.Exists(SandboxState.PathIn(Folder)))
        {
            if (_run.IsCompleted)
            {
                throw new InvalidOperationException($"the sandbox ended with {await _run}: {Output}");
            }

            await Task.Delay(20, deadline.Token);
        }

        _client = new Kubernetes(
            await KubernetesClientConfiguration.BuildConfigFromConfigFileAsync(new FileInfo(Path.Combine(Folder, "kubeconfig")))
        );
    }

    public async ValueTask DisposeAsync()
    {
        _client?.Dispose();
        await _stop.CancelAsync();
        if (_run is not null)
        {
            await _run.WaitAsync(TestWaitLimit.Left, CancellationToken.None);
        }

        _stop.Dispose();
        _root.Delete(recursive: true);
    }

    public async Task<string> NamespaceAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            await Client.CoreV1.CreateNamespaceAsync(new() { Metadata = new() { Name = name } }, cancellationToken: cancellationToken);
        }
        catch (HttpOperationException e)
        {
            throw new InvalidOperationException($"namespace {name}: {e.Response.Content}", e);
        }

        return name;
    }

    /// <summary>Polls until the result satisfies the condition. On failure, the message contains the last result.</summary>
    public static Task<T> UntilAsync<T>(Func<Task<T>> query, Func<T, bool> desired, CancellationToken cancellationToken) =>
        Eventually.ReturnsAsync(query, desired, result => KubernetesJson.Serialize(result), cancellationToken);
}
