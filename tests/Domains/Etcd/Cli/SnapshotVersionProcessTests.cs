using Etcdserverpb;
using GitOpsOperator.Domains.Etcd.Cli;
using GitOpsOperator.Reconcile.Commands;
using Google.Protobuf;
using Grpc.Net.Client;

namespace GitOpsOperator.Domains.Etcd.Tests.Cli;

/// <summary>Verifies that the etcd version can be read from the snapshot file itself, regardless of the file's origin.</summary>
[Tier(Tier.Test)]
public sealed class SnapshotVersionProcessTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => File.Delete(_file);

    /// <summary>The test writes many keys, so that the database file contains branch pages.</summary>
    [Theory]
    [Tier(Tier.Long)]
    [InlineData(Binaries.Old)]
    [InlineData(Binaries.Newest)]
    public async Task Snapshot_from_a_newer_minor_version_is_rejected(string role)
    {
        Assert.True(EtcdVersion.TryParse(Binaries.Etcd(role), out var version));
        await using var etcd = Assert.Single(await EtcdProcess.StartClusterAsync($"{version}", 1, Token));
        using var channel = GrpcChannel.ForAddress(etcd.ClientUrl);
        foreach (var key in Enumerable.Range(0, 500))
        {
            await new KV.KVClient(channel).PutAsync(
                new() { Key = ByteString.CopyFromUtf8($"{key}"), Value = ByteString.CopyFrom(new byte[1000]) },
                cancellationToken: Token
            );
        }

        // A newly created cluster initially reports version 3.0.
        await Eventually.SucceedsAsync(
            async () =>
            {
                await SaveAsync(channel);
                Assert.Equal(version.MinorRelease, CheckSnapshotCommand.FindClusterVersionInSnapshot(_file)?.MinorRelease);
            },
            () => etcd.Log,
            Token
        );

        CheckSnapshotCommand.EnsureCompatible(_file, version);
        var older = version with { Minor = version.Minor - 1 };
        var refused = Assert.Throws<CommandException>(() => CheckSnapshotCommand.EnsureCompatible(_file, older));
        Assert.Contains($"from etcd {version.MinorRelease} with spec.version {older}", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Empty_or_invalid_snapshot_file_has_no_version()
    {
        Assert.Null(CheckSnapshotCommand.FindClusterVersionInSnapshot(_file));
        await File.WriteAllBytesAsync(_file, new byte[100_000], Token);
        Assert.Null(CheckSnapshotCommand.FindClusterVersionInSnapshot(_file));
        using var file = File.OpenRead(_file);
        Assert.Throws<InvalidDataException>(() => new BoltFile(file).FindValue("cluster"u8, "clusterVersion"u8));
    }

    private async Task SaveAsync(GrpcChannel channel)
    {
        await using var file = File.Create(_file);
        using var call = new Maintenance.MaintenanceClient(channel).Snapshot(new(), cancellationToken: Token);
        while (await call.ResponseStream.MoveNext(Token))
        {
            call.ResponseStream.Current.Blob.WriteTo(file);
        }
    }
}
