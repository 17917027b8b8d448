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
            seen = seen with { Auth = history.Auth };
        }

        if (seen.Alarms.Any(alarm => alarm.Name == MemberAlarm.Corrupt))
        {
            seen = seen with { Hashes = await questions.HashesAsync(seen, cancellationToken) };
        }

        if (seen.Alarms.Any(alarm => alarm.Name == MemberAlarm.NoSpace))
        {
            seen = seen with { HasHistory = await questions.HasHistoryAsync(seen, cancellationToken) };
            seen = seen.HasHistory ? seen : seen with { MostKeys = await questions.MostKeysAsync(seen, cancellationToken) };
        }

        return history.AdditionPendingFor(seen, time) is { } pending && pending >= options.Settle
            ? seen with
            {
                MissingConnections = await questions.FindMissingConnectionsAsync(seen, cancellationToken) is { Length: > 0 } pairs
                    ? new(pairs, RestartIsDue: pending >= options.Reconnect.After(record!.Reconnects + 1))
                    : null,
            }
            : seen;
    }
}
