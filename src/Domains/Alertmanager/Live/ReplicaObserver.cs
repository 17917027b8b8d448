using GitOpsOperator.Domains.Alertmanager.Live.Access;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Monitoring.Live.Observing;
using k8s.Models;

namespace GitOpsOperator.Domains.Alertmanager.Live;

internal sealed class ReplicaObserver(
    KubernetesView view,
    AlertmanagerEndpoints endpoints,
    ServerCertificates certificates,
    TimeProvider time
) : ReplicaReader(view, AlertmanagerServer.Container, AlertmanagerNames.DataFolder, certificates, time)
{
    public SilenceClient Silences => endpoints.Silences;

    /// <summary>Also counts the alerts of each replica while a replica is new, or has another template than its peers.</summary>
    public override async Task<ReplicaLive[]> ReadAsync(
        ServersDesired desired,
        IEnumerable<(V1Pod Pod, int Ordinal)> pods,
        DateTime? filesWrittenAt,
        Func<V1Pod, ReplicaLive, ServerLive?> inferStatus,
        CancellationToken cancellationToken
    )
    {
        var replicas = await base.ReadAsync(desired, pods, filesWrittenAt, inferStatus, cancellationToken);
        var hasNewProcess = replicas.Any(replica => replica.GetProcess() is { HasStartedRecently: true });
        var hasMixedTemplates = replicas.Any(replica => replica.TemplateHash != replicas[0].TemplateHash);
        var mayBeRollingOut = hasNewProcess || hasMixedTemplates;
        if (replicas.Length <= 1 || !mayBeRollingOut)
        {
            return replicas;
        }

        return await Task.WhenAll(replicas.Select(replica => AddAlertCountAsync(replica, cancellationToken)));
    }

    private async Task<ReplicaLive> AddAlertCountAsync(ReplicaLive replica, CancellationToken cancellationToken)
    {
        if (replica is not { Server: AlertmanagerProcess process, Address: { } address })
        {
            return replica;
        }

        var alertCount = await endpoints.CountAlertsAsync(address, cancellationToken);
        return replica with { Server = process with { AlertCount = alertCount, HasCountFailed = alertCount is null } };
    }

    public override async Task<ServerLive?> GetStatusAsync(ServerAddress server, CancellationToken cancellationToken) =>
        await endpoints.GetStatusAsync(server, cancellationToken);

    public override Task<string?> ReloadAndGetErrorAsync(ServerAddress server, CancellationToken cancellationToken) =>
        endpoints.ReloadAsync(server, cancellationToken);
}
