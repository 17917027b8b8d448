namespace GitOpsOperator.Domains.Etcd.Live;

public sealed partial class EtcdObserver
{
    /// <summary>
    /// Runs the etcd queries that are needed only in certain cluster states. These queries read users and roles, the causes of alarms, and
    /// the connections between voters.
    /// </summary>
    private async Task<EtcdLive> RunAdditionalQueriesAsync(
        EtcdLive seen,
        EtcdRecord? record,
        MemberQueries questions,
        EtcdHistory history,
        CancellationToken cancellationToken
    )
    {
        if (record is null or { HasAuth: true } or { Accepted.Spec.Auth: not null })
        {
            var said = history.AuthOf == record?.ClusterId ? history.Auth : null;
            history.Auth = await questions.GetAuthAsync(seen, said, cancellationToken);
            history.AuthOf = record?.ClusterId;
            seen = seen with { Auth = await VerifyPasswordsAsync(seen, questions, history, cancellationToken) };
        }

        seen = await history.Alarms.InspectAsync(seen, questions, time, cancellationToken);
        return history.AdditionPendingFor(seen, time) is { } pending && pending >= options.Settle
            ? seen with
            {
                MissingConnections = await questions.FindMissingConnectionsAsync(seen, cancellationToken) is { Length: > 0 } pairs
                    ? new(pairs, RestartIsDue: pending >= options.Reconnect.After(record!.Reconnects + 1))
                    : null,
            }
            : seen;
    }

    /// <summary>
    /// Compares the passwords with the Secrets of the accepted manifest. A proposed manifest never causes a Secret to be read.
    /// </summary>
    private async Task<AuthLive?> VerifyPasswordsAsync(
        EtcdLive seen,
        MemberQueries questions,
        EtcdHistory history,
        CancellationToken cancellationToken
    )
    {
        if (history.Auth is not { } state)
        {
            return null;
        }

        return await questions.CallUsersAsync(
            seen,
            users =>
                history.Passwords.VerifyAsync(
                    state,
                    seen.Record?.Accepted?.Spec.Auth,
                    users,
                    (name, last) => secrets.ReadAsync(seen.Cluster.Namespace, name, cancellationToken, last),
                    time.GetUtcNow(),
                    cancellationToken
                )
        );
    }
}
