using GitOpsOperator.Operator.Requests;
using Microsoft.Extensions.Time.Testing;
using Quartz;

namespace GitOpsOperator.Operator.Tests.Requests;

/// <summary>Tests which polls are recent enough for a command that must see the latest push.</summary>
public sealed class FreshPollsTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Otherwise, a command would never complete if the Git server is slower than the timeout of one request.</summary>
    [Fact]
    public async Task Retried_request_accepts_a_poll_that_started_after_the_original_request()
    {
        var time = new FakeTimeProvider();
        var repositories = new RepositorySnapshots([new("platform", "/srv/git/platform.git")]);
        await using var services = new ServiceCollection().AddLogging().AddQuartz().BuildServiceProvider();
        var polls = new OnDemandPolls(new(services.GetRequiredService<ISchedulerFactory>(), time), repositories, time);
        time.Advance(TimeSpan.FromSeconds(1));
        EndPoll(began: time.GetTimestamp());
        time.Advance(TimeSpan.FromSeconds(10));

        var first = polls.PollAsync(["platform"], timeAlreadyWaited: TimeSpan.Zero, Token);
        await polls.PollAsync(["platform"], timeAlreadyWaited: TimeSpan.FromSeconds(11), Token);

        Assert.False(first.IsCompleted);
        EndPoll(began: time.GetTimestamp());
        await first;

        void EndPoll(long began) => repositories.PublishPollResult(repositories["platform"] with { PollStartedAt = began });
    }
}
