namespace GitOpsOperator.Domains.Etcd.Live;

public sealed partial class EtcdObserver
{
    private async Task<EtcdLive> QueryAuthAlarmsAndPeersAsync(
        EtcdLive live,
        EtcdRecord? record,
        MemberQueries queries,
        EtcdHistory history,
        CancellationToken cancellationToken
    )
    {
        var mayUseAuth = record is null or { HasAuth: true } or { Accepted.Spec.Auth: not null };
        if (mayUseAuth)
        {
            var previousAuth = history.AuthClusterId == record?.ClusterId ? history.Auth : null;
            history.Auth = await queries.GetAuthAsync(live, previousAuth, cancellationToken);
            history.AuthClusterId = record?.ClusterId;
            live = live with { Auth = await VerifyPasswordsAsync(live, queries, history, cancellationToken) };
        }

        live = await history.Alarms.InspectAsync(live, queries, time, cancellationToken);
        if (history.MeasurePendingAddition(live, time) is not { } pendingFor || pendingFor < options.Settle)
        {
            return live;
        }

        var pairs = await queries.FindMissingConnectionsAsync(live, cancellationToken);
        bool IsRestartDue() => pendingFor >= options.Reconnect.GetDelay(record!.Reconnects + 1);
        return live with { MissingConnections = pairs.IsEmpty ? null : new(pairs, IsRestartDue()) };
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
        if (history.Auth is not { } state)
        {
            return null;
        }

        return await queries.CallUsersAsync(
            live,
            users =>
                history.Passwords.VerifyAsync(
                    state,
                    live.Record?.Accepted?.Spec.Auth,
                    users,
                    (name, previous) => secrets.ReadAsync(live.Cluster.Namespace, name, cancellationToken, previous),
                    time.GetUtcNow(),
                    cancellationToken
                )
        );
    }
}
