using GitOpsOperator.Domains.Valkey.Access;
using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Spec;
using GitOpsOperator.Domains.Valkey.Steps;
using GitOpsOperator.Reconcile.Modules;

namespace GitOpsOperator.Domains.Valkey.Execution;

/// <summary>Sends commands to the server processes of one observation.</summary>
internal sealed class ServerWriter(DomainServices services, ServerQueries queries, ValkeyLive live) : IDisposable
{
    /// <summary>The longest pause of writes during a handover.</summary>
    private static readonly TimeSpan HandoverLimit = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);
    private static readonly string[] StoreOnVolume = ["CONFIG", "REWRITE"];

    private readonly Dictionary<int, ServerConnection> _connections = [];

    /// <summary>Connects before the first write of a step, which keeps the pause of a switchover short.</summary>
    /// <exception cref="IOException">A member is unreachable or has restarted.</exception>
    public async Task ConnectAsync(IEnumerable<int> indexes, CancellationToken cancellationToken)
    {
        foreach (var index in indexes.Except(_connections.Keys).ToList())
        {
            var connection = _connections[index] = await queries.ConnectAsync(live.Slots[index], cancellationToken);
            if ((await connection.ReadInfoAsync(cancellationToken)).RunId != live.Slots[index].Server?.RunId)
            {
                throw new IOException($"{live.Names.GetMember(index)} has restarted since the observation");
            }
        }
    }

    public async Task SendAsync(Write.ToServer write, ValkeyRecord record, CancellationToken cancellationToken)
    {
        await ConnectAsync([write.Index], cancellationToken);
        var server = _connections[write.Index];
        var sending = write switch
        {
            Write.SetRole { Follows: ServerState.ImportedServer } => ImportAsync(
                server,
                ((Operation.Bootstrap)record.Operation!).Import!,
                cancellationToken
            ),
            Write.SetRole { Follows: var follows } => server.SendTogetherAsync(
                [
                    SetCredentials(ValkeyNames.InternalUser, queries.Secrets.InternalPassword),
                    SetFence(record.IsFenced),
                    .. SetLinkTransport(write.Index, live.CanLinkOverTls(write.Index, follows)),
                    CreateRoleCommand(write.Index, follows),
                    StoreOnVolume,
                ],
                cancellationToken
            ),
            Write.SetFence { IsFenced: var isFenced } => server.SendTogetherAsync([SetFence(isFenced), StoreOnVolume], cancellationToken),

            Write.SetSettings { Settings: var settings } => SetSettingsAsync(write.Index, settings, cancellationToken),
            Write.SetAccess => SetAccessAsync(live.Slots[write.Index], record.Spec, cancellationToken),
            Write.HandOver { Target: var target } => HandOverAsync(write.Index, target, cancellationToken),
            Write.RewriteFiles => server.SendAsync(["BGREWRITEAOF"], cancellationToken),
            Write.AbortHandover => server.SendAsync(["FAILOVER", "ABORT"], cancellationToken),
            Write.Disconnect => server.SendTogetherAsync(
                [.. live.Slots[write.Index].Server!.Users!.Applications.Select(user => new[] { "CLIENT", "KILL", "USER", user })],
                cancellationToken
            ),
            _ => throw new ArgumentOutOfRangeException(nameof(write)),
        };
        await sending;
    }

    /// <summary>Also resets the settings that the manifest omits. The server applies all values or none.</summary>
    public static string[] CreateSetCommand(ServerSettings settings, ServerSettings observed) =>
        ["CONFIG", "SET", .. settings.ListChangesFrom(observed).SelectMany(change => new[] { change.Name, change.After })];

    public void Dispose()
    {
        foreach (var connection in _connections.Values)
        {
            connection.Dispose();
        }
    }

    /// <summary>The role is not stored, so that a restarted member never sends the internal password to the imported server.</summary>
    private async Task ImportAsync(ServerConnection server, ImportSource source, CancellationToken cancellationToken)
    {
        var password = await queries.Secrets.ReadPasswordAsync(source.PasswordSecret, cancellationToken);
        await server.SendTogetherAsync(
            [SetCredentials("", password ?? ""), ["REPLICAOF", source.Host, $"{source.Port}"]],
            cancellationToken
        );
    }

    private async Task SetSettingsAsync(int index, ServerSettings settings, CancellationToken cancellationToken)
    {
        var (server, observed) = (_connections[index], live.Slots[index].Server!);
        if (settings.ListChangesFrom(observed.Settings!).Any())
        {
            await server.SendAsync(CreateSetCommand(settings, observed.Settings!), cancellationToken);
        }

        foreach (var edit in observed.Edits)
        {
            var value = edit.Name == PodDeterminedSettings.Password ? queries.Secrets.InternalPassword : edit.Expected;
            await server.SendAsync(["CONFIG", "SET", edit.Name, value], cancellationToken);
        }
    }

    /// <summary>Leaves a user unchanged while its password cannot be read. The volume stores the users for a restart.</summary>
    private async Task SetAccessAsync(MemberLive member, ValkeySpec spec, CancellationToken cancellationToken)
    {
        var users = ValkeyUser.List(spec, live.Names);
        var passwords = await queries.Secrets.TryReadPasswordsAsync(users, cancellationToken);
        var updates = passwords
            .Where(entry => entry.AppliesTo(member))
            .Select(entry => ServerUsers.CreateSetCommand(entry.User, entry.Passwords!));
        var deletions = member
            .Server!.Users!.Names.Except(users.Select(user => user.Name))
            .Select(name => new[] { "ACL", "DELUSER", name });
        await _connections[member.Index].SendTogetherAsync([.. updates, .. deletions, StoreOnVolume], cancellationToken);
    }

    private async Task HandOverAsync(int index, int target, CancellationToken cancellationToken)
    {
        var primary = _connections[index];

        // The primary identifies the target by the port of its link, and then connects to that port.
        var usesTls = live.Slots[target].Server!.HasTlsLink;
        foreach (var command in SetLinkTransport(index, usesTls))
        {
            await primary.SendAsync(command, cancellationToken);
        }

        var startedAt = services.Time.GetTimestamp();
        await primary.SendAsync(
            ["FAILOVER", "TO", live.Names.GetHost(target), FormatPort(usesTls), "TIMEOUT", $"{HandoverLimit.TotalMilliseconds}"],
            cancellationToken
        );
        while ((await primary.ReadInfoAsync(cancellationToken)).IsHandingOver)
        {
            // The server's timeout does not cover a target that freezes after it has caught up. If it applies, it must expire first.
            var isOverdue = services.Time.GetElapsedTime(startedAt) > HandoverLimit * 1.1;
            await (
                isOverdue
                    ? primary.SendAsync(["FAILOVER", "ABORT"], cancellationToken)
                    : Task.Delay(PollInterval, services.Time, cancellationToken)
            );
        }

        if (
            (await primary.ReadInfoAsync(cancellationToken)).IsPrimary
            || !(await _connections[target].ReadInfoAsync(cancellationToken)).IsPrimary
        )
        {
            throw new IOException($"{live.Names.GetMember(target)} did not take over within {Duration.Format(HandoverLimit)}");
        }
    }

    private string[] CreateRoleCommand(int index, int? follows) =>
        follows switch
        {
            null => ["REPLICAOF", "NO", "ONE"],
            _ when follows == index => ["REPLICAOF", ValkeyNames.Loopback, FormatPort(usesTls: false)],
            { } upstream => ["REPLICAOF", live.Names.GetHost(upstream), FormatPort(live.CanLinkOverTls(index, upstream))],
        };

    /// <summary>A build without TLS lacks the setting.</summary>
    private string[][] SetLinkTransport(int index, bool usesTls)
    {
        string[] command = ["CONFIG", "SET", "tls-replication", usesTls ? "yes" : "no"];
        return live.Slots[index].HasTls ? [command] : [];
    }

    private static string FormatPort(bool usesTls) => $"{(usesTls ? ValkeyNames.TlsPort : ValkeyNames.Port)}";

    private static string[] SetCredentials(string user, string password) => ["CONFIG", "SET", "primaryuser", user, "primaryauth", password];

    private static string[] SetFence(bool isFenced) => ["CONFIG", "SET", ServerQueries.Fence, isFenced ? "1" : "0"];
}
