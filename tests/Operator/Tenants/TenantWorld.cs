using GitOpsOperator.Domains.Alertmanager;
using GitOpsOperator.Domains.Etcd;
using GitOpsOperator.Domains.Prometheus;
using GitOpsOperator.Monitoring.References;
using GitOpsOperator.OperatorKit.Deploy;
using GitOpsOperator.OperatorKit.Tools;
using GitOpsOperator.Reconcile.Connecting;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Engine.Contract;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.TestKit.Forges;
using GitOpsOperator.TestKit.Manifests;
using Microsoft.Extensions.Hosting;

namespace GitOpsOperator.Operator.Tests.Tenants;

/// <summary>
/// Runs one operator for two teams, with the setup from docs/multi-tenancy.md. Each team has a repository that is restricted to its
/// namespace, and a service account that the operator impersonates. Both teams have pull request reviews and a status branch, and team A
/// has a viewer token for the web UI.
/// </summary>
internal sealed partial class TenantWorld : IAsyncDisposable
{
    public const string TeamA = "team-a";
    public const string TeamB = "team-b";

    public const string Operator = "gitops-operator-system";

    private readonly OperatorWorld _world;
    private readonly Dictionary<string, TestRepository> _repositories = new() { [TeamA] = new(), [TeamB] = new() };
    private readonly Dictionary<string, FakeGitLab> _forges = [];
    private readonly ToySystem _toys = [];
    private readonly PodConnections _connections;
    private Func<Task<IHost>> _start = null!;
    private IHost _host = null!;

    private TenantWorld(OperatorWorld world)
    {
        _world = world;
        Client = new(world.Api.ClientConfiguration());
        Pods = new(Client);
        world.Api.Reach(Pods);
        _connections = new(Client, serverName: null, isInPod: false, TimeProvider.System);
    }

    /// <summary>Team A's repository.</summary>
    public TestRepository RepositoryA => _repositories[TeamA];

    /// <summary>The sync error of team A's repository, or null if there is no error.</summary>
    public string? ErrorOfA => OperatorWorld.State(_host).Repositories[TeamA].Report.Error;

    /// <summary>A client with administrator permissions.</summary>
    public Kubernetes Client { get; }

    /// <summary>The simulated pods. A pod runs only if the test starts it.</summary>
    public FakePods Pods { get; }

    /// <summary>A server that neither team runs.</summary>
    public ConnectionCountingServer Server { get; } = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <param name="allow">
    /// Customizes the <c>allow</c> policy of team A's repository, which initially lists only the team's namespace.
    /// </param>
    /// <param name="limits">The limits that both teams share, or null for the defaults.</param>
    /// <param name="prepare">A callback that runs before the operator starts.</param>
    /// <param name="withPrometheus">Whether the operator manages Prometheus and reads monitors from the Kubernetes cluster.</param>
    /// <param name="withAlertmanager">
    /// Whether the operator manages Alertmanager. The teams' service accounts initially lack the required permissions.
    /// </param>
    public static async Task<TenantWorld> StartAsync(
        Action<AllowConfiguration>? allow = null,
        LimitsConfiguration? limits = null,
        Action<TenantWorld>? prepare = null,
        bool withPrometheus = false,
        bool withAlertmanager = false
    )
    {
        var promtool = withPrometheus ? Promtool.Versions : null;
        var world = new TenantWorld(await OperatorWorld.StartAsync());
        foreach (var team in world._repositories.Keys)
        {
            world._forges[team] = await FakeGitLab.StartAsync();
            await world.Client.CoreV1.CreateNamespaceAsync(new V1Namespace { Metadata = new() { Name = team } }, cancellationToken: Token);
            world.Commit(team, ("orders.yaml", Cluster("orders", team)));
        }

        await world.ApplyAsync("-k", Checkout.File("deploy"));
        var objects = world._repositories.Keys.Select(team => Account.Replace("TEAM", team, StringComparison.Ordinal));
        await world.ApplyAsync(string.Join("\n---\n", withPrometheus ? objects.Concat(ObjectsForPrometheus()) : objects));
        if (withAlertmanager)
        {
            await world.ApplyAsync("-f", Checkout.File("deploy", "alertmanager", "rbac.yaml"));
        }

        prepare?.Invoke(world);
        var kubeconfig = await world._world.CreateKubeconfigAsync(Operator, "gitops-operator");
        world._start = () =>
            world._world.StartOperatorAsync(
                "tenants",
                kubeconfig,
                Operator,
                configure: configuration =>
                {
                    configuration.Repositories = [.. world._repositories.Keys.Select(world.Configure)];
                    allow?.Invoke(configuration.Repositories[0].Allow);
                    configuration.Limits = limits ?? new();
                    configuration.PodNamespace = Operator;
                    configuration.Timing.Resync = configuration.Timing.StatusWindow = TimeSpan.FromSeconds(1);
                    configuration.Http.Viewers = [new() { TokenFile = world._world.Write("viewer", ViewerOfA), Repositories = [TeamA] }];
                    var options = configuration.Modules.Select(module => module.Options?.Values).ToList();
                    options.OfType<EtcdManagement>().Single().NetworkPolicies = true;
                    var alertmanager = options.OfType<AlertmanagerOptions>().Single();
                    alertmanager.Enabled = withAlertmanager;
                    alertmanager.Amtool = Path.Combine(Binaries.Folder, "alertmanager");
                    if (promtool is not null)
                    {
                        var prometheus = options.OfType<PrometheusOptions>().Single();
                        prometheus.Enabled = prometheus.ObjectsFromCluster = true;
                        prometheus.Promtool = promtool;
                    }
                },
                modules: () =>
                    [.. Modules.Create().Select(module => new ForwardedModule(module, world._connections)), new ToyModule(world._toys)]
            );
        world._host = await world._start();
        return world;
    }

    /// <param name="meanwhile">A callback that runs while the operator is down.</param>
    public async Task RestartAsync(Func<Task> meanwhile)
    {
        await _world.StopOperatorAsync(_host);
        await meanwhile();
        _host = await _start();
    }

    public static string Cluster(string name, string @namespace, string more = "") =>
        $$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: {{name}}, namespace: {{@namespace}}}
            spec: {size: 3, version: 3.5.33, storage: {size: 1Gi}{{(more.Length > 0 ? $", {more}" : "")}}}
            """;

    /// <summary>
    /// Returns the manifest of team A's cluster <c>taken</c>, which imports an existing etcd cluster with a client certificate from a
    /// Secret.
    /// </summary>
    public static string Importing(string endpoint, string secret) =>
        Cluster("taken", TeamA, $"importFrom: {{endpoint: \"{endpoint}\", clientSecret: {secret}}}");

    public void Commit(string team, params (string Path, string? Content)[] files) => _repositories[team].Commit("A change", files);

    /// <summary>Opens a pull request in team A's repository.</summary>
    public void Propose(int number, bool fork, params (string Path, string? Content)[] files) => Propose(TeamA, number, fork, files);

    public async Task<string> CommentAsync(int number, string team = TeamA)
    {
        var forge = _forges[team];
        await OperatorWorld.UntilAsync(
            () => Task.FromResult(forge.OwnComments(number).Count > 0),
            () => $"!{number} of {team} has its comment; {string.Join('\n', forge.Faults)}"
        );
        return Assert.Single(forge.OwnComments(number));
    }

    public ClusterReport? Report(string team, string name, string domain = "etcd") =>
        OperatorWorld.State(_host).Clusters.Find(team, new ClusterKey(domain, team, name));

    /// <summary>Returns the running operator's plan for one of team A's etcd clusters.</summary>
    public PlanForecast? Plan(string name) =>
        _host.Services.GetServices<IClusterDomain>().Single(domain => domain.Domain == "etcd").Plan(new("etcd", TeamA, name));

    /// <summary>Creates objects as the administrator.</summary>
    public Task ApplyAsync(string yaml) => ApplyAsync("-f", _world.Write("objects.yaml", yaml));

    /// <summary>Waits until one of team A's clusters is blocked or refused for the expected reason, and returns the blocker.</summary>
    /// <param name="words">The rule ID, or a substring of the reason.</param>
    public async Task<Blocker> BlockedAsync(string name, string domain, string words)
    {
        Blocker? blocker = null;
        await OperatorWorld.UntilAsync(
            () =>
            {
                blocker = Report(TeamA, name, domain)?.Blocker;
                return Task.FromResult($"{blocker?.Rule} {blocker?.Reason}".Contains(words, StringComparison.Ordinal));
            },
            () => $"{name} says {words}: {Report(TeamA, name, domain)} {string.Join('\n', Findings(TeamA))}"
        );
        return blocker!;
    }

    public static ClusterManifest Read(string document) =>
        Assert.Single(new ManifestReader(Modules.AllKinds).Read([new("main.yaml", "blob", Encoding.UTF8.GetBytes(document))]).Manifests);

    /// <summary>
    /// Stores the manifest of team A's server as last known good, as the operator does after the pods have loaded its configuration.
    /// </summary>
    /// <param name="published">The Secret that contains the server's configuration.</param>
    /// <param name="confirmed">The Secret to write.</param>
    public async Task ConfirmAsync(string published, string confirmed, StoredManifest document)
    {
        var labels = (await Client.CoreV1.ReadNamespacedSecretAsync(published, TeamA, cancellationToken: Token)).Metadata.Labels;
        var secret = new V1Secret
        {
            Metadata = new()
            {
                Name = confirmed,
                NamespaceProperty = TeamA,
                Labels = labels,
            },
            Data = new Dictionary<string, byte[]> { [StoredManifest.Entry] = document.Write() },
        };
        await ApplyAsync(KubernetesJson.Serialize(secret.Initialize()));
    }

    /// <summary>Writes a file on the operator's machine, and returns its path.</summary>
    public string Write(string name, string content) => _world.Write(name, content);

    public IEnumerable<Finding> Findings(string team) => OperatorWorld.State(_host).Repositories[team].Report.Findings;

    /// <summary>Waits until the first member of a cluster is started.</summary>
    public Task BeginsAsync(string @namespace, string name) => HasSetAsync(new("etcd", @namespace, name), $"{name}-0");

    /// <summary>Waits until a cluster has a StatefulSet.</summary>
    public Task HasSetAsync(ClusterKey cluster, string name) =>
        OperatorWorld.UntilAsync(
            async () =>
                (await Client.AppsV1.ListNamespacedStatefulSetAsync(cluster.Namespace, cancellationToken: Token)).Items.Any(set =>
                    set.Metadata.Name == name
                ),
            () =>
                $"{cluster} has the StatefulSet {name}: {Report(cluster.Namespace, cluster.Name, cluster.Domain)} "
                + string.Join('\n', Findings(cluster.Namespace))
        );

    /// <summary>Binds a ClusterRole from deploy/ to a team's service account in the team's namespace.</summary>
    /// <param name="role">The name of the role, without the prefix <c>gitops-operator-</c>.</param>
    public Task GrantAsync(string team, string role) =>
        ApplyAsync(
            $$"""
            apiVersion: rbac.authorization.k8s.io/v1
            kind: RoleBinding
            metadata: {name: deployer-{{role}}, namespace: {{team}} }
            roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: gitops-operator-{{role}} }
            subjects: [{kind: ServiceAccount, name: deployer, namespace: {{team}} }]
            """
        );

    /// <param name="more">Further fields of the spec.</param>
    public static string Alertmanager(string team, string more = "") =>
        $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Alertmanager
            metadata: {name: main, namespace: {{team}} }
            spec: {version: v{{Binaries.Alertmanager(Binaries.Newest)}}{{(more.Length > 0 ? $", {more}" : "")}} }
            """;

    /// <summary>Waits until a team's Alertmanager has its StatefulSet.</summary>
    public Task AlertmanagerBeginsAsync(string team) => HasSetAsync(new("alertmanager", team, "main"), "alertmanager-main");

    public async ValueTask DisposeAsync()
    {
        await _world.DisposeAsync();
        foreach (var forge in _forges.Values)
        {
            await forge.DisposeAsync();
        }

        await Server.DisposeAsync();
        Client.Dispose();
        foreach (var repository in _repositories.Values)
        {
            repository.Dispose();
        }
    }

    private void Propose(string team, int number, bool fork, params (string Path, string? Content)[] files)
    {
        var git = _repositories[team];
        git.Git(git.Work, "checkout", "--quiet", "-b", $"proposal-{number}", "main");
        var head = git.Commit("A proposal", files);
        git.Git(git.Work, "push", "--quiet", "origin", $"HEAD:{_forges[team].HeadRef(number)}");
        git.Git(git.Work, "checkout", "--quiet", "main");
        _forges[team].Open(number, head, author: fork ? "stranger" : "alice", fork: fork);
    }

    /// <summary>Returns the monitoring CRDs and the RBAC objects that the operator and both teams need for Prometheus.</summary>
    private static IEnumerable<string> ObjectsForPrometheus() =>
        [
            File.ReadAllText(Checkout.File("deploy", "prometheus", "definitions.yaml")),
            File.ReadAllText(Checkout.File("deploy", "prometheus", "rbac.yaml")),
            .. ((string[])["ServiceMonitor", "PodMonitor", "Probe", "PrometheusRule"]).Select(kind => $"{MonitoringCrds.Of(kind)}"),
            $"{MonitoringCrds.Of("ScrapeConfig", version: "v1alpha1")}",
            .. ((string[])[TeamA, TeamB]).Select(team => PrometheusRights.Replace("TEAM", team, StringComparison.Ordinal)),
        ];

    private RepositoryConfiguration Configure(string team) =>
        new()
        {
            Name = team,
            Url = _repositories[team].FileUrl,
            Interval = TimeSpan.FromSeconds(1),
            Impersonate = $"{team}/deployer",
            Allow = new() { Namespaces = [team] },
            PullRequests = new()
            {
                Forge = _forges[team].Kind,
                Api = _forges[team].Api.ToString(),
                Repository = _forges[team].Repository,
                TokenFile = _world.Write("forge-token", _forges[team].AcceptedToken),
                Interval = TimeSpan.FromSeconds(1),
            },
        };

    private Task<string> ApplyAsync(string option, string path) =>
        Kubectl.RunAsync(Token, "--kubeconfig", _world.Kubeconfig, "apply", option, path);

    private const string PrometheusRights = """
        apiVersion: rbac.authorization.k8s.io/v1
        kind: RoleBinding
        metadata: {name: deployer-prometheus, namespace: TEAM}
        roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: gitops-operator-prometheus}
        subjects: [{kind: ServiceAccount, name: deployer, namespace: TEAM}]
        """;

    private const string Account = """
        apiVersion: v1
        kind: ServiceAccount
        metadata: {name: deployer, namespace: TEAM}
        ---
        apiVersion: rbac.authorization.k8s.io/v1
        kind: RoleBinding
        metadata: {name: deployer, namespace: TEAM}
        roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: gitops-operator}
        subjects: [{kind: ServiceAccount, name: deployer, namespace: TEAM}]
        ---
        apiVersion: rbac.authorization.k8s.io/v1
        kind: Role
        metadata: {name: gitops-operator-impersonates, namespace: TEAM}
        rules: [{apiGroups: [""], resources: [serviceaccounts], resourceNames: [deployer], verbs: [impersonate]}]
        ---
        apiVersion: rbac.authorization.k8s.io/v1
        kind: RoleBinding
        metadata: {name: gitops-operator-impersonates, namespace: TEAM}
        roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: gitops-operator-impersonates}
        subjects: [{kind: ServiceAccount, name: gitops-operator, namespace: gitops-operator-system}]
        """;
}
