using GitOpsOperator.Domains.Prometheus.Cli;
using GitOpsOperator.Domains.Prometheus.Preview.Checkouts;
using GitOpsOperator.Monitoring.Checking;
using GitOpsOperator.Reconcile.Engine.Contract;

namespace GitOpsOperator.Domains.Prometheus;

/// <summary>The module that manages Prometheus on Kubernetes from unmodified prometheus-operator manifests.</summary>
public sealed class PrometheusModule : IDomainModule
{
    private readonly PrometheusOptions _options = new();

    public PrometheusModule() =>
        Options = new("prometheus", _options) { ListErrors = _options.ListErrors, OptionsAssumedEnabled = ["enabled"] };

    public ImmutableArray<ManifestKind> Kinds => MonitoringKind.All;

    public DomainOptions Options { get; }

    public bool IsEnabled => _options.Enabled;

    public bool WorksWithoutGit => _options.ObjectsFromCluster;

    public bool NeedsSecrets => true;

    public ImmutableArray<DomainTool> Tools => [new("promtool", _options.Promtool)];

    public IManifestExplainer Explainer { get; } = new SelectionExplainer();

    public IManifestCheck Check { get; } = new PrometheusCheck();

    public ManifestTemplate Template =>
        new("prometheus", "main", () => ManifestTemplate.ReadResource(typeof(PrometheusModule), "prometheus-example.yaml"), Schema: null);

    public async Task LoadToolsFromPathAsync(CancellationToken cancellationToken) =>
        _options.PromtoolOnPath = await StandaloneTool.FindAsync("promtool", location: null, _options.Promtool, cancellationToken);

    public IClusterDomain CreateDomain(ManifestKind clusterKind, DomainServices services) =>
        new PrometheusDomain.Runtime(new(services, _options, clusterKind));

    public static ICheckoutRuleReader CreateCheckoutReader() => new CheckoutRules(new PrometheusOptions().Promtool);
}
