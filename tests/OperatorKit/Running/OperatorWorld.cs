using System.Net;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Hosting;
using GitOpsOperator.Operator.Outputs.Http;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Sandbox.Api;
using k8s;
using k8s.Models;
using LibGit2Sharp;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace GitOpsOperator.OperatorKit.Running;

/// <summary>
/// A test environment with an API server and a repository that defines one cluster. It starts complete operators in the same way as the
/// <c>run</c> command.
/// </summary>
internal sealed class OperatorWorld : IAsyncDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("operator-");
    private readonly List<IHost> _hosts = [];

    private OperatorWorld(ApiServer api) => Api = api;

    public ApiServer Api { get; }

    /// <summary>The path of the administrator's kubeconfig.</summary>
    public string Kubeconfig => Path.Combine(_folder.FullName, "kubeconfig");

    /// <summary>The repository URL in the operator's configuration.</summary>
    public string RepositoryUrl => Path.Combine(_folder.FullName, "platform.git");

    /// <summary>A temporary folder for the test's own files.</summary>
    public string Folder => _folder.FullName;

    /// <summary>The path of the working copy in which tests edit manifests.</summary>
    public string Repository => Path.Combine(_folder.FullName, "repository");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static async Task<OperatorWorld> StartAsync()
    {
        var world = new OperatorWorld(await ApiServer.StartAsync(new ApiServerOptions(), Token));
        await world.Api.WriteKubeconfigAsync(world.Kubeconfig, Token);
        LibGit2Sharp.Repository.Init(world.Repository);
        using var repository = new Repository(world.Repository);
        LibGit2Sharp.Repository.Init(world.RepositoryUrl, isBare: true);
        repository.Network.Remotes.Add("origin", world.RepositoryUrl);
        repository.Refs.UpdateTarget("HEAD", "refs/heads/main");
        await File.WriteAllTextAsync(
            Path.Combine(world.Repository, "orders.yaml"),
            """
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata:
              name: orders
            spec:
              size: 3
              version: 3.5.16
              storage:
                size: 1Gi
            """,
            Token
        );
        Commit(repository, "One cluster");
        return world;
    }

    /// <summary>The manifest of the initial cluster, etcd/orders.</summary>
    public string Document => File.ReadAllText(Path.Combine(Repository, "orders.yaml"));

    /// <summary>The latest commit on the branch that the operator polls.</summary>
    public string Head
    {
        get
        {
            using var repository = new Repository(Repository);
            return repository.Head.Tip.Sha;
        }
    }

    /// <summary>Creates or edits a file and pushes the commit. Deletes the file if the new content is empty.</summary>
    public void Commit(string file, Func<string, string> change)
    {
        var path = Path.Combine(Repository, file);
        var text = change(File.Exists(path) ? File.ReadAllText(path) : "");
        if (text.Length == 0)
        {
            File.Delete(path);
        }
        else
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, text);
        }

        using var repository = new Repository(Repository);
        Commit(repository, $"Change {file}");
    }

    /// <summary>Returns a file from the status branch, or null if the file does not exist.</summary>
    public string? StatusFile(string path)
    {
        using var repository = new Repository(RepositoryUrl);
        return (repository.Branches["gitops-status/default"]?.Tip[path]?.Target as Blob)?.GetContentText();
    }

    /// <summary>Writes a file to the temporary folder.</summary>
    /// <returns>The path of the file.</returns>
    public string Write(string name, string text)
    {
        var path = Path.Combine(_folder.FullName, name);
        File.WriteAllText(path, text);
        return path;
    }

    private static void Commit(Repository repository, string message)
    {
        LibGit2Sharp.Commands.Stage(repository, "*");
        var author = new Signature("a", "a@example.com", new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));
        repository.Commit(message, author, author);
        repository.Network.Push(repository.Network.Remotes["origin"], "refs/heads/main", new PushOptions());
    }

    /// <summary>Writes a kubeconfig that authenticates as a service account, and returns its path.</summary>
    public async Task<string> CreateKubeconfigAsync(string @namespace, string account)
    {
        using var client = new Kubernetes(Api.ClientConfiguration());
        var request = new Authenticationv1TokenRequest { Spec = new() { Audiences = [] } };
        var token = (await client.CoreV1.CreateNamespacedServiceAccountTokenAsync(request, account, @namespace, cancellationToken: Token))
            .Status
            .Token;
        var yaml = await File.ReadAllTextAsync(Kubeconfig, Token);
        var path = Path.Combine(_folder.FullName, $"kubeconfig-{account}");
        await File.WriteAllTextAsync(path, System.Text.RegularExpressions.Regex.Replace(yaml, "token: .*", $"token: {token}"), Token);
        return path;
    }

    /// <param name="kubeconfig">The kubeconfig for the operator, or null to use the administrator's kubeconfig.</param>
    public async Task<IHost> StartOperatorAsync(
        string name,
        string? kubeconfig = null,
        string leaseNamespace = "default",
        bool writeBack = false,
        Action<OperatorConfiguration>? configure = null,
        ModuleFactory? modules = null,
        TimeProvider? clock = null
    )
    {
        var configuration = new OperatorConfiguration((modules ?? Modules.Create)())
        {
            Kubeconfig = kubeconfig ?? Kubeconfig,
            StateDirectory = Path.Combine(_folder.FullName, name),
            Http = new() { Listen = "127.0.0.1:0" },
            LeaderElection = new() { Enabled = true, Namespace = leaseNamespace },
            Repositories =
            [
                new()
                {
                    Name = "platform",
                    Url = RepositoryUrl,
                    Interval = TimeSpan.FromSeconds(2),
                    WriteBack = writeBack,
                },
            ],
        };
        configure?.Invoke(configuration);
        var host = OperatorHost.Build(configuration, clock);
        _hosts.Add(host);
        await host.StartAsync(Token);
        return host;
    }

    public async Task StopOperatorAsync(IHost host)
    {
        _hosts.Remove(host);
        await host.StopAsync(Token);
        await ((IAsyncDisposable)host).DisposeAsync();
    }

    /// <summary>
    /// Stops the operator after it has finished polling the newest commit. Only the end of a poll stores which clusters the operator may
    /// reconcile without Git, and a cluster's first steps can run before that.
    /// </summary>
    public async Task StopAfterPollAsync(IHost host)
    {
        await UntilAsync(
            () => Task.FromResult(State(host).Repositories["platform"] is { IsPolled: true } poll && poll.Report.Revision == Head),
            "the poll has ended"
        );
        await StopOperatorAsync(host);
    }

    public static OperatorState State(IHost host) => host.Services.GetRequiredService<OperatorState>();

    /// <summary>Sends an HTTP request to the operator. Probe paths use the health port, and other paths use the main port.</summary>
    public static Task<(HttpStatusCode Code, string Text)> QueryAsync(IHost host, string path, HttpMethod? method = null)
    {
        var endpoint = host.Services.GetRequiredService<HttpEndpoint>();
        return QueryAsync((path is "/healthz" or "/readyz" ? endpoint.HealthAddress : endpoint.Address)!, path, method);
    }

    public static async Task<(HttpStatusCode Code, string Text)> QueryAsync(Uri address, string path, HttpMethod? method = null)
    {
        using var client = new HttpClient { BaseAddress = address };
        using var request = new HttpRequestMessage(method ?? HttpMethod.Get, path);
        using var response = await client.SendAsync(request, Token);
        return (response.StatusCode, await response.Content.ReadAsStringAsync(Token));
    }

    public static Task UntilAsync(Func<Task<bool>> condition, string description) => UntilAsync(condition, () => description);

    public static Task UntilAsync(Func<Task<bool>> condition, Func<string> description) =>
        Eventually.ReturnsAsync(condition, isSo => isSo, _ => $"it is not so yet: {description()}", Token);

    public static Task UntilReadyAsync(IHost host) =>
        UntilAsync(async () => (await QueryAsync(host, "/readyz")).Code == HttpStatusCode.OK, "the operator is ready");

    public async ValueTask DisposeAsync()
    {
        foreach (var host in _hosts)
        {
            await host.StopAsync(CancellationToken.None);
            await ((IAsyncDisposable)host).DisposeAsync();
        }

        await Api.DisposeAsync();
        _folder.Delete(recursive: true);
    }
}
