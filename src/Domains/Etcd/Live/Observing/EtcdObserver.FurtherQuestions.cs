using GitOpsOperator.Domains.Etcd.Live.Timers;

namespace GitOpsOperator.Domains.Etcd.Live.Observing;

public sealed partial class EtcdObserver
{
    private async Task<EtcdLive> QueryAuthAlarmsAndPeersAsync(
        EtcdLive live,
        MemberQueries queries,
        EtcdHistory history,
        CancellationToken cancellationToken
    )
    {
        live = await AddAuthStateAsync(live, queries, history, cancellationToken);
        live = await history.Alarms.AddAlarmDetailsAsync(live, queries, time, cancellationToken);
        live = await history.Quota.AddGrowthAsync(live, revision => queries.HasHistoryAsync(live, revision, cancellationToken));
        return await AddMissingConnectionsAsync(live, queries, history, cancellationToken);
    }

    private async Task<EtcdLive> AddAuthStateAsync(
        EtcdLive live,
        MemberQueries queries,
        EtcdHistory history,
        CancellationToken cancellationToken
    )
    {
        var record = live.Record;
        var mayUseAuth = record is null or { HasAuth: true } or { Accepted.Spec.Auth: not null };
        if (!mayUseAuth)
        {
            return live;
        }

        var previousAuth = history.AuthClusterId == record?.ClusterId ? history.Auth : null;
        history.Auth = await queries.GetAuthAsync(live, previousAuth, cancellationToken);
        history.AuthClusterId = record?.ClusterId;
        return live with { Auth = await VerifyPasswordsAsync(live, queries, history, cancellationToken) };
    }

    private async Task<EtcdLive> AddMissingConnectionsAsync(
        EtcdLive live,
        MemberQueries queries,
        EtcdHistory history,
        CancellationToken cancellationToken
    )
    {
        var additionPendingFor = history.MeasurePendingAddition(live, time);
        if (additionPendingFor is null || additionPendingFor < options.Settle)
        {
            return live;
        }

        var missingConnections = await queries.FindMissingConnectionsAsync(live, cancellationToken);
        if (missingConnections.IsEmpty)
        {
            return live with { MissingConnections = null };
        }

        var nextReconnectAttempt = live.Record!.Reconnects + 1;
        var restartDelay = options.Reconnect.GetDelay(nextReconnectAttempt);
        return live with { MissingConnections = new(missingConnections, RestartIsDue: additionPendingFor >= restartDelay) };
    }

    /// <summary>
    /// Compares the passwords with the Secrets of the accepted manifest. A proposed manifest never causes a Secret to be read.
    /// </summary>
    private async Task<AuthLive?> VerifyPasswordsAsync(
        EtcdLive live,
        MemberQueries queries,
        EtcdHistory history,
        CancellationToken cancellationToken
    )
    {
        if (history.Auth is not { } liveAuth)
        {
            return null;
        }

        Task<(V1Secret? Secret, string? Error)> ReadSecretAsync(string secretName, V1Secret? previousSecret) =>
            secrets.ReadAsync(live.Cluster.Namespace, secretName, cancellationToken, previousSecret);

        var acceptedAuth = live.Record?.Accepted?.Spec.Auth;
        return await queries.QueryAuthOnVoterAsync(live, users =>
            history.Passwords.VerifyAsync(liveAuth, acceptedAuth, users, ReadSecretAsync, time.GetUtcNow(), cancellationToken)
        );
    }
}
