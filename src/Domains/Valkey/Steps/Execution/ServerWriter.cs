using GitOpsOperator.Domains.Valkey.Live.Access;

namespace GitOpsOperator.Domains.Valkey.Steps.Execution;

/// <summary>Sends commands to the server processes of one observation.</summary>
internal sealed class ServerWriter(DomainServices services, ServerQueries queries, ValkeyLive live) : IDisposable
{
    /// <summary>The longest pause of writes during a handover.</summary>
    private static readonly TimeSpan HandoverLimit = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);
    private static readonly string[] RewriteConfigCommand = ["CONFIG", "REWRITE"];

    private readonly Dictionary<int, ServerConnection> _connectionByIndex = [];

    /// <summary>Connects before the first write of a step, which keeps the pause of a switchover short.</summary>
    /// <exception cref="IOException">A member is unreachable or has restarted.</exception>
    public async Task ConnectAsync(IEnumerable<int> indexes, CancellationToken cancellationToken)
    {
        foreach (var index in indexes.Except(_connectionByIndex.Keys).ToList())
        {
            var connection = await queries.ConnectAsync(live.Slots[index], cancellationToken);
            _connectionByIndex[index] = connection;
            var serverInfo = await connection.ReadInfoAsync(cancellationToken);
            if (serverInfo.RunId != live.Slots[index].Server?.RunId)
            {
                throw new IOException($"{live.Names.GetMember(index)} has restarted since the observation");
            }
        }
    }

    public async Task SendAsync(ValkeyWrite write, ValkeyRecord record, CancellationToken cancellationToken)
    {
        await ConnectAsync([write.Index], cancellationToken);
        var server = _connectionByIndex[write.Index];
        var sending = write switch
        {
            ValkeyWrite.SetRole { Follows: ServerState.ImportedServer } => StartImportAsync(
                server,
                ((Operation.Bootstrap)record.Operation!).Import!,
                cancellationToken
            ),
            ValkeyWrite.SetRole setRole => server.SendTransactionAsync(CreateRoleTransaction(setRole, record), cancellationToken),
            ValkeyWrite.SetFence { IsFenced: var isFenced } => server.SendTransactionAsync(
                [CreateFenceCommand(isFenced), RewriteConfigCommand],
                cancellationToken
            ),

            ValkeyWrite.ConfirmOffset => ConfirmOffsetAsync(write.Index, cancellationToken),
            ValkeyWrite.SetSettings { Settings: var settings } => SetSettingsAsync(write.Index, settings, cancellationToken),
            ValkeyWrite.SetAccess => SetUsersAsync(live.Slots[write.Index], record.Spec, cancellationToken),
            ValkeyWrite.HandOver { Target: var targetIndex } => HandOverAsync(write.Index, targetIndex, cancellationToken),
            ValkeyWrite.RewriteFiles => server.SendAsync(["BGREWRITEAOF"], cancellationToken),
            ValkeyWrite.AbortHandover => server.SendAsync(["FAILOVER", "ABORT"], cancellationToken),
            ValkeyWrite.Disconnect { KeepsReaders: true } => server.SendTransactionAsync(
                [.. live.Slots[write.Index].Server!.WriterIds.Select(id => new[] { "CLIENT", "KILL", "ID", id })],
                cancellationToken
            ),
            ValkeyWrite.Disconnect => server.SendTransactionAsync(
                [.. live.Slots[write.Index].Server!.Users!.Applications.Select(user => new[] { "CLIENT", "KILL", "USER", user })],
                cancellationToken
            ),
        };
        await sending;
    }

    /// <summary>Also resets the settings that the manifest omits. The server applies all values or none.</summary>
    public static string[] CreateSetCommand(ServerSettings settings, ServerSettings observed) =>
        ["CONFIG", "SET", .. settings.ListChangesFrom(observed).SelectMany(change => new[] { change.Name, change.After })];

    public void Dispose()
    {
        foreach (var connection in _connectionByIndex.Values)
        {
            connection.Dispose();
        }
    }

    /// <summary>The role is not stored, so that a restarted member never sends the internal password to the imported server.</summary>
    private async Task StartImportAsync(ServerConnection server, ImportSource importSource, CancellationToken cancellationToken)
    {
        var password = await queries.Secrets.ReadPasswordAsync(importSource, cancellationToken);
        await server.SendTransactionAsync(
            [CreateCredentialsCommand("", password ?? ""), ["REPLICAOF", importSource.Host, $"{importSource.Port}"]],
            cancellationToken
        );
    }

    private async Task ConfirmOffsetAsync(int memberIndex, CancellationToken cancellationToken)
    {
        var observed = live.Slots[memberIndex].Server!;
        var current = (await _connectionByIndex[memberIndex].ReadInfoAsync(cancellationToken)).ToState(
            live.Names,
            memberIndex,
            import: null
        );
        if ((current.History, current.Offset) != (observed.History, observed.Offset))
        {
            throw new IOException($"the offset of {live.Names.GetMember(memberIndex)} has changed since the observation");
        }
    }

    private async Task SetSettingsAsync(int memberIndex, ServerSettings settings, CancellationToken cancellationToken)
    {
        var (server, observedServer) = (_connectionByIndex[memberIndex], live.Slots[memberIndex].Server!);
        if (settings.ListChangesFrom(observedServer.Settings!).Any())
        {
            await server.SendAsync(CreateSetCommand(settings, observedServer.Settings!), cancellationToken);
        }

        foreach (var edit in observedServer.Edits)
        {
            var value = edit.Name == PodDeterminedSettings.PasswordSetting ? queries.Secrets.InternalPassword : edit.Expected;
            await server.SendAsync(["CONFIG", "SET", edit.Name, value], cancellationToken);
        }
    }

    /// <summary>Leaves a user unchanged while its password cannot be read. The volume stores the users for a restart.</summary>
    private async Task SetUsersAsync(MemberLive member, ValkeySpec spec, CancellationToken cancellationToken)
    {
        var users = ValkeyUser.List(spec, live.Names);
        var passwordReads = await queries.Secrets.ReadPasswordsOrErrorsAsync(users, cancellationToken);
        var updates = passwordReads
            .Where(passwordRead => passwordRead.AppliesTo(member))
            .Select(passwordRead => ServerUsers.CreateSetCommand(passwordRead.User, passwordRead.ListFor(member.Server!.Users!)));
        var deletions = member
            .Server!.Users!.Names.Except(users.Select(user => user.Name))
            .Select(name => new[] { "ACL", "DELUSER", name });
        List<string[]> commands = [.. updates, .. deletions];

        // The file would also get the role, which must not be stored during an import. The promotion stores the users instead.
        if (member.Server.Follows != ServerState.ImportedServer)
        {
            commands.Add(RewriteConfigCommand);
        }

        if (spec.DefaultUser is { Mode: LoginMode.NoPassword })
        {
            // The pods of earlier releases are in protected mode, which rejects all remote clients if the default user has no password.
            commands.Insert(0, ["CONFIG", "SET", "protected-mode", "no"]);
        }

        await _connectionByIndex[member.Index].SendTransactionAsync([.. commands], cancellationToken);
    }

    private async Task HandOverAsync(int primaryIndex, int targetIndex, CancellationToken cancellationToken)
    {
        var primary = _connectionByIndex[primaryIndex];

        // The primary identifies the target by the port of its link, and then connects to that port.
        var usesTls = live.Slots[targetIndex].Server!.HasTlsLink;
        foreach (var command in CreateTlsReplicationCommands(primaryIndex, usesTls))
        {
            await primary.SendAsync(command, cancellationToken);
        }

        var startedAt = services.Time.GetTimestamp();
        await primary.SendAsync(
            ["FAILOVER", "TO", live.Names.GetHost(targetIndex), FormatPort(usesTls), "TIMEOUT", $"{HandoverLimit.TotalMilliseconds}"],
            cancellationToken
        );
        while ((await primary.ReadInfoAsync(cancellationToken)).IsHandingOver)
        {
            // The server's timeout does not cover a target that freezes after it has caught up. If it applies, it must expire first.
            var isOverdue = services.Time.GetElapsedTime(startedAt) > HandoverLimit * 1.1;
            if (isOverdue)
            {
                await primary.SendAsync(["FAILOVER", "ABORT"], cancellationToken);
            }
            else
            {
                await Task.Delay(PollInterval, services.Time, cancellationToken);
            }
        }

        var hasSteppedDown = !(await primary.ReadInfoAsync(cancellationToken)).IsPrimary;
        var hasTargetTakenOver = hasSteppedDown && (await _connectionByIndex[targetIndex].ReadInfoAsync(cancellationToken)).IsPrimary;
        if (!hasTargetTakenOver)
        {
            throw new IOException($"{live.Names.GetMember(targetIndex)} did not take over within {Duration.Format(HandoverLimit)}");
        }
    }

    private string[][] CreateRoleTransaction(ValkeyWrite.SetRole write, ValkeyRecord record) =>
        [
            CreateCredentialsCommand(ValkeyNames.InternalUser, queries.Secrets.InternalPassword),
            CreateFenceCommand(record.IsFenced),
            .. CreateTlsReplicationCommands(write.Index, live.CanLinkOverTls(write.Index, write.Follows)),
            CreateRoleCommand(write.Index, write.Follows),
            RewriteConfigCommand,
        ];

    private string[] CreateRoleCommand(int memberIndex, int? follows) =>
        follows switch
        {
            null => ["REPLICAOF", "NO", "ONE"],
            _ when follows == memberIndex => ["REPLICAOF", ValkeyNames.Loopback, FormatPort(usesTls: false)],
            { } upstream => ["REPLICAOF", live.Names.GetHost(upstream), FormatPort(live.CanLinkOverTls(memberIndex, upstream))],
        };

    /// <summary>A build without TLS lacks the setting.</summary>
    private string[][] CreateTlsReplicationCommands(int memberIndex, bool usesTls)
    {
        string[] command = ["CONFIG", "SET", "tls-replication", usesTls ? "yes" : "no"];
        return live.Slots[memberIndex].HasTls ? [command] : [];
    }

    private static string FormatPort(bool usesTls) => $"{(usesTls ? ValkeyNames.TlsPort : ValkeyNames.Port)}";

    private static string[] CreateCredentialsCommand(string user, string password) =>
        ["CONFIG", "SET", "primaryuser", user, "primaryauth", password];

    private static string[] CreateFenceCommand(bool isFenced) => ["CONFIG", "SET", ServerQueries.FenceSetting, isFenced ? "1" : "0"];
}
