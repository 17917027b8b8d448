namespace GitOpsOperator.Sync.Tests.Git;

/// <summary>
/// The <c>timeout</c> option limits the time without any data. It must not abort a long transfer that is making progress.
/// </summary>
[Tier(Tier.Long)]
public sealed class SlowTransferTests : IDisposable
{
    private readonly TestRepository _repository = new();
    private readonly FakeTimeProvider _time = new();
    private readonly GitNetwork _network;

    public SlowTransferTests()
    {
        _network = new(_time);
        var noise = new byte[2_000_000];
        new Random(1).NextBytes(noise);
        _repository.Commit("one", ("a.yaml", Convert.ToBase64String(noise)));
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _network.Dispose();
        _repository.Dispose();
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Slow_transfer_continues_while_data_arrives()
    {
        var (result, took) = await PollAsync(server => new(server) { Pause = TimeSpan.FromMilliseconds(2) }, TimeSpan.FromSeconds(14));

        Expect.Is<PollResult.Advanced>(result);
        Assert.True(took > TimeSpan.FromSeconds(30), $"it took {took}, which is no longer than the timeout");
    }

    [Fact]
    public async Task Stalled_transfer_is_aborted_after_the_timeout()
    {
        var (result, took) = await PollAsync(server => new(server) { Length = 100_000, StaysOpen = true }, TimeSpan.FromSeconds(1));

        var error = Expect.Is<PollResult.Failed>(result).Error;
        Assert.Equal(SyncErrorKind.TimedOut, error.Kind);
        Assert.Contains("no data for 30 s (last progress: \"", error.Message, StringComparison.Ordinal);
        TestContext.Current.SendDiagnosticMessage("{0}", error.Message);
        Assert.True(took >= TimeSpan.FromSeconds(30), $"{took}");
    }

    [Fact]
    public async Task Endless_transfer_is_aborted_after_twenty_timeouts()
    {
        using var network = new GitNetwork(_time, _repository.Program("while sleep 0.01; do echo \"Receiving: $((part += 1))\" >&2; done"));
        using var mirror = GitMirror.Open(_repository.Folder("mirror"), new() { Url = _repository.FileUrl }, network);

        var (result, took) = await TimeAsync(mirror.PollAsync(Token), network, TimeSpan.FromSeconds(14));

        var error = Expect.Is<PollResult.Failed>(result).Error;
        Assert.Equal(SyncErrorKind.TimedOut, error.Kind);
        Assert.Contains("timed out after 600 s (last progress: \"Receiving: ", error.Message, StringComparison.Ordinal);
        Assert.True(took >= TimeSpan.FromSeconds(600), $"{took}");
    }

    private async Task<(PollResult Result, TimeSpan Took)> PollAsync(Func<Uri, UnreliableGitProxy> lineTo, TimeSpan step)
    {
        await using var server = await GitHttpServer.StartAsync(new() { Root = _repository.Root }, Token);
        var line = lineTo(server.Address);
        await using var way = new StubServer(line.CarryAsync);
        using var mirror = GitMirror.Open(_repository.Folder("mirror"), new() { Url = way.Url }, _network);
        return await TimeAsync(mirror.PollAsync(Token), _network, step, continues: line.StaysOpen);
    }

    /// <param name="step">
    /// The amount by which the clock advances whenever data arrives. It must be less than half the 30-second timeout, because data can
    /// arrive while the clock advances.
    /// </param>
    /// <param name="continues">Whether the clock keeps advancing without new data, after the first data has arrived.</param>
    private async Task<(PollResult Result, TimeSpan Took)> TimeAsync(
        Task<PollResult> poll,
        GitNetwork network,
        TimeSpan step,
        bool continues = false
    )
    {
        var startedAt = _time.GetTimestamp();
        var arrived = 0L;
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
        while (!poll.IsCompleted)
        {
            await timer.WaitForNextTickAsync(Token);
            if (network.ProgressCount != arrived || (continues && arrived > 0))
            {
                _time.Advance(step);
                arrived = network.ProgressCount;
            }
        }

        return (await poll, _time.GetElapsedTime(startedAt));
    }
}
