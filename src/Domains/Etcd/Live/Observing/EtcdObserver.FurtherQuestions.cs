namespace GitOpsOperator.Domains.Etcd.Live;

public sealed partial class EtcdObserver
{
    /// <summary>
    /// Runs the etcd queries that are needed only in certain cluster states. These queries read users and roles, the causes of alarms, and
    /// the connections between voters.
    /// </summary>
    private async Task<EtcdLive> RunAdditionalQueriesAsync(
        EtcdLive live,
        EtcdRecord? record,
        MemberQueries queries,
        EtcdHistory history,
        CancellationToken cancellationToken
    )
    {
        if (record is null or { HasAuth: true } or { Accepted.Spec.Auth: not null })
        {
            var previousAuth = history.AuthClusterId == record?.ClusterId ? history.Auth : null;
            history.Auth = await queries.GetAuthAsync(live, previousAuth, cancellationToken);
            history.AuthClusterId = record?.ClusterId;
            live = live with { Auth = await VerifyPasswordsAsync(live, queries, history, cancellationToken) };
        }

        live = await history.Alarms.InspectAsync(live, queries, time, cancellationToken);
        return history.MeasurePendingAddition(live, time) is { } pendingFor && pendingFor >= options.Settle
            ? live with
            {
                MissingConnections = await queries.FindMissingConnectionsAsync(live, cancellationToken) is { Length: > 0 } pairs
                    ? new(pairs, RestartIsDue: pendingFor >= options.Reconnect.GetDelay(record!.Reconnects + 1))
                    : null,
            }
            : live;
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
