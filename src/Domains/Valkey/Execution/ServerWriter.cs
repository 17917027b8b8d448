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
                    SetCredentials(ValkeyNames.InternalUser, queries.InternalPassword),
                    SetFence(record.IsFenced),
                    follows is null ? ["REPLICAOF", "NO", "ONE"] : ["REPLICAOF", .. GetAddress(write.Index, follows.Value)],
                    StoreOnVolume,
                ],
                cancellationToken
            ),
            Write.SetFence { IsFenced: var isFenced } => server.SendTogetherAsync([SetFence(isFenced), StoreOnVolume], cancellationToken),

            Write.SetSettings { Settings: var settings } => server.SendAsync(
                CreateSetCommand(settings, live.Slots[write.Index].Server!.Settings!),
                cancellationToken
            ),
            Write.SetAccess => server.SendAsync(
                ServerUsers.CreateSetCommand(await queries.ReadClientPasswordsAsync(record.Spec, cancellationToken)),
                cancellationToken
            ),
            Write.HandOver { Target: var target } => HandOverAsync(write.Index, target, cancellationToken),
            Write.RewriteFiles => server.SendAsync(["BGREWRITEAOF"], cancellationToken),
            Write.AbortHandover => server.SendAsync(["FAILOVER", "ABORT"], cancellationToken),
            Write.Disconnect => server.SendAsync(["CLIENT", "KILL", "USER", "default"], cancellationToken),
            _ => throw new ArgumentOutOfRangeException(nameof(write)),
        };
        await sending;
    }

    /// <summary>Also resets the settings that the manifest omits. The server applies all values or none.</summary>
    public static string[] CreateSetCommand(ServerSettings settings, ServerSettings observed)
    {
        var names = settings.ListValues().Concat(observed.ListValues()).Select(setting => setting.Name).Distinct();
        return ["CONFIG", "SET", .. names.SelectMany(name => new[] { name, settings.FindValue(name) })];
    }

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
        var password = await queries.ReadPasswordAsync(source.PasswordSecret, cancellationToken);
        await server.SendTogetherAsync(
            [SetCredentials("", password ?? ""), ["REPLICAOF", source.Host, $"{source.Port}"]],
            cancellationToken
        );
    }

    private async Task HandOverAsync(int index, int target, CancellationToken cancellationToken)
    {
        var primary = _connections[index];
        var startedAt = services.Time.GetTimestamp();
        await primary.SendAsync(
            ["FAILOVER", "TO", .. GetAddress(index, target), "TIMEOUT", $"{HandoverLimit.TotalMilliseconds}"],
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

    private string[] GetAddress(int from, int to) => [from == to ? ValkeyNames.Loopback : live.Names.GetHost(to), $"{ValkeyNames.Port}"];

    private static string[] SetCredentials(string user, string password) => ["CONFIG", "SET", "primaryuser", user, "primaryauth", password];

    private static string[] SetFence(bool isFenced) => ["CONFIG", "SET", ServerQueries.Fence, isFenced ? "1" : "0"];
}
