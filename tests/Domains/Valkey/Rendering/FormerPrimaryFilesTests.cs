using System.Diagnostics;
using GitOpsOperator.Domains.Valkey.Rendering;
using GitOpsOperator.Reconcile.Engine.Contract;

namespace GitOpsOperator.Domains.Valkey.Tests.Rendering;

[Tier(Tier.Test)]
public sealed class FormerPrimaryFilesTests : IDisposable
{
    private const string Synchronize = "echo 'replicaof other 6379' >valkey.conf; rewrite new; keep_primary_files";

    private readonly DirectoryInfo _volume = Directory.CreateTempSubdirectory("valkey-files-");

    [Theory]
    [InlineData(Synchronize, "old appended")]
    [InlineData($"rewrite second; keep_primary_files; {Synchronize}", "second")]
    [InlineData($"{Synchronize}; rewrite later; keep_primary_files", "old appended")]
    [InlineData($"{Synchronize}; touch -d '23 hours ago' former-primary/*; keep_primary_files", "old appended")]
    [InlineData($"{Synchronize}; touch -d '25 hours ago' former-primary/*; keep_primary_files", "")]
    [InlineData($"{Synchronize}; free=100000; keep_primary_files", "")]
    [InlineData("rewrite second; keep_primary_files", "")]
    public async Task Last_files_of_a_primary_outlast_a_synchronization_for_a_day_if_there_is_room(string events, string keptData)
    {
        var script = $$"""
            {{ManifestTemplate.ReadResource(typeof(ValkeyPod), "files.sh").Replace("/data", _volume.FullName, StringComparison.Ordinal)}}
            df() { echo "volume 0 0 ${free:-900000} 1% /"; }
            rewrite() { rm -rf appendonlydir; mkdir appendonlydir; echo "$1" | (cd appendonlydir; tee appendonly.aof.manifest >1.aof); }
            : >valkey.conf; rewrite old; keep_primary_files; echo appended >>appendonlydir/1.aof
            {{events}}
            find . -path './former-primary/*/1.aof' -exec cat {} + | xargs
            """;
        using var shell = Process.Start(
            new ProcessStartInfo("sh", ["-c", script]) { WorkingDirectory = _volume.FullName, RedirectStandardOutput = true }
        )!;

        Assert.Equal(keptData, (await shell.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken)).Trim());
    }

    public void Dispose() => _volume.Delete(recursive: true);
}
