using System.Net;
using System.Net.Sockets;
using GitOpsOperator.Domains.Etcd.Live.Observing;
using GitOpsOperator.Domains.Etcd.Steps.Execution;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Cache.Api;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Decisions.Steps;
using GitOpsOperator.Reconcile.Members.Settings;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Sandbox.Api;
using GitOpsOperator.Sandbox.Controllers.StatefulSets;
using GitOpsOperator.Specs.Values;
using Microsoft.Extensions.Logging.Abstractions;

namespace GitOpsOperator.Domains.Etcd.Tests.Steps.Execution;

/// <summary>
/// A test environment with the in-process API server and a real etcd seed that is reachable by its in-cluster hostname. The environment has
/// no DNS, so members cannot connect to each other. It supports only operations on a single-member cluster.
/// </summary>
internal sealed class OneMemberWorld : IAsyncDisposable
{
    public static readonly ClusterKey Cluster = new("etcd", "default", "orders");
    public static readonly EtcdNames Names = new(Cluster);
    public static readonly OwnerId Owner = new("default");

    /// <summary>The maximum cache age. It is long enough that the cache never needs to check its connection during a test.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(10);

    private readonly ApiServer _api;
    private readonly ApiConnection _connection;
    private readonly CancellationTokenSource _stop = new();
    internal EtcdEndpoints Endpoints { get; }
    private readonly Task _watching;

    private OneMemberWorld(ApiServer api, string version)
    {
        _api = api;
        Version = version;
        _connection = ApiConnection.Open(api.ClientConfiguration(), MaxAge, TimeProvider.System, Calls);
        Client = _connection.Client;
        Cache = new(_connection, Owner, new() { MaxAge = MaxAge }, TimeProvider.System, NullLoggerFactory.Instance);
        View = new(Cache);
        Seed = new(version, "orders-0", Names.GetPeerUrl(0));
        Endpoints = new(EtcdEndpoints.DefaultDeadline, TimeProvider.System, ConnectAsync);
        Observer = new(
            View,
            new NodeStates(Client),
            new PodRefusals(Client, TimeProvider.System),
            new SecretReader(Client, role: "tls"),
            Endpoints,
            new EtcdObserverOptions { Settle = EtcdObserverOptions.MinSettle },
            TimeProvider.System
        );
        Executor = new(Client, View, Endpoints, new EtcdExecutorOptions { Leadership = Leadership }, TimeProvider.System);
        _watching = Cache.RunAsync(_stop.Token);
    }

    public string Version { get; }

    public IKubernetes Client { get; }

    public KubernetesCache Cache { get; }

    public KubernetesView View { get; }

    public EtcdObserver Observer { get; }

    public EtcdExecutor Executor { get; }

    public EtcdProcess Seed { get; }

    public LimitedLeadership Leadership { get; } = new();

    /// <summary>The etcd process that receives connections to the seed's hostname. If null, the seed receives them.</summary>
    public EtcdProcess? RespondingProcess { get; set; }

    /// <summary>The calls made to the API server.</summary>
    public CallCounter Calls { get; } = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <param name="release">One of the release roles that <see cref="Binaries"/> defines.</param>
    public static async Task<OneMemberWorld> StartAsync(string release = Binaries.Newer)
    {
        var world = new OneMemberWorld(await ApiServer.StartAsync(new ApiServerOptions(), Token), Binaries.Etcd(release));
        await world.View.WaitSyncedAsync(Token);
        return world;
    }

    /// <summary>Starts an environment that has a cluster record and a running seed.</summary>
    public static async Task<OneMemberWorld> StartSeededAsync()
    {
        var world = await StartAsync();
        Assert.IsType<StepOutcome.Done>(await world.ExecuteAsync(new EtcdStep.WriteRecord(Record(1), "the seed is about to start")));
        Assert.IsType<StepOutcome.Done>(await world.ExecuteAsync(new EtcdStep.StartSeed(0)));
        await world.RunSeedAsync();
        return world;
    }

    public static EtcdRecord Record(int nextIndex) =>
        new()
        {
            OwnerId = Owner.Value,
            Incarnation = "incarnation-1",
            NextIndex = nextIndex,
        };

    public EtcdDesired Desired(int size) =>
        new(
            Cluster,
            Owner,
            "https://git.example/platform.git",
            new AcceptedSpec(
                $"commit-of-size-{size}",
                "etcd/orders.yaml",
                1,
                $"blob-of-size-{size}",
                new EtcdSpec
                {
                    Size = size,
                    Version = EtcdVersion.TryParse(Version, out var parsed) ? parsed : throw new InvalidOperationException(Version),
                    Storage = new MemberStorage.Persistent(Quantity.TryParse("1Gi", out var quantity) ? quantity : default, null),
                }
            ),
            "incarnation-1"
        );

    public Task<EtcdLive> ObserveAsync() => Observer.ObserveAsync(Cluster, Owner, Token);

    /// <summary>Observes the cluster and runs one step, as a reconcile pass does.</summary>
    public async Task<StepOutcome> ExecuteAsync(EtcdStep step, EtcdLive? live = null, TimeSpan age = default)
    {
        var before = TimeProvider.System.GetTimestamp() - (long)(age.TotalSeconds * TimeProvider.System.TimestampFrequency);
        return await Executor.ExecuteAsync(Desired(1), live ?? await ObserveAsync(), before, step, Token);
    }

    /// <summary>
    /// Waits for the seed's StatefulSet, then simulates Kubernetes by starting etcd from the boot ConfigMap and creating the PVC and pod.
    /// </summary>
    public async Task RunSeedAsync()
    {
        await View.StatefulSets.WaitAsync(new("default", "orders-0"), item => item is not null, Token);
        var boot = await Client.CoreV1.ReadNamespacedConfigMapAsync(Names.GetBootName(0), "default", cancellationToken: Token);
        Seed.Start(boot.Data[EtcdBoot.StateKey], boot.Data[EtcdBoot.InitialClusterKey]);
        await Seed.WaitReadyAsync(Token);
        var set = await Client.AppsV1.ReadNamespacedStatefulSetAsync("orders-0", "default", cancellationToken: Token);
        if (View.Claims.Find("default", Names.GetClaimName(0)) is null)
        {
            var claim = SetPod.RenderClaim(set, set.Spec.VolumeClaimTemplates[0], 0);
            await Client.CoreV1.CreateNamespacedPersistentVolumeClaimAsync(claim, "default", cancellationToken: Token);
            await View.Claims.WaitAsync(new("default", Names.GetClaimName(0)), item => item is not null, Token);
        }

        var template = set.Spec.Template;
        template.Spec.Volumes =
        [
            new V1Volume
            {
                Name = "data",
                PersistentVolumeClaim = new V1PersistentVolumeClaimVolumeSource { ClaimName = Names.GetClaimName(0) },
            },
        ];
        var pod = await Client.CoreV1.CreateNamespacedPodAsync(
            new V1Pod
            {
                Metadata = new V1ObjectMeta { Name = Names.GetPodName(0), Labels = template.Metadata.Labels },
                Spec = template.Spec,
            },
            "default",
            cancellationToken: Token
        );
        pod.Status = new V1PodStatus { Phase = "Running", Conditions = [new V1PodCondition { Type = "Ready", Status = "True" }] };
        await Client.CoreV1.ReplaceNamespacedPodStatusAsync(pod, pod.Metadata.Name, "default", cancellationToken: Token);
        await View.Pods.WaitAsync(new("default", "orders-0-0"), item => item?.Status?.Phase == "Running", Token);
    }

    /// <summary>Stops the watches. The cache then keeps its current contents, as it does when a watch stalls.</summary>
    public async Task StopWatchingAsync()
    {
        await _stop.CancelAsync();
        await _watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public async ValueTask DisposeAsync()
    {
        await StopWatchingAsync();
        Endpoints.Dispose();
        _connection.Dispose();
        await _api.DisposeAsync();
        await Seed.DisposeAsync();
        _stop.Dispose();
    }

    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        var member = context.DnsEndPoint;
        if (member.Host != Names.GetPodHost(0) || member.Port != EtcdNames.ClientPort)
        {
            throw new SocketException((int)SocketError.HostNotFound);
        }

        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(IPAddress.Loopback, (RespondingProcess ?? Seed).ClientPort, cancellationToken);
        return new NetworkStream(socket, ownsSocket: true);
    }
}
