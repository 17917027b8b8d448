using System.Collections.Concurrent;
using System.Net.Sockets;

namespace GitOpsOperator.Operator.Tests.Repositories;

[Tier(Tier.Long)]
public sealed class SlowRepositoriesTests
{
    private const int Others = 5;

    [Theory]
    [InlineData(1)]
    [InlineData(25)]
    public async Task Unresponsive_Git_servers_do_not_delay_polls_of_other_repositories(int unresponsive)
    {
        // The kernel accepts connections for this listener, but the test never reads from them.
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        await using var world = await OperatorWorld.StartAsync();
        var host = await world.StartOperatorAsync("operator", configure: configuration =>
        {
            configuration.Repositories =
            [
                .. Enumerable
                    .Range(0, unresponsive + Others)
                    .Select(index => new RepositoryConfiguration
                    {
                        Name = $"{(index < unresponsive ? "silent" : "other")}-{index}",
                        Url = index < unresponsive ? $"http://{server.LocalEndpoint}/{index}.git" : world.RepositoryUrl,
                        Path = index < unresponsive ? "" : $"team-{index}",
                        Interval = TimeSpan.FromSeconds(1),
                        Timeout = TimeSpan.FromMinutes(5),
                        WriteBack = false,
                    }),
            ];
        });
        var polls = new ConcurrentDictionary<string, int>();
        OperatorWorld.State(host).Repositories.Polled += name => polls.AddOrUpdate(name, 1, (_, before) => before + 1);

        await OperatorWorld.UntilAsync(
            () => Task.FromResult(polls.Count(poll => poll.Value >= 3) == Others),
            () => $"three polls of each of the others; there were {string.Join(", ", polls)}"
        );

        Assert.DoesNotContain(polls.Keys, name => name.StartsWith("silent", StringComparison.Ordinal));

        // Abort the pending requests, because the operator would wait for them during shutdown.
        server.Stop();
    }
}
