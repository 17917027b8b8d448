namespace GitOpsOperator.Domains.Valkey.Tests.Live;

public sealed partial class ServerContractTests
{
    [Fact]
    public async Task Transactions_on_new_connections_all_succeed_and_contain_only_their_own_commands()
    {
        const int Count = 3000;
        var port = LoopbackPorts.Free();
        using var server = await StartAsync(port, "appendonly no");
        var failures = 0;

        for (var index = 0; index < Count; index++)
        {
            using var connection = await ServerConnection.OpenAsync(
                connections: null,
                new("127.0.0.1", port),
                user: null,
                password: null,
                Token
            );
            failures += await Record.ExceptionAsync(() =>
                connection.SendTransactionAsync(
                    [
                        ["PING"],
                        ["INCR", "count"],
                    ],
                    Token
                )
            )
                is null
                ? 0
                : 1;
        }

        Assert.Equal((0, $"{Count}"), (failures, $"{await server.SendAsync(["GET", "count"], Token)}"));
        Assert.DoesNotContain("cmdstat_info", $"{await server.SendAsync(["INFO", "commandstats"], Token)}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Invalid_command_cancels_its_transaction_and_leaves_the_connection_usable()
    {
        using var server = await StartAsync(LoopbackPorts.Free(), setting: "");
        var value = string.Concat(Enumerable.Repeat("ü\r\n", 100_000));

        var error = await Assert.ThrowsAsync<ErrorReplyException>(() =>
            server.SendTransactionAsync(
                [
                    ["INCR", "count"],
                    ["GET"],
                ],
                Token
            )
        );

        Assert.StartsWith("GET failed: ERR wrong number", error.Message, StringComparison.Ordinal);
        Assert.Equal("", $"{await server.SendAsync(["GET", "count"], Token)}");
        Assert.Equal(value, $"{await server.SendAsync(["ECHO", value], Token)}");
    }

    [Fact]
    public async Task Member_that_loads_its_files_is_reported_as_loading()
    {
        var port = LoopbackPorts.Free();
        using (var server = await StartAsync(port, setting: ""))
        {
            await server.SendAsync(["EVAL", "for key = 1, 100000 do server.call('SET', key, key) end", "0"], Token);
            await server.SendAsync(["BGREWRITEAOF"], Token);
            await WaitAsync(server, state => !state.IsRewriting);
        }

        _servers[0].Kill();
        await _servers[0].WaitForExitAsync(Token);
        const string SlowLoading = "key-load-delay 1000\nloading-process-events-interval-bytes 1024";
        using var restarted = await StartAsync(port, SlowLoading, awaitedLine: "Reading RDB base file");
        var state = await WaitAsync(restarted, _ => true);

        var desired = ValkeyTestStates.Desire();
        var live = ValkeyTestStates.Converge(desired).WithServer(0, _ => state);
        Assert.Equal("loading its data", ValkeyReport.Create(desired, live, desired.Decide(live), note: null).Members[0].Detail);
        Assert.True(state.AwaitsFirstReplica);
        for (var count = 0; count < 5; count++)
        {
            using var query = await ServerConnection.OpenAsync(
                connections: null,
                new("127.0.0.1", port),
                user: null,
                password: null,
                Token
            );
            Assert.NotEmpty((await query.SendAsync(["CONFIG", "GET", .. ServerSettings.Names], Token)).ToDictionary());
            await WaitAsync(query, _ => true);
            Assert.NotEmpty((string[])(await query.SendAsync(["ACL", "LIST"], Token))!);
        }
    }
}
