using System.Diagnostics;

namespace GitOpsOperator.Domains.Etcd.Tests.Cli;

/// <summary>
/// Verifies that etcd's tools detect a damaged snapshot. The operator has no other integrity check for a snapshot file on a PVC.
/// </summary>
[Tier(Tier.Test)]
public sealed class DamagedSnapshotProcessTests(ITestOutputHelper output) : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("damaged-").FullName;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(Binaries.Old, 5)]
    [InlineData(Binaries.Old, 200, Traits = [Tier.Trait, Tier.Long])]
    [InlineData(Binaries.Newest, 5)]
    [InlineData(Binaries.Newest, 200, Traits = [Tier.Trait, Tier.Long])]
    public async Task Restore_fails_for_a_flipped_bit_or_truncation_at_any_position(string role, int positions)
    {
        var version = Binaries.Etcd(role);
        var snapshot = Path.Combine(_folder, "snapshot.db");
        await using (var etcd = Assert.Single(await EtcdProcess.StartClusterAsync(version, 1, Token)))
        {
            Assert.Equal(0, await RunAsync(Binaries.Etcdctl(version), $"--endpoints={etcd.ClientUrl}", "put", "a", "value"));
            Assert.Equal(0, await RunAsync(Binaries.Etcdctl(version), $"--endpoints={etcd.ClientUrl}", "snapshot", "save", snapshot));
        }

        Assert.Equal(0, await RestoreAsync(version, snapshot));
        var sound = await File.ReadAllBytesAsync(snapshot, Token);
        var random = new Random(1);
        for (var position = 0; position < positions; position++)
        {
            var at = random.Next(sound.Length);
            var damaged = sound.ToArray();
            damaged[at] ^= (byte)(1 << random.Next(8));
            await File.WriteAllBytesAsync(snapshot, position % 5 == 4 ? sound[..at] : damaged, Token);
            Assert.True(await RestoreAsync(version, snapshot) != 0, $"byte {at} of {sound.Length} is not missed");
        }

        output.WriteLine($"etcd {version}: noticed in each of {positions} places of {sound.Length} bytes");
    }

    /// <summary>Restores a snapshot with the same command as the snapshot pod, and returns the exit code.</summary>
    private Task<int> RestoreAsync(string version, string snapshot) =>
        RunAsync(
            Binaries.SnapshotTool(version),
            "snapshot",
            "restore",
            snapshot,
            $"--data-dir={Path.Combine(_folder, Guid.NewGuid().ToString("N"))}"
        );

    private static async Task<int> RunAsync(string program, params string[] arguments)
    {
        using var process = Process.Start(
            new ProcessStartInfo(program, arguments) { RedirectStandardError = true, RedirectStandardOutput = true }
        )!;
        await Task.WhenAll(process.StandardError.ReadToEndAsync(Token), process.StandardOutput.ReadToEndAsync(Token));
        await process.WaitForExitAsync(Token);
        return process.ExitCode;
    }
}
