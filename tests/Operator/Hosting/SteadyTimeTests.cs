using GitOpsOperator.Operator.Hosting;
using Microsoft.Extensions.Hosting;
using Quartz;

namespace GitOpsOperator.Operator.Tests.Hosting;

public sealed class SteadyTimeTests
{
    private static readonly SemaphoreSlim Fired = new(0);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Otherwise, repository polling would stop until the clock caught up with its previous time.</summary>
    [Fact]
    public async Task Scheduled_jobs_keep_running_after_the_clock_is_set_back()
    {
        var clock = new AdjustableClock();
        var builder = Host.CreateApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Services.AddQuartz(quartz =>
        {
            quartz.UseTimeProvider(new MonotonicTimeProvider(clock));
            quartz.AddJob<Tick>(job => job.WithIdentity("tick"));
            quartz.AddTrigger(trigger =>
                trigger
                    .ForJob("tick")
                    .StartNow()
                    .WithSimpleSchedule(schedule => schedule.WithInterval(TimeSpan.FromMilliseconds(100)).RepeatForever())
            );
        });
        builder.Services.AddQuartzHostedService();
        using var host = builder.Build();
        await host.StartAsync(Token);
        await Fired.WaitAsync(Token);

        clock.Ahead = TimeSpan.FromHours(-1);

        for (var times = 0; times < 5; times++)
        {
            Assert.True(await Fired.WaitAsync(TestWaitLimit.Left, Token), "it does not run any more");
        }

        await host.StopAsync(Token);
    }

    /// <summary>This class cannot be private, because the scheduler instantiates it.</summary>
    internal sealed class Tick : IJob
    {
        public ValueTask Execute(IJobExecutionContext context, CancellationToken cancellationToken)
        {
            Fired.Release();
            return ValueTask.CompletedTask;
        }
    }
}
