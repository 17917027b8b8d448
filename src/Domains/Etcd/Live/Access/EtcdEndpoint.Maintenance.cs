using Etcdserverpb;

namespace GitOpsOperator.Domains.Etcd.Live.Access;

public sealed partial class EtcdEndpoint
{
    public async Task<DataHash> GetHashAsync(CancellationToken cancellationToken)
    {
        var response = await CallAsync(
            "HashKV",
            token => new Maintenance.MaintenanceClient(_channel).HashKVAsync(new(), CreateOptions(token)),
            cancellationToken,
            LongDeadline
        );
        return new(response.Header.Revision, response.CompactRevision, response.Hash);
    }

    public async Task<bool> HasHistoryAsync(long? revision, CancellationToken cancellationToken)
    {
        var firstKept = revision ?? (await GetStatusAsync(cancellationToken)).Revision;
        try
        {
            await ReadHealthKeyAsync(serializable: true, firstKept - 1, cancellationToken);
            return firstKept > 1;
        }
        catch (EtcdCallException exception) when (exception.Failure == EtcdFailure.Compacted)
        {
            return false;
        }
    }

    public async Task CompactAsync(long? revision, CancellationToken cancellationToken)
    {
        var firstKept = revision ?? (await GetStatusAsync(cancellationToken)).Revision;
        try
        {
            await CallAsync(
                "Compact",
                token => new KV.KVClient(_channel).CompactAsync(new() { Revision = firstKept, Physical = true }, CreateOptions(token)),
                cancellationToken,
                LongDeadline
            );
        }
        catch (EtcdCallException exception) when (exception.Failure == EtcdFailure.Compacted)
        {
            // Another client has already compacted this revision.
        }
    }

    public Task DefragmentAsync(CancellationToken cancellationToken) =>
        CallAsync(
            "Defragment",
            token => new Maintenance.MaintenanceClient(_channel).DefragmentAsync(new(), CreateOptions(token)),
            cancellationToken,
            LongDeadline
        );

    public Task DisarmAsync(MemberAlarm alarm, CancellationToken cancellationToken) =>
        CallAsync(
            "Alarm",
            token =>
                new Maintenance.MaintenanceClient(_channel).AlarmAsync(
                    new()
                    {
                        Action = AlarmRequest.Types.AlarmAction.Deactivate,
                        MemberID = alarm.MemberId,
                        Alarm = Enum.Parse<AlarmType>(alarm.Name, ignoreCase: true),
                    },
                    CreateOptions(token)
                ),
            cancellationToken
        );

    /// <remarks>
    /// etcd validates the downgrade before enabling it, so a validation error guarantees that the cluster was not modified.
    /// </remarks>
    public async Task EnableDowngradeAsync(EtcdVersion targetVersion, CancellationToken cancellationToken)
    {
        var targetMinorVersion = targetVersion.FirstOfMinor.ToString();
        await SendDowngradeRequestAsync(DowngradeRequest.Types.DowngradeAction.Validate, targetMinorVersion, cancellationToken);
        await SendDowngradeRequestAsync(DowngradeRequest.Types.DowngradeAction.Enable, targetMinorVersion, cancellationToken);
    }

    public async Task CancelDowngradeAsync(CancellationToken cancellationToken)
    {
        try
        {
            await SendDowngradeRequestAsync(DowngradeRequest.Types.DowngradeAction.Cancel, version: "", cancellationToken);
        }
        catch (EtcdCallException exception) when (exception.Detail.EndsWith("no inflight downgrade job", StringComparison.Ordinal))
        {
            // All members already run the older release, or another client has canceled the downgrade.
        }
    }

    private Task<DowngradeResponse> SendDowngradeRequestAsync(
        DowngradeRequest.Types.DowngradeAction action,
        string version,
        CancellationToken cancellationToken
    ) =>
        CallAsync(
            "Downgrade",
            token =>
                new Maintenance.MaintenanceClient(_channel).DowngradeAsync(
                    new() { Action = action, Version = version },
                    CreateOptions(token)
                ),
            cancellationToken
        );
}
