using System.Runtime;

namespace GitOpsOperator.Sync.Tests.Git;

/// <summary>Runs in isolation, because a garbage collection caused by another test would close any leaked pipes.</summary>
[Collection(nameof(PipeTests))]
[CollectionDefinition(nameof(PipeTests), DisableParallelization = true)]
public sealed class PipeTests : IDisposable
{
    private readonly TestRepository _repository = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _repository.Dispose();

    [Fact]
    public async Task Child_process_pipes_are_closed_without_garbage_collection()
    {
        const int Calls = 20;
        using var mirror = GitMirror.Open(
            _repository.Folder("mirror"),
            new() { Url = _repository.FileUrl },
            new GitNetwork(TimeProvider.System, _repository.Program("read -r line; echo no >&2; exit 1"))
        );
        Expect.Is<PollResult.Failed>(await mirror.PollAsync(Token));

        // Reserve enough memory for all calls, so that no garbage collection runs.
        Assert.SkipUnless(GC.TryStartNoGCRegion(64 * 1024 * 1024), "the runtime cannot do without collections here");
        var pipes = Pipes();
        for (var call = 0; call < Calls; call++)
        {
            Expect.Is<PollResult.Failed>(await mirror.PollAsync(Token));
        }

        var more = Pipes() - pipes;
        Assert.SkipUnless(GCSettings.LatencyMode == GCLatencyMode.NoGCRegion, "a collection came between, so this run proves nothing");
        GC.EndNoGCRegion();
        Assert.InRange(more, int.MinValue, Calls / 2);

        static int Pipes() =>
            new DirectoryInfo("/proc/self/fd")
                .EnumerateFileSystemInfos()
                .Count(file => file.LinkTarget?.StartsWith("pipe:", StringComparison.Ordinal) ?? false);
    }
}
