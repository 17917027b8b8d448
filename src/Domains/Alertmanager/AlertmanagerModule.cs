using GitOpsOperator.Domains.Alertmanager.Cli;
using GitOpsOperator.Domains.Alertmanager.Preview;
using GitOpsOperator.Monitoring.Checking;
using GitOpsOperator.Reconcile.Engine.Contract;

namespace GitOpsOperator.Domains.Alertmanager;

/// <summary>The module that runs Alertmanager on Kubernetes from prometheus-operator manifests.</summary>
public sealed class AlertmanagerModule : IDomainModule
{
    private readonly AlertmanagerOptions _options = new();

    public AlertmanagerModule() => Options = new("alertmanager", _options) { OptionsAssumedEnabled = ["enabled"] };

    public ImmutableArray<ManifestKind> Kinds => [AlertmanagerKind.Instance, .. AlertmanagerConfigKind.All];

    public DomainOptions Options { get; }

    public bool IsEnabled => _options.Enabled;

    public bool WorksWithoutGit => _options.ObjectsFromCluster;

    public bool NeedsSecrets => true;

    public ImmutableArray<DomainTool> Tools => [new("amtool", _options.Amtool)];

    public IManifestCheck Check { get; } = new NotificationCheck(new AlertmanagerOptions().Amtool);

    public IManifestExplainer Explainer { get; } = new RouteExplainer(new AlertmanagerOptions().Amtool);

    public ManifestTemplate Template =>
        new(
            "alertmanager",
            "main",
            () => ManifestTemplate.ReadResource(typeof(AlertmanagerModule), "alertmanager-template.yaml"),
            Schema: null
        );

    public async Task LoadToolsFromPathAsync(CancellationToken cancellationToken) =>
        _options.AmtoolOnPath = await StandaloneTool.FindAsync("amtool", location: null, _options.Amtool, cancellationToken);

    public IClusterDomain CreateDomain(ManifestKind clusterKind, DomainServices services) =>
        new AlertmanagerDomain.Runtime(new(services, _options));

    public static ICheckoutReader<RouteChange> CreateCheckoutReader() => new CheckoutRoutes(new AlertmanagerOptions().Amtool);
}
