using System.Diagnostics;
using Amazon.Runtime;
using GitOpsOperator.Reconcile.Backups.Settings;
using GitOpsOperator.Reconcile.Backups.Stores;
using GitOpsOperator.Sandbox.Objects;

namespace GitOpsOperator.Domains.Etcd.Tests.Cli;

/// <summary>
/// A backup pod has the same memory limit for every database size, so transfers must stream. The test reads the working set of the whole
/// process, and therefore cannot run in parallel with other tests.
/// </summary>
[CollectionDefinition(nameof(SnapshotTransferMemoryTests), DisableParallelization = true)]
[Collection(nameof(SnapshotTransferMemoryTests))]
[Tier(Tier.Long)]
public sealed class SnapshotTransferMemoryTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("objects-").FullName;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public async Task Transferring_a_gigabyte_uses_at_most_64_MiB_of_extra_memory()
    {
        Directory.CreateDirectory(Path.Combine(_root, "store", "backups"));
        await using var server = await ObjectServer.StartAsync(new(Path.Combine(_root, "store"), "me", "secret"), Token);
        using var store = new SnapshotStore(
            new("backups") { Endpoint = server.Address },
            TimeProvider.System,
            new BasicAWSCredentials("me", "secret")
        );

        // The first transfer loads the AWS SDK and allocates its buffers, which does not depend on the file's size.
        await TransferAsync(store, 40_000_000);
        using var self = Process.GetCurrentProcess();
        var before = self.WorkingSet64;
        var highest = before;

        var transfer = TransferAsync(store, 1L << 30);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (!transfer.IsCompleted && await timer.WaitForNextTickAsync(Token))
        {
            self.Refresh();
            highest = Math.Max(highest, self.WorkingSet64);
        }

        Assert.Equal(1L << 30, await transfer);
        Assert.InRange((highest - before) >> 20, 0, 64);
    }

    /// <summary>Uploads a file, downloads it again and returns the size of the download.</summary>
    private async Task<long> TransferAsync(SnapshotStore store, long size)
    {
        await Task.Yield();
        var (upload, download) = (Path.Combine(_root, $"upload-{size}.db"), Path.Combine(_root, $"download-{size}.db"));
        await using (var file = File.Create(upload))
        {
            file.SetLength(size);
        }

        var name = await store.UploadAndPruneAsync(
            upload,
            "shop/orders/life-1",
            $"{size}.db",
            keepCount: 3,
            SnapshotRetention.None,
            Assert.Fail,
            Token
        );
        await store.DownloadAsync(name, download, Token);
        return new FileInfo(download).Length;
    }
}
