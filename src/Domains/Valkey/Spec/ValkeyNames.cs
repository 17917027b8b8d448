using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Backups.Catalog;
using GitOpsOperator.Reconcile.Members.Objects;

namespace GitOpsOperator.Domains.Valkey.Spec;

/// <summary>The names of a cluster's objects. They are part of the public API.</summary>
internal readonly record struct ValkeyNames(ClusterKey Cluster) : IServerNames
{
    public const string Application = "valkey";
    public const string BackupApplication = "valkey-backup";

    /// <summary>The target of the drift entries that describe a running server.</summary>
    public const string ServersTarget = "valkey/members";

    public const string RestoreContainer = "restore";
    public const string FetchContainer = "fetch";
    public const int Port = 6379;
    public const int TlsPort = 6380;
    public const int MetricsPort = 9121;
    public const int MaxMembers = 5;

    /// <summary>A detached member follows this address. A server resolves names on its main thread, so slow DNS would stall it.</summary>
    public const string Loopback = "127.0.0.1";

    public const string InternalUser = "operator";
    public const string RestoreClaimVariable = "RESTORE_CLAIM";
    public const string MemoryLimitVariable = "MEMBER_MEMORY_LIMIT";
    public const string PasswordVariable = "MEMBER_PASSWORD";
    public const string TlsVariable = "MEMBER_TLS";
    public const string NoFilesVariable = "MEMBER_WRITES_NO_FILES";
    public const string ExporterPasswordKey = "exporter-password";
    public const string PasswordKey = "password";

    public const string InternalPasswordKey = "internal-password";

    public string ClientService => $"valkey-{Cluster.Name}";

    /// <summary>The name from the record, or null if the cluster has no additional Service.</summary>
    public string? AdditionalService { get; init; }

    /// <summary>The name from the record, or null if the cluster has no Service for its replicas.</summary>
    public string? ReplicaService { get; init; }

    public string PeerService => $"{ClientService}-peers";

    public string Settings => $"{ClientService}-config";

    public string Record => $"{ClientService}-record";

    public string Secret => $"{ClientService}-auth";

    public string ConnectionSecret => $"{ClientService}-connection";

    /// <summary>The name avoids the suffix <c>-tls</c>, which users choose for their own Secret.</summary>
    public string Certificate => $"{ClientService}-certificate";

    public string Authority => $"{ClientService}-ca";

    public string BackupPod => $"{ClientService}-backup";

    public string BackupClaim => $"{ClientService}-backups";

    public BackupObjectNames Backups => new(Record, Request: $"{ClientService}-snapshot-request", BackupClaim, BackupPod);

    /// <summary>The application differs from the members', so that no Service or disruption budget selects the backup pod.</summary>
    public Dictionary<string, string> BackupSelector =>
        new() { [ObjectLabels.Application] = BackupApplication, [ObjectLabels.Member] = BackupPod };

    public static bool IsBackupClaim(string name) =>
        name.StartsWith("valkey-", StringComparison.Ordinal) && name.EndsWith("-backups", StringComparison.Ordinal);

    public Dictionary<string, string> CreateLabels(OwnerId owner) => MemberObjects.CreateLabels(Application, Cluster.Name, owner.Label);

    string ICertificateNames.Product => Application;

    IEnumerable<string> IServerNames.OtherServices => new[] { AdditionalService, ReplicaService }.OfType<string>();

    public string GetMember(int index) => $"{ClientService}-{index}";

    public string GetPod(int index) => $"{GetMember(index)}-0";

    public string GetClaim(int index) => $"data-{GetPod(index)}";

    public string GetHost(int index) => $"{GetPod(index)}.{PeerService}.{Cluster.Namespace}.svc";

    /// <summary>Returns the index of the member with a name or host name, or null if there is no such member.</summary>
    public int? FindIndex(string? name)
    {
        for (var index = 0; index < MaxMembers; index++)
        {
            if (name == GetMember(index) || name == GetHost(index))
            {
                return index;
            }
        }

        return null;
    }
}
