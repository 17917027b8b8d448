using GitOpsOperator.Drift.Cache.Api;
using GitOpsOperator.Reconcile.Backups.Catalog;
using k8s.Autorest;

namespace GitOpsOperator.Cli.Backups;

/// <summary>The cluster that a backup command names, and the connection to its API server.</summary>
internal sealed record BackupTarget(ClusterKey Cluster, IBackupRecords Records, ApiConnection Connection) : IDisposable
{
    public BackupObjectNames Names => Records.GetNames(Cluster);

    /// <summary>Declares the argument and the options that select the cluster.</summary>
    /// <returns>The function that connects to the selected cluster.</returns>
    public static Func<ParseResult, BackupTarget> AddTo(Command command, ModuleFactory modules, ProgramAccess program)
    {
        var (argument, kubeconfig, context) = (new ClusterArgument(command), command.AddKubeconfig(), command.AddContext());
        return parsed =>
        {
            var cluster = argument.Read(parsed).Cluster!.Value;
            var recordsByDomain = modules()
                .Where(module => module.Backups is not null)
                .ToDictionary(module => module.Kinds[0].Domain, module => module.Backups!);
            var records = recordsByDomain.GetValueOrDefault(cluster.Domain)
                ?? throw new CommandException($"Cannot use {cluster}. These kinds have backups: {string.Join(", ", recordsByDomain.Keys)}");
            return new(cluster, records, program.Connect(parsed.GetValue(kubeconfig), parsed.GetValue(context)));
        };
    }

    public async Task<V1ConfigMap> ReadRecordAsync(CancellationToken cancellationToken) =>
        await FindAsync(
            Connection.Client.CoreV1.ReadNamespacedConfigMapAsync(Names.Record, Cluster.Namespace, cancellationToken: cancellationToken)
        )
        ?? throw new CommandException(
            $"Cluster {Cluster} not found: ConfigMap {Names.Record} does not exist in namespace {Cluster.Namespace}"
        );

    public RecordedBackups ParseRecord(V1ConfigMap record) =>
        Records.Read(record) ?? throw new CommandException($"Cannot read ConfigMap {Names.Record}. Check the status of {Cluster}");

    public Task<V1PersistentVolumeClaim?> FindClaimAsync(CancellationToken cancellationToken) =>
        FindAsync(
            Connection.Client.CoreV1.ReadNamespacedPersistentVolumeClaimAsync(
                Names.Claim,
                Cluster.Namespace,
                cancellationToken: cancellationToken
            )
        );

    public void Dispose() => Connection.Dispose();

    private static async Task<T?> FindAsync<T>(Task<T> reading)
        where T : class
    {
        try
        {
            return await reading;
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }
    }
}
