using GitOpsOperator.Demo.Environments;
using GitOpsOperator.Sandbox.History;
using GitOpsOperator.TestKit.GitHub;
using GitOpsOperator.TestKit.Image;

namespace GitOpsOperator.TestKit.Runs;

/// <summary>
/// An end-to-end run of the etcd cluster <c>orders</c>: a Git repository over HTTP, the operator process, real etcd processes and a client
/// that writes. This class starts and connects the parts. The <c>EtcdRun…</c> extension classes hold the operations on them, one class
/// for each topic.
/// </summary>
internal sealed class EtcdRun : IAsyncDisposable
{
    public const string StatusPath = "status/default/orders.yaml";

    /// <summary>
    /// With four connections, this yields about 2.5 writes per second. At four times that rate, the load of parallel tests used a third of
    /// two cores. Tests that count writes or measure pauses start a faster writer.
    /// </summary>
    private static readonly TimeSpan WriterPause = TimeSpan.FromMilliseconds(1600);

    /// <summary>Starts the operator in the root of its image. Null if the operator uses the files of this machine.</summary>
    private readonly IReadOnlyList<string>? _commandInImage;

    private EtcdRun(SandboxRun sandbox, string version, IReadOnlyList<string>? commandInImage)
    {
        Sandbox = sandbox;
        InitialVersion = version;
        Repository = new(sandbox.Clone, version);
        Client = new(sandbox, version);
        Audit = new(sandbox);
        _commandInImage = commandInImage;
    }

    /// <summary>The etcd version of manifests that name no other version, and of etcdctl.</summary>
    public string InitialVersion { get; }

    public SandboxRun Sandbox { get; }

    public SandboxEnvironment Environment => Sandbox.Environment;

    public RunWatchdog Watchdog => Sandbox.Watchdog;

    public EtcdRepository Repository { get; }

    public EtcdClient Client { get; }

    public EtcdRecordingAudit Audit { get; }

    /// <summary>The lines that the operator has printed so far.</summary>
    public IEnumerable<string> Lines => Sandbox.Log.Lines;

    /// <param name="kubeAssets">The folder of a real kube-apiserver, or null for <see cref="RealApiServer.AssetsIfChosen"/>.</param>
    /// <param name="forge">The Git provider whose pull requests the operator reviews, or null.</param>
    /// <param name="binaries">The folder with the programs of images, or null for the default.</param>
    /// <param name="inPod">Runs the operator in a pod from deploy/. <see cref="Lines"/> is then empty.</param>
    /// <param name="listen">See <see cref="EnvironmentOptions.Listen"/>.</param>
    /// <param name="grace">See <see cref="EnvironmentOptions.Grace"/>.</param>
    /// <param name="image">The root file system of the operator, or null for the files of this machine.</param>
    /// <param name="nameDelay">See <see cref="EnvironmentOptions.NameDelay"/>.</param>
    /// <param name="settings">See <see cref="EnvironmentOptions.RepositorySettings"/>.</param>
    public static async Task<EtcdRun> StartAsync(
        string version,
        CancellationToken cancellationToken,
        string? kubeAssets = null,
        FakeGitHub? forge = null,
        string? binaries = null,
        bool inPod = false,
        string listen = "",
        TimeSpan? grace = null,
        ImageRoot? image = null,
        TimeSpan? nameDelay = null,
        params IReadOnlyList<string> settings
    )
    {
        await SandboxSupport.SkipUnlessAvailableAsync();
        kubeAssets ??= RealApiServer.AssetsIfChosen();
        binaries ??= Binaries.Folder;
        var folder = Directory.CreateTempSubdirectory("end-to-end-").FullName;
        var options = new EnvironmentOptions(DemoPrograms.Beside, SandboxRun.EnvironmentFolderIn(folder), binaries, kubeAssets)
        {
            Deploy = inPod ? null : Checkout.Deploy,
            WriterPause = WriterPause,
            Listen = listen,
            NameDelay = nameDelay,
            Grace = grace ?? TimeSpan.FromSeconds(30),
            Reach = forge is null ? [] : [forge.Api.Port],
            RepositorySettings = forge is null ? settings : await ConfigureReviewsAsync(forge, folder, cancellationToken),
        };
        var sandbox = await SandboxRun.StartAsync(folder, options, cancellationToken);
        try
        {
            var run = new EtcdRun(sandbox, version, image?.OperatorCommand(folder, binaries));
            if (inPod)
            {
                await run.DeployOperatorAsync(cancellationToken);
            }
            else
            {
                run.StartOperator();
            }

            return run;
        }
        catch
        {
            await sandbox.Environment.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns the Unix time in milliseconds, as the writer's history and the operator's log use it.</summary>
    public static long Now() => TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();

    public void StartOperator() => Environment.StartOperator(_commandInImage);

    public Task KillOperatorAsync() => Environment.KillOperatorAsync();

    public ValueTask DisposeAsync() => Sandbox.DisposeAsync();

    public static async Task<IReadOnlyList<string>> ConfigureReviewsAsync(
        FakeGitHub forge,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var tokenFile = Path.Combine(folder, "token");
        await File.WriteAllTextAsync(tokenFile, FakeGitHub.Token + "\n", cancellationToken);
        return
        [
            "pullRequests:",
            "  forge: github",
            $"  api: {forge.Api}",
            "  repository: acme/clusters",
            $"  tokenFile: {tokenFile}",
            "  interval: 1s",
        ];
    }

    private async Task DeployOperatorAsync(CancellationToken cancellationToken)
    {
        var overlay = await DeployOverlay.WriteAsync(
            Sandbox.Folder,
            Checkout.Deploy,
            Environment.GitInside,
            new(Replicas: 1),
            cancellationToken
        );
        await Sandbox.KubectlAsync(["apply", "-k", overlay], cancellationToken);
        await Sandbox.KubectlAsync(
            ["-n", OperatorAccess.Namespace, "rollout", "status", "deployment/gitops-operator", TestWaitLimit.Argument],
            cancellationToken
        );
    }

    internal sealed record ListedMember(string Id, string Name, bool Started, bool IsLearner);

    /// <param name="Stored">The keys that etcdctl read after the writer stopped.</param>
    internal sealed record Account(PutHistory History, IReadOnlyDictionary<string, string> Stored);
}
