using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.PullRequests;
using GitOpsOperator.Operator.Repositories;
using Quartz;

namespace GitOpsOperator.Operator.Hosting;

/// <summary>The program that follows repositories until it is told to stop.</summary>
internal static class OperatorHost
{
    /// <summary>Its poll, its upkeep and its pull requests.</summary>
    private const int JobsOfRepository = 3;

    /// <param name="clock">Null for that of the machine.</param>
    public static IHost Build(OperatorConfiguration configuration, Action<ILoggingBuilder> logging, TimeProvider? clock = null)
    {
        clock ??= TimeProvider.System;
        var time = new SteadyTime(clock);
        var builder = Host.CreateApplicationBuilder();
        logging(builder.Logging);
        builder
            .Services.AddSingleton(clock)
            .AddOperator(configuration)
            .AddPodConnectionsFromOutside(configuration)
            .AddHttp(configuration)
            .AddWebhooks(configuration, time, clock)
            .AddHostedService<OperatorService>()
            .AddQuartz(quartz => Schedule(quartz, configuration, time));
        var host = builder.Build();

        // Before anything runs, so that what cannot be made ends the program with its reason.
        _ = host.Services.GetRequiredService<RepositoryRegistry>();
        _ = host.Services.GetRequiredService<PullRequestRegistry>();
        return host;
    }

    private static void Schedule(IQuartzBuilder quartz, OperatorConfiguration configuration, TimeProvider time)
    {
        quartz.UseTimeProvider(time);

        // Room for every job, so that those which wait for a silent server keep no other waiting.
        quartz.UseDefaultThreadPool(Math.Max(1, JobsOfRepository * configuration.Repositories.Count));
        var now = time.GetUtcNow();
        foreach (var (index, repository) in configuration.Repositories.Index())
        {
            Schedule<RepositoryJob>(RepositoryJob.KeyOf(repository.Name), RepositoryJob.NameKey, repository.Interval);
            Schedule<RepositoryUpkeepJob>(new(repository.Name, "upkeep"), RepositoryUpkeepJob.NameKey, RepositoryUpkeepJob.Interval);
            if (configuration.ReviewsOf(repository) is { } pulls)
            {
                Schedule<PullRequestJob>(PullRequestJob.KeyOf(repository.Name), PullRequestJob.NameKey, pulls.Interval);
            }

            void Schedule<TJob>(JobKey key, string nameKey, TimeSpan interval)
                where TJob : IJob =>
                OperatorHost.Schedule<TJob>(quartz, key, nameKey, interval, now + Share(interval, index, configuration.Repositories.Count));
        }
    }

    /// <summary>
    /// When a repository is polled for the second time. Those of one interval are spread over it: polls that fall together would each
    /// need a process for git of their own.
    /// </summary>
    private static TimeSpan Share(TimeSpan interval, int index, int count) => interval * (index + 1) / count;

    /// <param name="next">When it is due again after the start.</param>
    private static void Schedule<TJob>(IQuartzBuilder quartz, JobKey key, string nameKey, TimeSpan interval, DateTimeOffset next)
        where TJob : IJob
    {
        quartz.AddJob<TJob>(job => job.WithIdentity(key).UsingJobData(nameKey, key.Name));
        quartz.AddTrigger(trigger => trigger.WithIdentity(key.Name, $"{key.Group} at the start").ForJob(key).StartNow());
        quartz.AddTrigger(trigger =>
            trigger
                .WithIdentity(key.Name, key.Group)
                .ForJob(key)
                .StartAt(next)
                .WithSimpleSchedule(schedule => schedule.WithInterval(interval).RepeatForever())
        );
    }
}
