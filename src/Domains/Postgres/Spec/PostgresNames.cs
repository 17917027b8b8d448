using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Backups.Catalog;
using GitOpsOperator.Reconcile.Members.Objects;

namespace GitOpsOperator.Domains.Postgres.Spec;

/// <summary>The names of a cluster's objects. They are part of the public API.</summary>
internal readonly record struct PostgresNames(ClusterKey Cluster) : IServerNames
{
    public const string Application = "postgres";

    /// <summary>The application of the pods that copy data. It differs from the members', so that no Service selects them.</summary>
    public const string ToolApplication = "postgres-backup";

    public const string ExporterContainer = "exporter";
    public const string FetchContainer = "fetch";
    public const string LoadContainer = "load";
    public const string TlsVariable = "MEMBER_TLS";
    public const int Port = 5432;
    public const int MetricsPort = 9187;

    /// <summary>The exit code of the start script if the volume is empty.</summary>
    public const int NoDataExitCode = 64;

    /// <summary>The prefix of the operator's own roles.</summary>
    public const string InternalRolePrefix = "gitops_";

    /// <summary>No role may have a name that starts with this word, because its Secret could collide with the operator's own.</summary>
    public const string InternalSecretSuffix = "operator";

    public string ClientService => $"{Application}-{Cluster.Name}";

    public string ReplicaService => $"{ClientService}-replicas";

    public string PeerService => $"{ClientService}-peers";

    public string Record => $"{ClientService}-record";

    /// <summary>Stores the internal passwords and the generated passwords of all roles.</summary>
    public string Secret => $"{ClientService}-{InternalSecretSuffix}";

    public string Authority => $"{Secret}-ca";

    public string Certificate => $"{Secret}-certificate";

    public BackupObjectNames Backups =>
        new(Record, Request: $"{ClientService}-snapshot-request", Claim: $"{ClientService}-backups", Pod: $"{ClientService}-backup");

    /// <summary>The prefix is short, because the name of a StatefulSet can have only 52 characters.</summary>
    public string Archiver => $"pg-{Cluster.Name}-archiver";

    public string ArchiverPod => $"{Archiver}-0";

    /// <summary>The pod of a restore, an import or an upgrade.</summary>
    public string LoaderPod => $"{ClientService}-loader";

    /// <summary>The objects of an upgrade trial. No cluster has a dot in its name, so no cluster's object can collide.</summary>
    public string Trial => $"{ClientService}.trial";

    string ICertificateNames.Product => Application;

    /// <summary>The name is always in the certificate, so that adding the Service needs no new one.</summary>
    IEnumerable<string> IServerNames.OtherServices => [ReplicaService];

    /// <summary>Returns the name of the cluster whose backups a PVC has, or null for any other PVC.</summary>
    public static string? FindBackupOwner(string claim) =>
        claim.Split('-') is [Application, .. { Length: > 0 } words, "backups"] ? string.Join('-', words) : null;

    /// <summary>Returns the name of a role's connection Secret.</summary>
    public string GetRoleSecret(string role) => $"{ClientService}-{role.Replace('_', '-').Trim('-').ToLowerInvariant()}";

    public Dictionary<string, string> CreateLabels(OwnerId owner) => MemberObjects.CreateLabels(Application, Cluster.Name, owner.Label);

    public string GetMember(int index) => $"{ClientService}-{index}";

    public string GetPod(int index) => $"{GetMember(index)}-0";

    public string GetClaim(int index) => $"data-{GetPod(index)}";

    public string GetHost(int index) => $"{GetPod(index)}.{PeerService}.{Cluster.Namespace}.svc";

    /// <summary>Returns the index of the member with this name, or null if the name belongs to no member.</summary>
    public int? FindIndex(string? member) =>
        int.TryParse(member?.Split('-')[^1], CultureInfo.InvariantCulture, out var index) && member == GetMember(index) ? index : null;
}
