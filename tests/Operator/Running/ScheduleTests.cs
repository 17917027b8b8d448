using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Operator.Tests.Hosting;
using Quartz;

namespace GitOpsOperator.Operator.Tests.Running;

[Tier(Tier.Test)]
public sealed class ScheduleTests
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(20);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Otherwise, an operator that started with a wrong clock would open maintenance windows at the wrong time.</summary>
    [Fact]
    public async Task Only_the_scheduler_ignores_a_correction_of_the_system_clock()
    {
        await using var world = await OperatorWorld.StartAsync();
        var clock = new AdjustableClock();
        var host = await world.StartOperatorAsync("operator", clock: clock);

        clock.Ahead = TimeSpan.FromDays(1);

        var scheduler = await host.Services.GetRequiredService<ISchedulerFactory>().GetScheduler(Token);
        Assert.Same(clock, host.Services.GetRequiredService<TimeProvider>());
        Assert.True(scheduler.TimeProvider.GetUtcNow() < clock.GetUtcNow().AddHours(-12));
    }

    [Fact]
    public async Task Repositories_are_polled_at_startup_and_then_staggered_over_the_interval()
    {
        await using var world = await OperatorWorld.StartAsync();
        string[] names = ["a", "b", "c", "d"];
        var host = await world.StartOperatorAsync("operator", configure: configuration =>
            configuration.Repositories = [.. names.Select(Repository)]
        );

        var known = OperatorWorld.State(host).Repositories;
        await OperatorWorld.UntilAsync(() => Task.FromResult(known.All.All(repository => repository.IsPolled)), "every repository polled");
        var scheduler = await host.Services.GetRequiredService<ISchedulerFactory>().GetScheduler(Token);
        var due = new List<DateTimeOffset>();
        foreach (var key in names.Select(RepositoryJob.CreateKey))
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
