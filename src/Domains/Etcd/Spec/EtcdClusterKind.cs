using GitOpsOperator.Domains.Etcd.Spec.Backups;
using GitOpsOperator.Domains.Etcd.Spec.Options;
using GitOpsOperator.Domains.Etcd.Spec.Pods;
using GitOpsOperator.Reconcile.Backups.Settings;
using GitOpsOperator.Reconcile.Members.Hibernation;
using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Etcd.Spec;

public sealed class EtcdClusterKind : ManifestKind
{
    public override string Domain => "etcd";

    public override string Name => "EtcdCluster";

    public override ProjectedKind Projected => new(Domain, Name, "etcdclusters");

    public override ImmutableArray<Rule> Rules => EtcdValidationRules.All;

    public override ImmutableArray<RelatedKind> Related { get; } =
    [
        CreateReadableKind("etcd.database.coreos.com", "the CoreOS etcd-operator", "EtcdCluster", "EtcdBackup", "EtcdRestore"),
        CreateReadableKind("operator.etcd.io", "the etcd-io etcd-operator", "EtcdCluster"),
        CreateUnsupportedKind("druid.gardener.cloud", "etcd-druid", "Etcd", "EtcdCopyBackupsTask", "EtcdOpsTask"),
        CreateUnsupportedKind("etcd.cozystack.io", "the Cozystack etcd-operator", "EtcdCluster", "EtcdMember", "EtcdSnapshot"),
        CreateUnsupportedKind("etcd.aenix.io", "the Aenix (now Cozystack) etcd-operator", "EtcdCluster"),
        CreateUnsupportedKind(
            "etcd.improbable.io",
            "the Improbable etcd-cluster-operator",
            "EtcdCluster",
            "EtcdPeer",
            "EtcdBackup",
            "EtcdRestore"
        ),
    ];

    public override ClusterManifest? Read(Metadata? metadata, Fields spec)
    {
        var reader = EtcdFieldTable.CreateReader(spec.Findings);
        return Read(metadata, reader, reader.OpenSection(spec, EtcdFieldTable.Spec));
    }

    /// <summary>
    /// Builds the manifest from its fields and applies the validation rules that span several fields. Each individual field has already
    /// been validated against <c>EtcdFieldTable</c>.
    /// </summary>
    private static EtcdClusterManifest? Read(Metadata? metadata, SpecReader reader, SpecSection spec)
    {
        var size = ReadSize(spec);
        var version = EtcdImageReader.ReadVersion(spec);
        var (repository, imageDetails) = EtcdImageReader.Read(spec, version);
        var storage = ReadStorage(spec);
        var resources = ResourcesReader.Read(spec);
        var options = EtcdOptionsReader.Read(spec, version);
        var pods = PodSettingsReader.Read(spec, EtcdFieldTable.Table, EtcdPodTemplate.Reader);
        var clientService = ClientServiceSettings.Read(spec);
        var allowedClientsJson = ReadAllowedClientsJson(spec);
        var tls = EtcdTlsReader.Read(spec, metadata);
        var auth = EtcdAuthReader.Read(spec, metadata, tls, version);
        var backup = ReadBackup(spec, storage);
        var maintenance = ReadMaintenanceSchedule(spec);
        var keepHistory = spec["keepHistory"].Boolean;
        var restore = EtcdRestoreReader.Read(spec, storage);
        var import = EtcdImportReader.Read(spec);
        var grace = spec.GetDuration("grace");
        var suspend = spec["suspend"].Boolean;
        var hibernate = HibernateField.Read(spec, storage);
        var mode = LifecycleReader.ReadMode(spec);
        var rolloutPolicy = spec.GetChoice<RolloutPolicy>("rolloutPolicy") ?? RolloutPolicy.OnChange;
        var mayBeDeleted = LifecycleReader.ReadAndValidateMayBeDeleted(spec, metadata);
        var deleteVolumes = LifecycleReader.ReadDeleteVolumes(spec, mayBeDeleted);
        reader.ValidateRemainingFields(spec);
        if (metadata is null || size is null || version is null || storage is null)
        {
            return null;
        }

        var etcdSpec = new EtcdSpec
        {
            Size = size.Value,
            Version = version.Value,
            ImageRepository = repository ?? EtcdSpec.DefaultImageRepository,
            ImageDetails = imageDetails,
            Storage = storage,
            Resources = resources,
            Options = options,
            Pods = pods,
            ClientService = clientService,
            Clients = allowedClientsJson,
            Tls = tls,
            Auth = auth,
            Backup = backup,
            Maintenance = maintenance,
            KeepHistory = keepHistory ?? false,
            Restore = restore,
            ImportFrom = import,
            Grace = grace,
            Suspend = suspend ?? false,
            Hibernate = hibernate,
            Mode = mode,
            RolloutPolicy = rolloutPolicy,
            MayBeDeleted = mayBeDeleted,
            DeleteVolumes = deleteVolumes,
        };
        EtcdSpecSize.ValidateSize(spec, etcdSpec);
        if (!spec.Findings.HasErrors)
        {
            EtcdAdvice.AddWarnings(spec, metadata.Key, etcdSpec);
        }

        return new EtcdClusterManifest(metadata.Key, metadata.Location, metadata.BlobId, metadata.Labels, metadata.Annotations, etcdSpec);
    }

    private static string? ReadAllowedClientsJson(SpecSection spec) =>
        spec.GetSection("networkPolicy")?["clients"] is { Exists: true } clients ? clients.ToString() : null;

    private static BackupSettings? ReadBackup(SpecSection spec, MemberStorage? storage)
    {
        var storageError =
            storage is MemberStorage.Ephemeral ? "backups require persistent storage, but the cluster's storage is ephemeral" : null;
        return BackupReader.Read(spec, EtcdValidationRules.Backup, storageError);
    }

    private static CronSchedule? ReadMaintenanceSchedule(SpecSection spec) =>
        spec.GetSection("maintenance") is { } maintenance ? CronSchedule.Read(maintenance, EtcdValidationRules.Maintenance) : null;

    private static MemberStorage? ReadStorage(SpecSection spec)
    {
        var storage = StorageReader.Read(spec);
        if (storage is MemberStorage.Persistent { Size: var size } && size.Units < EtcdVolumeSizing.MinVolumeBytes)
        {
            const long MinMebibytes = EtcdVolumeSizing.MinVolumeBytes / EtcdVolumeSizing.Mebibyte;
            var error = $"{size} is too small, because the write-ahead log needs {MinMebibytes}Mi";
            spec.GetSection("storage")!.AddError("size", $"{error}: {spec.GetAdvice("storage")}", EtcdValidationRules.StorageSize);
        }

        return storage;
    }

    private static RelatedKind CreateUnsupportedKind(string group, string project, params ImmutableArray<string> kinds) =>
        new(group, kinds, project, "see docs/etcd/migration.md for migration steps");

    /// <summary>Describes a third-party API group whose manifests the operator can read if the user passes <c>--also-read</c>.</summary>
    private static RelatedKind CreateReadableKind(string group, string project, params ImmutableArray<string> kinds) =>
        new(
            group,
            kinds,
            project,
            $"run validate --also-read {group} to check whether the manifest is compatible. See docs/etcd/migration.md for migration steps"
        );

    private static int? ReadSize(SpecSection spec)
    {
        var size = spec.GetInteger("size");
        if (size % 2 == 0)
        {
            spec.Warn(
                "size",
                $"a {size}-member cluster tolerates no more failures ({(size / 2) - 1}) than a {size - 1}-member cluster, "
                    + $"but needs a larger quorum for every write. Set size to {size - 1} or {size + 1}",
                EtcdValidationRules.SizeEven
            );
        }

        return size;
    }
}
