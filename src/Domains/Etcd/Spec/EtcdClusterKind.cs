using System.Collections.Immutable;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary><c>kind: EtcdCluster</c>.</summary>
public sealed class EtcdClusterKind : DocumentKind
{
    private const int MaxSize = 7;

    private const string SizeAllowed = "give the number of voting members, 1 to 7";
    private const string ServiceAllowed = "give {type: LoadBalancer, annotations: {…}}";
    private const string ServiceTypeAllowed = "give ClusterIP, NodePort or LoadBalancer";
    private const string ClientsAllowed = "give {clients: […]} with the peers of a NetworkPolicy, such as [{podSelector: {}}]";
    private const string GraceAllowed = "give a duration from 10s to 24h, such as 5m";
    private const string MaintenanceAllowed = "give {schedule: \"0 4 * * 0\"} for a time at which members may pause for some seconds";

    private const string ModeAllowed = "give correct (drift is reverted) or report (drift is only reported)";

    private const string RolloutAllowed =
        "give OnChange (members are restarted for what git asks) or Always (also where a new version of the operator renders the same "
        + "differently)";

    private const string DeletionAllowed = "give Retain (nothing is deleted) or Delete (a tombstone in git deletes the cluster)";

    internal const string DeletePolicy = "Delete";

    private static readonly string[] ServiceTypes = ["ClusterIP", "NodePort", "LoadBalancer"];

    private static readonly TimeSpan ShortestGrace = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan LongestGrace = TimeSpan.FromDays(1);

    public override string Domain => "etcd";

    public override string Name => "EtcdCluster";

    public override ProjectedKind Projected => new(Domain, Name, "etcdclusters");

    public override ImmutableArray<Rule> Rules => EtcdRules.All;

    public override ImmutableArray<RelatedKind> Related { get; } =
    [
        Readable("etcd.database.coreos.com", "CoreOS' etcd-operator", "EtcdCluster", "EtcdBackup", "EtcdRestore"),
        Readable("operator.etcd.io", "etcd-io's etcd-operator", "EtcdCluster"),
        Other("druid.gardener.cloud", "etcd-druid", "Etcd", "EtcdCopyBackupsTask", "EtcdOpsTask"),
        Other("etcd.cozystack.io", "cozystack's etcd-operator", "EtcdCluster", "EtcdMember", "EtcdSnapshot"),
        Other("etcd.aenix.io", "aenix' etcd-operator, now cozystack's", "EtcdCluster"),
        Other("etcd.improbable.io", "Improbable's etcd-cluster-operator", "EtcdCluster", "EtcdPeer", "EtcdBackup", "EtcdRestore"),
    ];

    public override ClusterDocument? Read(Metadata? metadata, Fields spec)
    {
        var size = ReadSize(spec);
        var version = EtcdImageReader.ReadVersion(spec);
        var (repository, image) = EtcdImageReader.Read(spec, version);
        var storage = EtcdStorageReader.Read(spec);
        var resources = ResourcesReader.Read(spec);
        var options = EtcdOptionsReader.Read(spec, version);
        var pods = EtcdPodSettingsReader.Read(spec);
        var service = ReadClientService(spec);
        var clients = ReadClients(spec);
        var tls = EtcdTlsReader.Read(spec, metadata);
        var auth = EtcdAuthReader.Read(spec, tls, version);
        var backup = EtcdBackupReader.Read(spec, storage);
        var maintenance = ReadMaintenance(spec);
        var restore = EtcdRestoreReader.Read(spec, storage);
        var import = EtcdImportReader.Read(spec);
        var grace = spec.DurationFrom(ShortestGrace, LongestGrace, "grace", GraceAllowed, EtcdRules.Grace);
        var suspend = spec.Boolean("suspend");
        var hibernate = spec.Boolean("hibernate") ?? false;
        if (hibernate && storage is EtcdStorage.Ephemeral)
        {
            spec.Error("hibernate", "would lose all data, since the cluster's storage is ephemeral", EtcdRules.Hibernate);
        }

        var mode = ReadMode(spec);
        var rollout = ReadRolloutPolicy(spec);
        var mayBeDeleted = ReadDeletionPolicy(spec, metadata);
        var deleteVolumes = spec.Boolean("deleteVolumes") ?? false;
        if (deleteVolumes && !mayBeDeleted)
        {
            spec.Warn(
                "deleteVolumes",
                $"says nothing without deletionPolicy: {DeletePolicy}, and nothing is deleted",
                EtcdRules.DeletionPolicy
            );
        }

        spec.Close(EtcdWordsOfOthers.Here);
        if (metadata is null || size is null || version is null || storage is null)
        {
            return null;
        }

        var read = new EtcdSpec
        {
            Size = size.Value,
            Version = version.Value,
            ImageRepository = repository ?? EtcdSpec.DefaultImageRepository,
            ImageDetails = image,
            Storage = storage,
            Resources = resources,
            Options = options,
            Pods = pods,
            ClientService = service,
            Clients = clients,
            Tls = tls,
            Auth = auth,
            Backup = backup,
            Maintenance = maintenance,
            Restore = restore,
            ImportFrom = import,
            Grace = grace,
            Suspend = suspend ?? false,
            Hibernate = hibernate,
            Mode = mode,
            RolloutPolicy = rollout,
            MayBeDeleted = mayBeDeleted,
            DeleteVolumes = deleteVolumes,
        };
        EtcdSpecSize.Check(spec, read);
        if (!spec.Findings.HasErrors)
        {
            EtcdAdvice.Give(spec, read);
        }

        return new EtcdClusterDocument(metadata.Key, metadata.Location, metadata.BlobId, metadata.Labels, metadata.Annotations, read);
    }

    private static RelatedKind Other(string group, string project, params ImmutableArray<string> kinds) =>
        new(group, kinds, project, "docs/migrating.md says how to come over");

    /// <summary>One whose documents can be read where somebody asks for it.</summary>
    private static RelatedKind Readable(string group, string project, params ImmutableArray<string> kinds) =>
        new(group, kinds, project, $"validate --also-read {group} says what it would make of it, and docs/migrating.md how to come over");

    private static int? ReadSize(Fields spec)
    {
        if (spec.Integer("size", SizeAllowed) is not { } size)
        {
            spec.Require("size", SizeAllowed);
            return null;
        }

        if (size.IsZero)
        {
            spec.Error(
                "size",
                "0 would leave no member to hold the data; give 1 to 7. To stop the members and keep their data, give hibernate: true; to "
                    + "stop managing the cluster and keep it running, remove this document",
                EtcdRules.SizeRange
            );
            return null;
        }

        if (size < 1 || size > MaxSize)
        {
            spec.Error("size", $"{Shown.Shorten(size.ToString())} is out of range; {SizeAllowed}", EtcdRules.SizeRange);
            return null;
        }

        if (size.IsEven)
        {
            spec.Warn(
                "size",
                $"{size} members tolerate {(size / 2) - 1} failed, no more than {size - 1} do, and writes wait for one more; give "
                    + $"{size - 1} or {size + 1}",
                EtcdRules.SizeEven
            );
        }

        return (int)size;
    }

    private static EtcdClientService? ReadClientService(Fields spec)
    {
        if (spec.Nested("clientService", ServiceAllowed) is not { } service)
        {
            return null;
        }

        var type = service.Text("type", ServiceTypeAllowed, ServiceTypes.Contains, "is no type for it", EtcdRules.ClientService);
        var read = new EtcdClientService(
            type ?? EtcdClientService.DefaultType,
            EtcdPodSettingsReader.ReadMetadata(service, "EtcdClientService", "annotations", isLabel: false)
        );
        service.Close(EtcdWordsOfOthers.Here);
        return read == EtcdClientService.Default ? null : read;
    }

    private static string? ReadClients(Fields spec)
    {
        if (spec.Nested("networkPolicy", ClientsAllowed) is not { } policy)
        {
            return null;
        }

        var clients = EtcdFields.CreateReader(policy).ReadField(policy, "EtcdNetworkPolicy", "clients");
        policy.Close(EtcdWordsOfOthers.Here);
        return clients;
    }

    private static EtcdSchedule? ReadMaintenance(Fields spec)
    {
        if (spec.Nested("maintenance", MaintenanceAllowed) is not { } maintenance)
        {
            return null;
        }

        var schedule = EtcdSchedule.Read(maintenance, EtcdRules.Maintenance);
        maintenance.Close(EtcdWordsOfOthers.Here);
        return schedule;
    }

    private static DriftMode? ReadMode(Fields spec) =>
        spec.Text("mode", ModeAllowed, text => text is "correct" or "report", "is no mode", EtcdRules.Mode) switch
        {
            "correct" => DriftMode.Correct,
            "report" => DriftMode.Report,
            _ => null,
        };

    private static RolloutPolicy ReadRolloutPolicy(Fields spec) =>
        spec.Choice<RolloutPolicy>("rolloutPolicy", RolloutAllowed, "is no policy", EtcdRules.RolloutPolicy) ?? RolloutPolicy.OnChange;

    private static bool ReadDeletionPolicy(Fields spec, Metadata? metadata)
    {
        var policy = spec.Text(
            "deletionPolicy",
            DeletionAllowed,
            text => text is "Retain" or DeletePolicy,
            "is no policy",
            EtcdRules.DeletionPolicy
        );
        if (policy != DeletePolicy && metadata?.Annotations.ContainsKey(ClusterDocument.TombstoneAnnotation) == true)
        {
            spec.Warn(
                "deletionPolicy",
                $"is not {DeletePolicy}, so the annotation {ClusterDocument.TombstoneAnnotation} deletes nothing",
                EtcdRules.DeletionPolicy
            );
        }

        return policy == DeletePolicy;
    }
}
