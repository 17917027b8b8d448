using Etcdserverpb;
using GitOpsOperator.Domains.Etcd.Cli;
using GitOpsOperator.Reconcile.Commands;
using Google.Protobuf;
using Grpc.Net.Client;

namespace GitOpsOperator.Domains.Etcd.Tests.Live;

/// <summary>Tests the verification queries that are sent to an etcd process running on a copy of a snapshot.</summary>
[Tier(Tier.Long)]
public sealed class ServedSnapshotProcessTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [Tier(Tier.Test)]
    [InlineData(Binaries.Old)]
    [InlineData(Binaries.Newest)]
    public async Task Keys_are_counted_unless_authentication_is_enabled(string role)
    {
        var version = Binaries.Etcd(role);
        await using var etcd = Assert.Single(await EtcdProcess.StartClusterAsync(version, 1, Token));
        using var channel = GrpcChannel.ForAddress(etcd.ClientUrl);
        var keys = new KV.KVClient(channel);
        foreach (var key in (string[])["a", "a", "b"])
        {
            await keys.PutAsync(new() { Key = ByteString.CopyFromUtf8(key) }, cancellationToken: Token);
        }

        var served = await QueryAsync();

        Assert.True(EtcdVersion.TryParse(version, out var by));
        Assert.Equal(new(by, 4, 2), served.Content);

        var users = new Auth.AuthClient(channel);
        await users.UserAddAsync(new() { Name = "root", Password = "root" }, cancellationToken: Token);
        await users.UserGrantRoleAsync(new() { User = "root", Role = "root" }, cancellationToken: Token);
        await users.AuthEnableAsync(new(), cancellationToken: Token);

        Assert.True(await QueryAsync() is { Content: null, KeysInMetrics: 2 });

        Task<TestRestoreResult> QueryAsync() =>
            VerifySnapshotCommand.QueryRestoredServerAsync(etcd.ClientUrl, TimeSpan.FromSeconds(30), TimeProvider.System, Token);
    }

    [Fact]
    public async Task Verification_fails_if_etcd_never_serves_the_snapshot() =>
        Assert.Contains(
            "did not serve",
            (
                await Assert.ThrowsAsync<CommandException>(() =>
                    VerifySnapshotCommand.QueryRestoredServerAsync(
                        LoopbackPorts.RefusingUrl,
                        TimeSpan.FromSeconds(1),
                        TimeProvider.System,
                        Token
                    )
                )
            ).Message,
            StringComparison.Ordinal
        );
}
