using System.Diagnostics;
using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography;

namespace GitOpsOperator.Distribution.Tests.Image;

/// <summary>Runs <c>scripts/image-download.sh</c> on a local archive, so no test uses the network.</summary>
[Tier(Tier.Test)]
public sealed class ProgramDownloadTests : IDisposable
{
    private const string Content = "a stand-in for the program";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("gitops-program-download-");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Root => Path.Combine(_folder.FullName, "root");

    private string Archive => Path.Combine(_folder.FullName, "program.tar.gz");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("kustomize", "kustomize")]
    [InlineData("helm", "linux-amd64/helm")]
    [InlineData("helm", "helm")]
    public async Task Archive_with_the_expected_checksum_is_installed_with_its_license(string name, string pathInArchive)
    {
        var checksum = WriteArchive(pathInArchive);

        var (code, error) = await RunAsync(name, "amd64", checksum);

        Assert.True(code == 0, error);
        var program = Path.Combine(Root, "usr", "bin", name);
        Assert.Equal(Content, await File.ReadAllTextAsync(program, Token));
        Assert.True(new FileInfo(program).UnixFileMode.HasFlag(UnixFileMode.OtherExecute));
        var license = await File.ReadAllTextAsync(Path.Combine(Root, "usr", "share", "doc", name, "LICENSE"), Token);
        Assert.Contains("Apache License", license, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("kustomize", "amd64")]
    [InlineData("kustomize", "arm64")]
    [InlineData("helm", "amd64")]
    [InlineData("helm", "arm64")]
    public async Task Mirror_that_serves_another_archive_is_rejected_by_the_checksum_in_tools_lock(string name, string architecture)
    {
        var checksum = WriteArchive(name);
        var pinned = (await File.ReadAllLinesAsync(Checkout.File("scripts", "tools.lock"), Token))
            .SkipWhile(line => !line.StartsWith($"{name} official ", StringComparison.Ordinal))
            .Select(line => line.Trim().Split(' '))
            .First(fields => fields[0] == architecture)[1];

        var (code, error) = await RunAsync(name, architecture, checksum: "");

        Assert.Equal(1, code);
        Assert.Contains($"expected {pinned}, got {checksum}", error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Root));
    }

    [Fact]
    public async Task Archive_without_the_program_is_rejected()
    {
        var (code, error) = await RunAsync("helm", "amd64", WriteArchive("linux-amd64/not-helm"));

        Assert.Equal(1, code);
        Assert.Contains("cannot extract helm", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("kustomize", "KUSTOMIZE_URL")]
    [InlineData("helm", "HELM_URL")]
    public async Task Failed_download_names_the_build_argument_for_a_mirror(string name, string buildArgument)
    {
        var (code, error) = await RunAsync(name, "amd64", checksum: "");

        Assert.Equal(1, code);
        Assert.Contains($"cannot download file://{Archive}", error, StringComparison.Ordinal);
        Assert.Contains(buildArgument, error, StringComparison.Ordinal);
    }

    /// <returns>The SHA-256 checksum of the archive.</returns>
    private string WriteArchive(string path)
    {
        var source = _folder.CreateSubdirectory("source").FullName;
        var file = new FileInfo(Path.Combine(source, path));
        file.Directory!.Create();
        File.WriteAllText(file.FullName, Content);
        using (var compressed = new GZipStream(File.Create(Archive), CompressionLevel.Fastest))
        {
            TarFile.CreateFromDirectory(source, compressed, includeBaseDirectory: false);
        }

        return Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(Archive)));
    }

    /// <param name="checksum">The expected checksum. An empty string selects the pinned checksum, like an unset build argument.</param>
    private async Task<(int Code, string Error)> RunAsync(string name, string architecture, string checksum)
    {
        var prefix = name.ToUpperInvariant();
        var start = new ProcessStartInfo(Checkout.File("scripts", "image-download.sh"), [name, Root, architecture])
        {
            RedirectStandardError = true,
            Environment = { [$"{prefix}_URL"] = $"file://{Archive}", [$"{prefix}_SHA256"] = checksum },
        };
        using var process = Process.Start(start)!;
        var error = await process.StandardError.ReadToEndAsync(Token);
        await process.WaitForExitAsync(Token);
        return (process.ExitCode, error);
    }
}
