using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Repositories;
using Microsoft.Extensions.DependencyInjection;
using Quartz;

namespace GitOpsOperator.Operator.Tests.Running;

[Tier(Tier.Test)]
public sealed class ScheduleTests
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(20);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Repositories_are_polled_at_startup_and_then_staggered_over_the_interval()
    {
        await using var world = await OperatorWorld.StartAsync();
        string[] names = ["a", "b", "c", "d"];
        var host = await world.StartOperatorAsync(
            "operator",
            configure: configuration => configuration.Repositories = [.. names.Select(Repository)]
        );

        var known = OperatorWorld.State(host).Repositories;
        await OperatorWorld.UntilAsync(() => Task.FromResult(known.All.All(one => one.IsPolled)), "every repository polled");
        var scheduler = await host.Services.GetRequiredService<ISchedulerFactory>().GetScheduler(Token);
        var due = new List<DateTimeOffset>();
        foreach (var key in names.Select(RepositoryJob.KeyOf))
        {
            due.Add((await scheduler.GetTrigger(new(key.Name, key.Group), Token))!.NextFireTimeUtc!.Value);
        }

        Assert.All(due.Zip(due.Skip(1)), pair => Assert.Equal(Interval / names.Length, pair.Second - pair.First));

        RepositoryConfiguration Repository(string name) =>
            new()
            {
                Name = name,
                Url = world.RepositoryUrl,
                Interval = Interval,
                WriteBack = false,
            };
    }
}
