using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;

namespace GitOpsOperator.Domains.Valkey.Tests.Live;

public sealed partial class ServerContractTests
{
    private const string ForeignKey = "session-of-another-user";

    /// <summary>The commands without a key argument that reveal no key's name. Review a new command before you add it.</summary>
    private const string ReviewedCommands = """
        acl|cat acl|genpass acl|help acl|whoami asking auth client|caching client|capa client|getname client|getredir client|help client|id
        client|import-source client|info client|list client|no-touch client|reply client|setinfo client|setname client|trackinginfo
        cluster|countkeysinslot cluster|help cluster|info cluster|keyslot cluster|links cluster|myid cluster|myshardid cluster|nodes
        cluster|shards cluster|slot-stats cluster|slots command command|count command|docs command|getkeys command|getkeysandflags
        command|help command|info command|list commandlog|help commandlog|len config|help dbsize discard echo exec function|delete
        function|dump function|help function|kill function|list function|load hello info lastsave latency|doctor latency|help
        latency|histogram latency|history latency|latest lolwut memory|doctor memory|help memory|malloc-stats memory|purge memory|stats
        module|help multi object|help ping publish pubsub|help pubsub|numpat pubsub|numsub pubsub|shardchannels pubsub|shardnumsub
        punsubscribe quit readonly readwrite reset role script|debug script|exists script|flush script|help script|kill script|load
        script|show select slowlog|help slowlog|len spublish ssubscribe sunsubscribe time unsubscribe unwatch wait waitaof xgroup|help
        xinfo|help
        """;

    [Fact]
    public async Task Each_command_of_the_server_checks_its_keys_or_is_denied_or_is_reviewed()
    {
        var port = LoopbackPorts.Free();
        using var server = await StartWithUserAsync(port, "~app:* &* +@all", events: "KEA");
        var keylessCommands = new List<string>();
        foreach (var (name, arity, hasKeys) in ListCommands(await server.SendAsync(["COMMAND"], Token)))
        {
            var words = name.Split('|');
            string[] command = [.. words, .. Enumerable.Repeat("1", Math.Max(0, Math.Abs(arity) - words.Length))];
            var isPermitted = $"{await server.SendAsync(["ACL", "DRYRUN", "app", .. command], Token)}" == "OK";
            if (isPermitted && !hasKeys)
            {
                keylessCommands.Add(name);
            }
        }

        Assert.Empty(keylessCommands.Except(ReviewedCommands.Split(' ', '\n')));
        string[] arguments = ["", "*", "0", "everything", "__keyevent@0__:set"];
        foreach (var command in keylessCommands.Except(["client|reply"]).SelectMany(name => arguments.Select(word => $"{name} {word}")))
        {
            Assert.DoesNotContain(ForeignKey, await RunAsUserAsync(server, port, command.Replace('|', ' ')), StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("SCAN 0", "+scan")]
    [InlineData("KEYS *", "+keys")]
    [InlineData("RANDOMKEY", "+randomkey")]
    [InlineData("CLIENT TRACKING ON BCAST", "+client|tracking")]
    [InlineData("SUBSCRIBE __keyevent@0__:set", "+subscribe")]
    [InlineData("PSUBSCRIBE *", "+psubscribe")]
    [InlineData("PUBSUB CHANNELS", "+pubsub|channels")]
    [InlineData("SLOWLOG GET 100", "+slowlog|get")]
    [InlineData("COMMANDLOG GET 100 slow", "+commandlog|get")]
    [InlineData("EVAL \"return redis.call('scan', 0)\" 0", "+scan")]
    public async Task Command_reveals_a_foreign_key_only_if_the_rules_name_it(string command, string grant)
    {
        var port = LoopbackPorts.Free();
        using var server = await StartWithUserAsync(port, "~app:* &* +@all", events: "KEA");
        using var subscriber = await ConnectAsync(port, $"SUBSCRIBE __keyspace@0__:{ForeignKey}");
        await subscriber.ReadLineAsync(Token);

        Assert.DoesNotContain(ForeignKey, await RunAsUserAsync(server, port, command), StringComparison.Ordinal);

        await SetUserAsync(server, $"~app:* &* {grant} +@all", events: "KEA");
        Assert.Contains(ForeignKey, await RunAsUserAsync(server, port, command), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Subscriber_stays_connected_when_its_user_loses_the_command()
    {
        var port = LoopbackPorts.Free();
        using var server = await StartWithUserAsync(port, "~app:* &* +@all", events: "");
        using var subscriber = await ConnectAsync(port, "AUTH app secret\r\nSUBSCRIBE news");
        await ReadUntilAsync(subscriber, ":1");

        await SetUserAsync(server, "~app:* &* +@all", events: "Ex");

        Assert.Equal("1", (await server.SendAsync(["PUBLISH", "news", "hello"], Token)).Text);
        Assert.Contains("message", await ReadUntilAsync(subscriber, "hello"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("A job queue", "", "EVAL \"return redis.call('lpush', KEYS[1], 1)\" 1 bull:q;CLIENT LIST;SUBSCRIBE bull:done", ">3")]
    [InlineData("A session store that", "Kg", "PSUBSCRIBE __keyspace@0__:sess:*;SET sess:1 a;DEL sess:1", "__keyspace@0__:sess:1")]
    [InlineData("A session store whose", "Eg", "SUBSCRIBE __keyevent@0__:del;PSUBSCRIBE a*;SET sess:1 a;DEL sess:1", "sess:1")]
    [InlineData("Client-side caching", "", "CLIENT TRACKING ON;GET app:1;SET app:1 a", "invalidate")]
    [InlineData("Reading all keys", "", "INFO server;SCAN 0", ForeignKey)]
    public async Task Recipe_in_the_manual_works(string purpose, string events, string commands, string expected)
    {
        var manual = await File.ReadAllTextAsync(Path.Combine(Checkout.Root, "docs/valkey/users.md"), Token);
        var rules = Regex.Match(manual, $@"\n\| {purpose}.* \| `(.*)` \|\n").Groups[1].Value.Replace("\\", "", StringComparison.Ordinal);
        var port = LoopbackPorts.Free();
        using var server = await StartWithUserAsync(port, rules, events);

        var replies = await RunAsUserAsync(server, port, commands.Replace(";", "\r\n", StringComparison.Ordinal));

        Assert.DoesNotContain("\n-", replies, StringComparison.Ordinal);
        Assert.Contains(expected, replies, StringComparison.Ordinal);
    }

    private static IEnumerable<(string Name, int Arity, bool HasKeys)> ListCommands(ServerReply table) =>
        table
            .Items.Select(command => command.Items)
            .SelectMany(command =>
            {
                var (arity, keySpecs, subcommands) = (int.Parse(command[1].Text, CultureInfo.InvariantCulture), command[8], command[9]);
                var hasKeys = keySpecs.Items.Any(spec => !spec.Items.SelectMany(field => field.Items).Any(flag => flag.Text == "not_key"));
                var needsSubcommand = subcommands.Items.Length > 0 && arity == -2;
                return ListCommands(subcommands).Concat(needsSubcommand ? [] : [(command[0].Text, arity, hasKeys)]);
            });

    private async Task<ServerConnection> StartWithUserAsync(int port, string rules, string events)
    {
        var server = await StartAsync(port, $"notify-keyspace-events \"{events}\"\nslowlog-log-slower-than 0");
        await server.SendAsync(["MSET", ForeignKey, "value"], Token);
        await SetUserAsync(server, rules, events);
        return server;
    }

    private static Task<ServerReply> SetUserAsync(ServerConnection server, string rules, string events)
    {
        var desired = ValkeyTestStates.Desire(
            $"auth: {{users: [{{name: app, password: {{secret: app}}, rules: '{rules}'}}]}}",
            $"config: {{notify-keyspace-events: '{events}'}}"
        );
        return server.SendAsync(ServerUsers.CreateSetCommand(desired.Spec.Users![0], ["secret"]), Token);
    }

    /// <summary>Returns all that the user receives from its commands, and while another client then writes a foreign key.</summary>
    private static async Task<string> RunAsUserAsync(ServerConnection server, int port, string commands)
    {
        using var replies = await ConnectAsync(port, $"HELLO 3 AUTH app secret\r\n{commands}\r\nHELLO marker");
        var received = await ReadUntilAsync(replies, "-ERR Protocol version is not an integer or out of range", "+QUEUED");
        await server.SendAsync(["MSET", ForeignKey, "value"], Token);
        ((NetworkStream)replies.BaseStream).Socket.Shutdown(SocketShutdown.Send);
        return received + await replies.ReadToEndAsync(Token);
    }

    private static async Task<StreamReader> ConnectAsync(int port, string commands)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, port, Token);
        await socket.SendAsync(Encoding.ASCII.GetBytes($"{commands}\r\n"), Token);
        return new(new NetworkStream(socket, ownsSocket: true));
    }

    private static async Task<string> ReadUntilAsync(StreamReader replies, params string[] lastLines)
    {
        var received = new StringBuilder();
        while (await replies.ReadLineAsync(Token) is { } line && !lastLines.Contains(line))
        {
            received.AppendLine(line);
        }

        return $"{received}";
    }
}
