using System.CommandLine;
using GitOpsOperator.Domains.Etcd.Cli;
using GitOpsOperator.Domains.Etcd.Live.Access;
using GitOpsOperator.Domains.Etcd.Migration;
using GitOpsOperator.Reconcile.Backups.Catalog;
using GitOpsOperator.Reconcile.Engine.Contract;

namespace GitOpsOperator.Domains.Etcd;

public sealed class EtcdModule : IDomainModule
{
    private readonly EtcdManagement _options = new();

    public EtcdModule() =>
        Options = new("etcd", _options)
        {
            OptionsAssumedEnabled = ["tls", "networkPolicies"],
            ListAdditionalRoles = () => _options.Tls ? ["deploy/etcd-tls/rbac.yaml"] : [],
        };

    public DomainOptions Options { get; }

    public ImmutableArray<ManifestKind> Kinds { get; } = [new EtcdClusterKind()];

    public ImmutableArray<ManifestKind> ForeignKinds { get; } =
    [new CoreOsClusterKind(), new CoreOsBackupKind(), new CoreOsRestoreKind(), new EtcdIoClusterKind()];

    public ImmutableArray<string> Meters { get; } = [EtcdMetrics.MeterName];

    public IBackupRecords Backups { get; } = new EtcdBackupRecords();

    public ManifestTemplate Template =>
        new(
            "etcd",
            "orders",
            () => ManifestTemplate.ReadResource(typeof(EtcdModule), "example.yaml"),
            () => ManifestTemplate.ReadResource(typeof(EtcdModule), "schema.json")
        );

    public IEnumerable<Command> CreateCommands() =>
        [VerifySnapshotCommand.Create(), CheckSnapshotCommand.Create(), .. DisableRestoredAuthCommands.Create()];

    public void PrepareSerializers() => EtcdRecordJson.PrepareSerializer();

    public IClusterDomain CreateDomain(ManifestKind clusterKind, DomainServices services) =>
        new ClusterRuntime<EtcdDesired, EtcdLive, EtcdStep>(new EtcdDomain(services, _options));
}
