using System.IO.Compression;
using System.IO.Pipelines;

namespace GitOpsOperator.Distribution.Tests.Image;

/// <summary>Runs <c>scripts/image-go-licenses.sh</c> with a folder as the module proxy, so no test uses the network.</summary>
[Tier(Tier.Test)]
public sealed class GoLicensesTests : IDisposable
{
    // `go mod download -json` computed these checksums from the archives that the constructor writes.
    private const string ParserChecksum = "h1:b79m64CkLvUBdfs4INUscw/zB8P2CpjeFbnNLCunDQ0=";
    private const string ForkChecksum = "h1:NlO1LORykAlpfNPKZVNXtx33asuIzCch9gRBclq+g2w=";
    private const string BareChecksum = "h1:CBKlvuguXHYkPJQozOCMTGM+yXK4CFz3cQ8FRu3y+7E=";

    private const string Parser = $"dep\texample.com/Team/parser\tv1.2.0\t{ParserChecksum}";
    private const string Fork = $"dep\texample.com/fork\tv0.3.0\t{ForkChecksum}";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("gitops-go-licenses-");

    public GoLicensesTests()
    {
        WriteModule(
            "example.com/!team/parser/@v/v1.2.0.zip",
            "example.com/Team/parser@v1.2.0",
            ["NOTICE", "LICENSE.txt", "license.go", "parser.go", "third_party/json/license.md", "testdata/größe 1.txt"]
        );
        WriteModule("example.com/fork/@v/v0.3.0.zip", "example.com/fork@v0.3.0", ["COPYING", "LICENSES/MIT.txt", "MIT-LICENSE", "fork.go"]);
        WriteModule("example.com/bare/@v/v1.0.0.zip", "example.com/bare@v1.0.0", ["bare.go", "scripts/license-check.sh"]);
    }

    private string Proxy => Path.Combine(_folder.FullName, "proxy");

    private string Licenses => Path.Combine(_folder.FullName, "licenses");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task License_files_are_copied_from_every_folder_of_a_module()
    {
        var (code, text) = await RunAsync([Parser]);

        Assert.True(code == 0, text);
        Assert.Equal(
            [
                "example.com/Team/parser@v1.2.0/LICENSE.txt",
                "example.com/Team/parser@v1.2.0/NOTICE",
                "example.com/Team/parser@v1.2.0/third_party/json/license.md",
            ],
            ListLicenses()
        );
        var notice = new FileInfo(Path.Combine(Licenses, "example.com/Team/parser@v1.2.0/NOTICE"));
        Assert.Equal("NOTICE", await File.ReadAllTextAsync(notice.FullName, TestContext.Current.CancellationToken));
        Assert.True(notice.UnixFileMode.HasFlag(UnixFileMode.OtherRead));
    }

    [Fact]
    public async Task Replacement_is_downloaded_and_local_modules_are_skipped()
    {
        var (code, text) = await RunAsync([
            "dep\texample.com/original\tv0.2.0",
            $"=>\texample.com/fork\tv0.3.0\t{ForkChecksum}",
            "dep\texample.com/program/api\tv0.1.0",
            "=>\t../api\t(devel)\t",
            "dep\texample.com/program/config\t(devel)\t",
        ]);

        Assert.True(code == 0, text);
        Assert.Equal(
            ["example.com/fork@v0.3.0/COPYING", "example.com/fork@v0.3.0/LICENSES/MIT.txt", "example.com/fork@v0.3.0/MIT-LICENSE"],
            ListLicenses()
        );
    }

    [Theory]
    [Tier(Tier.Long)]
    [InlineData($"dep\texample.com/fork\tv0.3.0\t{BareChecksum}", $"expected {BareChecksum}, got {ForkChecksum}")]
    [InlineData($"dep\texample.com/bare\tv1.0.0\t{BareChecksum}", "cannot find a license file in example.com/bare@v1.0.0")]
    [InlineData(
        $"dep\texample.com/fork\tv0.4.0\t{ForkChecksum}",
        "cannot download example.com/fork@v0.4.0. Set the build argument GO_MODULE_PROXY"
    )]
    public async Task Module_without_a_verified_license_fails_the_build(string module, string expected)
    {
        var (code, text) = await RunAsync([Parser, module]);

        Assert.Equal(1, code);
        Assert.Contains(expected, text, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Licenses));
    }

    [Fact]
    public async Task Response_that_is_not_an_archive_fails_the_build()
    {
        var archive = Path.Combine(Proxy, "example.com/fork/@v/v0.3.0.zip");
        await File.WriteAllTextAsync(archive, "<html>Sign in</html>", TestContext.Current.CancellationToken);

        var (code, text) = await RunAsync([Fork]);

        Assert.Equal(1, code);
        Assert.Contains("cannot extract example.com/fork@v0.3.0", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Program_without_a_module_list_fails_the_build_unless_the_proxy_is_off()
    {
        var rejected = await RunAsync([]);
        var omitted = await RunAsync([], proxy: "off");

        Assert.Equal(1, rejected.Code);
        Assert.Contains("GO_MODULE_PROXY=off", rejected.Text, StringComparison.Ordinal);
        Assert.True(omitted.Code == 0, omitted.Text);
        Assert.Contains("are omitted", omitted.Text, StringComparison.Ordinal);
    }

    /// <summary>Writes a module archive in which each file contains its own name.</summary>
    private void WriteModule(string proxyPath, string module, string[] files)
    {
        var path = Path.Combine(Proxy, proxyPath);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        // A stream that cannot seek makes ZipArchive write the size of each entry after its data, as Go does.
        using (var archive = new ZipArchive(PipeWriter.Create(File.Create(path)).AsStream(), ZipArchiveMode.Create))
        {
            foreach (var file in files)
            {
                using var writer = new StreamWriter(archive.CreateEntry($"{module}/{file}").Open());
                writer.Write(file);
            }
        }

        File.WriteAllBytes(path, MarkAsMsDos(File.ReadAllBytes(path)));
    }

    /// <summary>Go records MS-DOS as the origin of each entry, so some extractors convert the names from a DOS code page.</summary>
    private static byte[] MarkAsMsDos(byte[] archive)
    {
        const int OriginOffset = 5;
        var entrySignature = "PK\u0001\u0002"u8;
        for (var index = 0; index < archive.Length; index++)
        {
            if (archive.AsSpan(index).StartsWith(entrySignature))
            {
                archive[index + OriginOffset] = 0;
            }
        }

        return archive;
    }

    private IEnumerable<string> ListLicenses() =>
        Directory
            .EnumerateFiles(Licenses, "*", SearchOption.AllDirectories)
            .Select(path => Path.GetRelativePath(Licenses, path))
            .Order(StringComparer.Ordinal);

    /// <param name="modules">The lines of the module list, which the program contains between binary data.</param>
    /// <param name="proxy">Replaces the URL of the proxy folder.</param>
    private async Task<(int Code, string Text)> RunAsync(string[] modules, string? proxy = null)
    {
        var token = TestContext.Current.CancellationToken;
        Binaries.RequireTool("busybox");
        var program = Path.Combine(_folder.FullName, "program");
        await File.WriteAllLinesAsync(program, ["\0\0path\texample.com/program", .. modules, "build\tGOOS=linux\0\0"], token);
        var script = Checkout.File("scripts", "image-go-licenses.sh");
        return await Programs.RunAsync("env", [$"GO_MODULE_PROXY={proxy ?? $"file://{Proxy}"}", script, program, Licenses], "", token);
    }
}
