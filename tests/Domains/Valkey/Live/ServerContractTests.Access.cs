using System.Net;
using System.Net.Sockets;
using System.Text;
using GitOpsOperator.TestKit.Runs;

namespace GitOpsOperator.Domains.Valkey.Tests.Live;

public sealed partial class ServerContractTests
{
    [Fact]
    public async Task Command_table_has_the_names_of_a_real_server()
    {
        using var server = await StartAsync(LoopbackPorts.Free(), setting: "");
        var commands = (string[])(await server.SendAsync(["COMMAND", "LIST"], Token))!;
        var categories = (string[])(await server.SendAsync(["ACL", "CAT"], Token))!;
        var administrative = (string[])(await server.SendAsync(["ACL", "CAT", "admin"], Token))!;

        string[] reported = [.. commands, .. categories.Append("all").Select(name => $"@{name}")];
        Assert.Equivalent(reported, AccessRules.OrdinaryNames.Concat(AccessRules.AdminNames).ToArray(), strict: true);
        Assert.Empty(administrative.Except(AccessRules.AdminNames));
        var runnable = commands
            .Where(command => !commands.Any(other => other.StartsWith($"{command}|", StringComparison.Ordinal)))
            .ToList();
        foreach (var category in categories)
        {
            var members = (string[])(await server.SendAsync(["ACL", "CAT", category], Token))!;
            var listed = AccessRules.CategoriesByCommand.Where(command => command.Contains($"@{category}")).Select(command => command.Key);
            Assert.Equal(members.Intersect(runnable).Order(), listed.Order());
        }
    }

    [Fact]
    public async Task Restricted_user_stays_connected_but_cannot_erase_or_read_the_data_of_others()
    {
        var port = LoopbackPorts.Free();
        using var server = await StartAsync(port, setting: "");
        Task SetRulesAsync(string rules) => server.SendAsync(ServerUsers.CreateSetCommand(new("app", rules, "", ""), ["secret"]), Token);
        await SetRulesAsync("~app:* resetchannels +@all -@admin +slowlog|get");
        await server.SendAsync(["MSET", "other", "value"], Token);
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, port, Token);
        using var replies = new StreamReader(client.GetStream());
        async Task<string?> SendAsync(string command)
        {
            await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"{command}\r\n"), Token);
            return await replies.ReadLineAsync(Token);
        }

        Assert.Equal("+OK", await SendAsync("AUTH app secret"));
        await SetRulesAsync(AccessRules.Normalize("~app:* +@all"));

        string[] commands = ["FLUSHDB", "FLUSHALL", "SWAPDB 0 1", "FUNCTION FLUSH", "SLOWLOG GET", "COMMANDLOG GET 1 slow", "MONITOR"];
        foreach (var command in commands.Concat(["CONFIG GET dir", "ACL LIST", "ACL LOG", "DEBUG SLEEP 0", "SORT app:a BY o*"]))
        {
            Assert.StartsWith("-", await SendAsync(command), StringComparison.Ordinal);
        }

        Assert.Equal("+OK", await SendAsync("SET app:key value"));
        Assert.Equal("value", $"{await server.SendAsync(["GET", "other"], Token)}");
        await SetRulesAsync(AccessRules.Normalize("~app:* +flushdb +@all"));
        Assert.Equal("+OK", await SendAsync("FLUSHDB"));
    }

    [Fact]
    public async Task Accepted_rules_are_no_drift_and_permit_no_administration()
    {
        string[] words =
        [
            "~*",
            "allkeys",
            "~a:*",
            "%R~b",
            "%W~c",
            "%RW~d",
            "%R~*",
            "&*",
            "&news",
            "resetchannels",
            "on",
            "+@all",
            "-@all",
            "+@read",
            "-@read",
            "+@connection",
            "+@dangerous",
            "-@dangerous",
            "-@admin",
            "+@write",
            "+flushdb",
            "+function",
            "+slowlog|get",
            "+GET",
            "-get",
            "+client",
            "-client",
            "+client|list",
            "-client|list",
            "+client|setname",
            "+role",
            "+latency|latest",
            "-config",
            "+acl",
            "+script|load",
            "-script",
        ];
        var random = new Random(TestSeed.Choose());
        using var server = await StartAsync(LoopbackPorts.Free(), setting: "");

        var samples = Enumerable.Range(0, 400).Select(_ => string.Join(' ', random.GetItems(words, 6)));
        foreach (var rules in samples.Where(rules => AccessRules.FindError(rules) is null))
        {
            var user = new ValkeyUser("reports", AccessRules.Normalize(rules), "secret", "password");
            await server.SendAsync(ServerUsers.CreateSetCommand(user, ["one", "two"]), Token);
            var lines = (string[])(await server.SendAsync(["ACL", "LIST"], Token))!;

            Assert.True(new ServerUsers(lines).HasRules(user), $"{rules}\n{user.Rules}\n{lines[^1]}");
            Assert.True(new ServerUsers(lines).HasExactPasswords(user.Name, ["two", "one"]));
            Assert.NotEqual("OK", $"{await server.SendAsync(["ACL", "DRYRUN", user.Name, "CONFIG", "GET", "primaryauth"], Token)}");
            Assert.NotEqual("OK", $"{await server.SendAsync(["ACL", "DRYRUN", user.Name, "CLIENT", "PAUSE", "1"], Token)}");
        }
    }
}
