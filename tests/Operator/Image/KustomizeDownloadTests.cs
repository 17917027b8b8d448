using System.Diagnostics;
using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using GitOpsOperator.TestKit;

namespace GitOpsOperator.Operator.Tests.Image;

/// <summary>Runs <c>scripts/image-kustomize.sh</c> on a local archive, so no test uses the network.</summary>
[Tier(Tier.Test)]
public sealed class KustomizeDownloadTests : IDisposable
{
    private const string Content = "a stand-in for the program";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("gitops-kustomize-download-");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Root => Path.Combine(_folder.FullName, "root");

    private string Archive => Path.Combine(_folder.FullName, "kustomize.tar.gz");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Archive_with_the_expected_checksum_is_installed_with_its_license()
    {
        var checksum = WriteArchive();

        var (code, error) = await RunAsync("amd64", checksum);

        Assert.True(code == 0, error);
        var program = Path.Combine(Root, "usr", "bin", "kustomize");
        Assert.Equal(Content, await File.ReadAllTextAsync(program, Token));
        Assert.True(new FileInfo(program).UnixFileMode.HasFlag(UnixFileMode.OtherExecute));
        var license = await File.ReadAllTextAsync(Path.Combine(Root, "usr", "share", "doc", "kustomize", "LICENSE"), Token);
        Assert.Contains("Apache License", license, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("amd64")]
    [InlineData("arm64")]
    public async Task Mirror_that_serves_another_archive_is_rejected_by_the_pinned_checksum(string architecture)
    {
        var checksum = WriteArchive();
        var script = await File.ReadAllTextAsync(Checkout.File("scripts", "image-kustomize.sh"), Token);
        var pinned = Regex.Match(script, $@"{architecture}\) pinned=(\w+)").Groups[1].Value;

        var (code, error) = await RunAsync(architecture, checksum: "");

        Assert.Equal(1, code);
        Assert.Contains($"expected {pinned}, got {checksum}", error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Root));
    }

    [Fact]
    public async Task Failed_download_names_the_build_argument_for_a_mirror()
    {
        var (code, error) = await RunAsync("amd64", checksum: "");

        Assert.Equal(1, code);
        Assert.Contains($"cannot download file://{Archive}", error, StringComparison.Ordinal);
        Assert.Contains("KUSTOMIZE_URL", error, StringComparison.Ordinal);
    }

    /// <returns>The SHA-256 checksum of the archive.</returns>
    private string WriteArchive()
    {
        var source = _folder.CreateSubdirectory("source").FullName;
        File.WriteAllText(Path.Combine(source, "kustomize"), Content);
        using (var compressed = new GZipStream(File.Create(Archive), CompressionLevel.Fastest))
        {
            TarFile.CreateFromDirectory(source, compressed, includeBaseDirectory: false);
        }

        return Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(Archive)));
    }

    /// <param name="checksum">The expected checksum. An empty string selects the pinned checksum, like an unset build argument.</param>
    private async Task<(int Code, string Error)> RunAsync(string architecture, string checksum)
    {
        var start = new ProcessStartInfo(Checkout.File("scripts", "image-kustomize.sh"), [Root, architecture])
        {
            RedirectStandardError = true,
            Environment = { ["KUSTOMIZE_URL"] = $"file://{Archive}", ["KUSTOMIZE_SHA256"] = checksum },
        };
        using var process = Process.Start(start)!;
        var error = await process.StandardError.ReadToEndAsync(Token);
        await process.WaitForExitAsync(Token);
        return (process.ExitCode, error);
    }
}
