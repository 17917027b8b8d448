using System.Diagnostics;
using System.Net.Sockets;
using GitOpsOperator.Domains.Valkey.Steps.Execution;

namespace GitOpsOperator.Domains.Valkey.Tests.Live;

/// <summary>Checks the behavior of real servers on which the failover rules depend.</summary>
[Tier(Tier.Test)]
public sealed partial class ServerContractTests : IAsyncDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("valkey-contract-");
    private readonly List<Process> _servers = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Detaching_keeps_the_offset_and_fences_the_primary_while_a_restart_loses_the_offset()
    {
        var (first, second) = (LoopbackPorts.Free(), LoopbackPorts.Free());
        using var primary = await StartAsync(first, "min-replicas-to-write 0");
        using var replica = await StartAsync(second, $"replicaof 127.0.0.1 {first}");
        await WaitAsync(replica, state => state.IsLinked);
        await primary.SendAsync(["INCR", "count"], Token);
        var linked = await WaitAsync(replica, state => state is { Keys: 1, Offset: not null });

        await primary.SendAsync(["FAILOVER", "TO", "127.0.0.1", $"{second}"], Token);
        await WaitAsync(primary, state => !state.IsHandingOver);
        await replica.SendTransactionAsync(
            [
                ["CONFIG", "SET", ServerQueries.FenceSetting, "1"],
                ["REPLICAOF", "NO", "ONE"],
                ["CONFIG", "REWRITE"],
            ],
            Token
        );
        await primary.SendTransactionAsync(
            [
                ["REPLICAOF", "127.0.0.1", $"{second}"],
                ["CONFIG", "REWRITE"],
            ],
            Token
        );
        await primary.SendTransactionAsync(
            [
                ["REPLICAOF", "127.0.0.1", $"{first}"],
                ["CONFIG", "REWRITE"],
            ],
            Token
        );

        while (!$"{await primary.SendAsync(["INFO", "errorstats"], Token)}".Contains("MASTER", StringComparison.Ordinal))
        {
            // The detached server has not yet rejected its own request to synchronize.
            await Task.Delay(20, Token);
        }

        Assert.True((await WaitAsync(primary, state => !state.IsLinked)).Offset >= linked.Offset);
        Assert.Contains(
            "NOREPLICAS",
            (
                await Assert.ThrowsAsync<ErrorReplyException>(() =>
                    replica.SendAsync(["EVAL", "return server.call('INCR', 'count')", "0"], Token)
                )
            ).Message,
            StringComparison.Ordinal
        );

        _servers[0].Kill();
        await _servers[0].WaitForExitAsync(Token);
        using var restarted = await StartAsync(first, setting: "");
        Assert.Equivalent(
            new
            {
                Keys = 1L,
                Offset = (long?)null,
                IsPrimary = false,
            },
            await WaitAsync(restarted, state => !state.IsLoading)
        );
    }

    [Fact]
    public async Task Table_has_the_settings_defaults_and_ranges_of_a_real_server()
    {
        using var server = await StartAsync(LoopbackPorts.Free(), "save ''");
        var reported = (await server.SendAsync(["CONFIG", "GET", "*"], Token)).ToDictionary();

        Assert.All(reported.Keys, name => Assert.NotNull(SettingDefinition.Find(name)));
        foreach (var setting in SettingDefinition.All.Where(setting => setting.Kind != SettingKind.Owned))
        {
            Assert.All(setting.Names, name => Assert.Equal(setting.Default, setting.Format.NormalizeObserved($"{reported[name]}")));
            var error = await Record.ExceptionAsync(() => server.SendAsync(["CONFIG", "SET", setting.Name, setting.Default], Token));
            Assert.Equal((setting.Name, setting.Kind == SettingKind.Restart), (setting.Name, error is not null));
        }

        string[] values = ["-1", "0", "1", "100", "5000", "2147483648", "yes", "no"];
        foreach (var setting in SettingDefinition.All.Where(setting => setting is { Kind: SettingKind.Live, Name: not "io-threads" }))
        {
            foreach (var value in values.Select(setting.Format.Normalize).OfType<string>().Append(setting.Default))
            {
                await server.SendAsync(["CONFIG", "SET", setting.Name, value], Token);
                Assert.Equal((setting.Name, value), (setting.Name, (await ReadSettingsAsync(server)).FindValue(setting.Name)));
            }
        }
    }

    [Theory]
    [InlineData("maxmemory", "500m")]
    [InlineData("maxmemory", "500MB")]
    [InlineData("maxmemory-clients", "10%")]
    [InlineData("io-threads", "2")]
    [InlineData("notify-keyspace-events", "mEKnxg")]
    [InlineData("notify-keyspace-events", "KEA")]
    [InlineData("slowlog-max-len", "500")]
    [InlineData("loglevel", "Verbose")]
    [InlineData("latency-tracking-info-percentiles", "90 99.95")]
    [InlineData("client-output-buffer-limit", "pubsub 64mb 16k 30")]
    public async Task Setting_means_the_same_to_the_server_and_returns_to_its_default(string name, string value)
    {
        var (defaults, settings) = (
            ValkeyTestStates.Desire().Spec.Settings,
            ValkeyTestStates.Desire($"config: {{{name}: '{value}'}}").Spec.Settings
        );
        using var server = await StartAsync(LoopbackPorts.Free(), $"{settings.Text}save ''");
        Assert.Equal(settings, await ReadSettingsAsync(server));

        await server.SendAsync(ServerWriter.CreateSetCommand(defaults, settings), Token);
        Assert.Equal(defaults, await ReadSettingsAsync(server));

        await server.SendAsync(["CONFIG", "SET", name, value], Token);
        Assert.Equal(settings, await ReadSettingsAsync(server));
    }

    [Fact]
    public async Task Failed_command_of_a_transaction_is_reported()
    {
        using var server = await StartAsync(LoopbackPorts.Free(), setting: "");

        await Assert.ThrowsAsync<RejectedChangeException>(() =>
            server.SendTransactionAsync(
                [
                    ["PING"],
                    ["CONFIG", "SET", "timeout", "never"],
                ],
                Token
            )
        );
    }

    [Fact]
    public async Task Connection_limit_is_reported_at_once_with_the_reply_of_the_server()
    {
        var port = LoopbackPorts.Free();
        using var server = await StartAsync(port, "maxclients 1");
        var (desired, error) = (ValkeyTestStates.Desire(), await WaitForErrorAsync(port));
        var live = ValkeyTestStates
            .Converge(desired)
            .WithMember(0, member => member with { Server = null, Error = error.Message, Reply = error.Reply });

        var report = ValkeyReport.Create(desired, live, desired.Decide(live), note: null);

        Assert.Contains("ERR max number of clients reached", report.Blocker?.Reason, StringComparison.Ordinal);
        Assert.Contains("leaks the connections", report.Blocker?.Remediation, StringComparison.Ordinal);
        Assert.Equal("ErrorReply", report.Outage?.Reason);
    }

    [Fact]
    public async Task Primary_that_runs_a_script_is_replaced_only_after_the_grace_period()
    {
        var port = LoopbackPorts.Free();
        using var server = await StartAsync(port, "busy-reply-threshold 10");
        await server.SendAsync(["CONFIG", "SET", "requirepass", "secret"], Token);
        using var client = new TcpClient();
        await client.ConnectAsync("127.0.0.1", port, Token);
        await client.GetStream().WriteAsync("AUTH secret\r\nEVAL 'while true do end' 0\r\n"u8.ToArray(), Token);
        var (desired, error) = (ValkeyTestStates.Desire(), await WaitForErrorAsync(port));
        var live = ValkeyTestStates
            .LosePrimary(ValkeyTestStates.Converge(desired))
            .WithMember(0, member => member with { Error = error.Message, Reply = error.Reply });

        var waiting = ValkeyForecast.Simulate(desired, live);
        var overdue = ValkeyForecast.Simulate(desired, live.WithMember(0, member => member with { IsOverdue = true }));

        Assert.Empty(waiting.Actions);
        Assert.Contains("BUSY", waiting.Stop?.Reason, StringComparison.Ordinal);
        Assert.Contains(new FailOver(2), overdue.Actions);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var server in _servers)
        {
            server.Kill(entireProcessTree: true);
            await server.WaitForExitAsync();
            server.Dispose();
        }

        _folder.Delete(recursive: true);
    }

    private async Task<ServerConnection> StartAsync(int port, string setting, string awaitedLine = "Ready to accept")
    {
        const string Program = "valkey-server";
        Assert.SkipUnless(Directory.Exists(Path.Combine(Binaries.Folder, Program)), "Valkey is missing. Run make binaries");
        var folder = _folder.CreateSubdirectory($"{port}").FullName;
        await File.AppendAllLinesAsync(
            $"{folder}/valkey.conf",
            ["bind 127.0.0.1", $"port {port}", $"dir {folder}", ServerSettings.Create(_ => null).Text, setting],
            Token
        );
        _servers.Add(
            Process.Start(
                new ProcessStartInfo(
                    Path.Combine(Binaries.Folder, Program, Binaries.FindLatest(Program), Program),
                    [$"{folder}/valkey.conf"]
                )
                {
                    RedirectStandardOutput = true,
                }
            )!
        );
        string? line;
        do
        {
            line = await _servers[^1].StandardOutput.ReadLineAsync(Token);
        } while (line?.Contains(awaitedLine, StringComparison.Ordinal) == false);

        return await ServerConnection.OpenAsync(connections: null, new("127.0.0.1", port), user: null, password: null, Token);
    }

    private static async Task<ServerSettings> ReadSettingsAsync(ServerConnection server)
    {
        var reported = (await server.SendAsync(["CONFIG", "GET", .. ServerSettings.Names], Token)).ToDictionary();
        return ServerSettings.Create(name => $"{reported[name]}");
    }

    private static async Task<ErrorReplyException> WaitForErrorAsync(int port)
    {
        while (true)
        {
            try
            {
                using var connection = await ServerConnection.OpenAsync(
                    connections: null,
                    new("127.0.0.1", port),
                    user: "default",
                    password: "secret",
                    Token
                );
            }
            catch (ErrorReplyException error)
            {
                return error;
            }
        }
    }

    private static async Task<ServerState> WaitAsync(ServerConnection server, Func<ServerState, bool> condition)
    {
        while (true)
        {
            var state = (await server.ReadInfoAsync(Token)).ToState(new(new("valkey", "default", "carts")), memberIndex: 0, import: null);
            if (condition(state))
            {
                return state;
            }

            await Task.Delay(20, Token);
        }
    }
}
