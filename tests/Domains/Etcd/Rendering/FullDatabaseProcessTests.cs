using System.Globalization;
using Etcdserverpb;
using GitOpsOperator.Domains.Etcd.Spec.Pods;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace GitOpsOperator.Domains.Etcd.Tests.Rendering;

/// <summary>Checks the sizing formulas against a real etcd process. Large values are the worst case for both memory and the log.</summary>
[Tier(Tier.Long)]
public sealed class FullDatabaseProcessTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Cluster_from_init_reaches_NOSPACE_within_its_volume_and_memory_limit()
    {
        var spec = SpecManifests.ParseSpec(await File.ReadAllTextAsync(Path.Combine(Checkout.Example, "clusters", "orders.yaml"), Token));
        var quota = EtcdVolumeSizing.GetQuota(spec, isFitted: true);
        await using var etcd = new EtcdProcess(Binaries.Etcd(Binaries.Newer), "m0");
        etcd.Start("new", $"m0={etcd.PeerUrl}", $"--quota-backend-bytes={quota}", "--snapshot-count=10000");
        await etcd.WaitReadyAsync(Token);
        using var channel = GrpcChannel.ForAddress(etcd.ClientUrl);
        var keys = new KV.KVClient(channel);
        var value = ByteString.CopyFrom(new byte[400_000]);
        var memory = 0L;

        var full = await Assert.ThrowsAsync<RpcException>(async () =>
        {
            for (var written = 0L; written < 2 * quota; written += value.Length)
            {
                await keys.PutAsync(new() { Key = ByteString.CopyFromUtf8($"{written}"), Value = value }, cancellationToken: Token);
                memory = Math.Max(memory, ReadAnonymousMemory(etcd.ProcessId));
            }
        });

        var disk = new DirectoryInfo(etcd.Folder).EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Length);
        var measured = $"quota {quota >> 20} MiB, memory {memory >> 20} MiB, files {disk >> 20} MiB";
        TestContext.Current.SendDiagnosticMessage(measured);
        Assert.Equal(StatusCode.ResourceExhausted, full.StatusCode);
        Assert.True(memory < EtcdVolumeSizing.GetMemoryForQuota(quota), measured);
        Assert.True(memory < spec.Resources.Limits["memory"].Units, measured);
        Assert.True(disk < EtcdVolumeSizing.GetVolumeSize(spec) * 0.9, measured);
    }

    /// <summary>Excludes the mapped database file, because the kernel reclaims its pages before it kills a container.</summary>
    private static long ReadAnonymousMemory(int process)
    {
        var line = File.ReadLines($"/proc/{process}/status").First(line => line.StartsWith("RssAnon:", StringComparison.Ordinal));
        return long.Parse(line["RssAnon:".Length..^"kB".Length], CultureInfo.InvariantCulture) << 10;
    }
}
