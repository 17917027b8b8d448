using GitOpsOperator.Operator.Election;
using GitOpsOperator.Sandbox.Api;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Operator.Tests.Election;

/// <summary>Simulates the leader election of one replica, with its own clock and API server connection.</summary>
internal sealed class Contender : IAsyncDisposable
{
    private static readonly LeaderElectionConfiguration Defaults = new();

    public static readonly TimeSpan Duration = Defaults.LeaseDuration;
    public static readonly TimeSpan RenewDeadline = Defaults.RenewDeadline;
    public static readonly TimeSpan RetryPeriod = Defaults.RetryPeriod;

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);

    /// <summary>The limit in simulated time, which is far longer than any election takes.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromHours(1);

    private readonly CancellationTokenSource _stop = new();
    private readonly InFlightRequestTracker _idle = new();
    private readonly CallCounter _calls = new();
    private readonly RecordingLogger<LeaseElection> _log = new();
    private readonly Kubernetes _client;
    private readonly Task<LeadershipSession> _acquiring;

    public Contender(ApiServer api, string name, DateTimeOffset? clock = null)
        : this(api, name, Shard.Unsharded, clock) { }

    /// <param name="shard">The replica's shard. If there are several shards, the replica also acquires the Lease that they share.</param>
    public Contender(ApiServer api, string name, Shard shard, DateTimeOffset? clock = null)
    {
        Shard = shard;
        Clock = new(clock ?? new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));
        _client = new Kubernetes(api.ClientConfiguration(), Line, _calls, _idle);
        const string Name = "gitops-operator-default";
        var together = new LeadershipState($"{shard.Of} shards", RenewDeadline, Clock);
        Leadership = new(name, RenewDeadline, Clock) { SharedLeaseState = shard.IsUnsharded ? null : together };
        Election = Contend(shard.IsUnsharded ? Name : $"{Name}-shard-{shard.Index}", name, Leadership, isShared: false);
        _acquiring = InFlightRequestTracker.Run(() =>
            LeadershipSession.AcquireAsync(
                shard.IsUnsharded ? [Election] : [Contend(Name, $"{shard.Of} shards", together, isShared: true), Election],
                _stop.Token
            )
        );
    }

    public Shard Shard { get; }

    public FakeTimeProvider Clock { get; }

    public ConnectionFaultHandler Line { get; } = new();

    /// <summary>The number of read requests that reached the API server.</summary>
    public int Reads => _calls.Calls.Count(IsRead);

    /// <summary>The number of write requests that reached the API server.</summary>
    public int Writes => _calls.Calls.Count(call => !IsRead(call));

    public LeaseElection Election { get; }

    public LeadershipState Leadership { get; }

    public bool Holds => Leadership.IsLeader;

    public bool Lost => _acquiring is { IsCompletedSuccessfully: true, Result.LeaseLost.IsCompletedSuccessfully: true };

    private LeaseElection Contend(string lease, string identity, LeadershipState state, bool isShared) =>
        new(_client, new("default", lease, identity, Duration, RenewDeadline, RetryPeriod) { IsShared = isShared }, state, Clock, _log);

    /// <summary>Returns the election log and the most recent requests, for use in assertion messages.</summary>
    public override string ToString() => $"{_log}\n{string.Join('\n', _calls.Calls.TakeLast(20))}";

    public async Task ReleaseAsync() => await (await _acquiring).DisposeAsync();

    /// <summary>Advances the clocks of all contenders in small steps until the condition is true.</summary>
    /// <param name="always">A callback that runs before each step.</param>
    /// <returns>The elapsed simulated time.</returns>
    public static async Task<TimeSpan> RunUntilAsync(Func<bool> condition, Action? always = null, params Contender[] contenders)
    {
        var passed = TimeSpan.Zero;
        await IdleAsync(contenders);
        while (!condition())
        {
            always?.Invoke();
            Assert.True(passed < Limit, $"not within {Limit} by the clocks of the contenders");
            foreach (var contender in contenders)
            {
                await contender._idle.MoveAsync(() => contender.Clock.Advance(Step), TestContext.Current.CancellationToken);
            }

            passed += Step;
            await IdleAsync(contenders);
        }

        return passed;
    }

    /// <summary>Advances the clocks of all contenders by the given time.</summary>
    public static async Task RunForAsync(TimeSpan time, Action? always = null, params Contender[] contenders)
    {
        var end = contenders[0].Clock.GetUtcNow() + time;
        await RunUntilAsync(() => contenders[0].Clock.GetUtcNow() >= end, always, contenders);
    }

    private static async Task IdleAsync(Contender[] contenders)
    {
        foreach (var contender in contenders)
        {
            await contender._idle.WaitAsync(TestContext.Current.CancellationToken);
        }
    }

    private static bool IsRead(string call) => call.StartsWith("GET ", StringComparison.Ordinal);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _acquiring
            .ContinueWith(
                async taken => await (taken.IsCompletedSuccessfully ? taken.Result.DisposeAsync() : ValueTask.CompletedTask),
                TaskScheduler.Default
            )
            .Unwrap();
        _client.Dispose();
        _stop.Dispose();
    }
}
