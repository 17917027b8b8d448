using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.FileProviders;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Distribution.Tests.Scripts;

/// <summary>Downloads archives in the layout of etcd's official releases from a loopback server.</summary>
[Tier(Tier.Long)]
public sealed class DownloadTests : IAsyncLifetime
{
    private const int ChecksumMismatch = 65;
    private const string Download = "scripts/binaries.sh demo";
    private const string Archive = "server/etcd-v3.6.14-linux.tar.gz";
    private const string Etcd = ".cache/binaries/etcd/3.6.14/etcd";

    private readonly ScriptCheckout _checkout = new();
    private WebApplication _server = null!;

    public async ValueTask InitializeAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        _server = builder.Build();
        var files = new PhysicalFileProvider(Directory.CreateDirectory(_checkout.GetPath("server")).FullName);
        _server.UseStaticFiles(new StaticFileOptions { FileProvider = files });
        await _server.StartAsync(TestContext.Current.CancellationToken);
        _checkout.LinkHostPrograms("curl");
        await PinReleaseAsync("3.6.14");
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _checkout.Dispose();
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Official_release_is_used_without_apt()
    {
        await _checkout.RunAsync(Download);

        Assert.Equal("etcd Version: 3.6.14", await _checkout.RunAsync(Etcd));
        Assert.Equal("etcdctl", await _checkout.RunAsync(Etcd + "ctl"));
    }

    /// <summary>The installation deletes each version whose server does not run.</summary>
    [Fact]
    [Tier(Tier.Test)]
    public void Every_pinned_official_release_of_a_server_includes_the_server()
    {
        var entries = File.ReadLines(Checkout.File("scripts", "tools.lock"))
            .Select(line => line.Split(' '))
            .Where(fields => fields is [var product, "official", _, var folder, _] && folder == $"binaries/{product}/VERSION")
            .ToList();

        Assert.NotEmpty(entries);
        Assert.All(entries, fields => Assert.Contains(fields[0], fields[4].Split(',').Select(file => file.Split('/', ':')[^1])));
    }

    [Theory]
    [InlineData(".cache/downloads")]
    [InlineData(".cache/binaries")]
    public async Task Old_cache_needs_no_network(string deletedFolder)
    {
        await _checkout.RunAsync($"{Download} && rm -r bin/curl {deletedFolder} && find .cache -exec touch -d 2001-01-01 {{}} +");

        await _checkout.RunAsync(Download);

        Assert.True(File.Exists(_checkout.GetPath(Etcd)));
    }

    [Theory]
    [InlineData("server/mirror")]
    [InlineData("file://$PWD/server/mirror")]
    [InlineData("$server/mirror/")]
    public async Task Copy_of_the_downloads_folder_serves_as_a_mirror(string mirror)
    {
        await _checkout.RunAsync($"{Download} && mv .cache/downloads server/mirror && rm -r .cache {Archive}");

        await _checkout.RunAsync($"server={_server.Urls.Single()}; GITOPS_DOWNLOAD_MIRROR={mirror} {Download}");

        Assert.True(File.Exists(_checkout.GetPath(Etcd)));
    }

    [Theory]
    [Tier(Tier.Test)]
    [InlineData($"head -c 50 {Archive} >truncated && mv truncated {Archive}")]
    [InlineData($"tar -czf {Archive} etcd-v3.6.14-linux Makefile")]
    public async Task Truncated_or_modified_archive_is_fatal_even_for_an_optional_product(string damage)
    {
        await PinReleaseAsync("3.6.14", "demo,optional");
        await _checkout.RunAsync(damage);

        var output = await _checkout.RunAsync(Download, ChecksumMismatch);

        Assert.Contains(_checkout.ComputeChecksum(Archive), output, StringComparison.Ordinal);
        Assert.Empty(Directory.EnumerateFiles(_checkout.GetPath(".cache"), "*", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task Damaged_archive_in_the_cache_is_not_unpacked()
    {
        await _checkout.RunAsync($"{Download} && rm -r .cache/binaries && echo damage >>.cache/downloads/*");

        await _checkout.RunAsync(Download, ChecksumMismatch);

        Assert.False(File.Exists(_checkout.GetPath(Etcd)));
    }

    [Theory]
    [InlineData("demo", "", 1)]
    [InlineData("demo", "GITOPS_DOWNLOAD_MIRROR=server", 1)]
    [InlineData("demo,optional", "", 0)]
    [InlineData("demo,optional", "TEST_REQUIRE_TOOLS=1", 1)]
    public async Task Missing_file_is_named_and_fails_unless_it_is_optional(string groups, string setting, int exitCode)
    {
        await PinReleaseAsync("3.6.14", groups);

        var output = await _checkout.RunAsync($"rm {Archive}; {setting} {Download}", exitCode);

        Assert.Contains(Path.GetFileName(Archive), output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Entry_without_a_checksum_is_disabled_until_the_update_records_it()
    {
        await _checkout.RunAsync($"sed -i s/{_checkout.ComputeChecksum(Archive)}/-/ scripts/tools.lock");
        Assert.Contains("make update-tools", await _checkout.RunAsync(Download, 1), StringComparison.Ordinal);

        await _checkout.RunAsync($"make update-tools && {Download}");

        Assert.True(File.Exists(_checkout.GetPath(Etcd)));
    }

    [Fact]
    public async Task New_pin_replaces_the_downloaded_version_and_keeps_the_versions_of_the_user()
    {
        _checkout.WriteProgram("custom/etcd/3.5.1/etcd", "");
        await _checkout.RunAsync($"GITOPS_SANDBOX_BINARIES=custom {Download}");
        await PinReleaseAsync("3.6.15");

        await _checkout.RunAsync($"GITOPS_SANDBOX_BINARIES=custom {Download}");

        Assert.Equal("3.5.1 3.6.15", await _checkout.RunAsync("cd custom/etcd && echo *"));
    }

    [Fact]
    public async Task Etcd_releases_of_the_user_replace_the_download()
    {
        await _checkout.RunAsync($"rm bin/curl; GITOPS_ETCD_RELEASES=. {Download}");

        Assert.Equal("etcd Version: 3.6.14", await _checkout.RunAsync(".cache/binaries/releases/etcd/3.6.14/etcd"));
    }

    private async Task PinReleaseAsync(string version, string groups = "demo")
    {
        var name = $"etcd-v{version}-linux";
        _checkout.WriteProgram($"{name}/etcd", $"echo etcd Version: {version}");
        _checkout.WriteProgram($"{name}/etcdctl", "echo etcdctl");
        await _checkout.RunAsync($"tar -czf server/{name}.tar.gz {name}");
        _checkout.Write(
            "scripts/tools.lock",
            $"""
            etcd debian {groups} binaries/etcd/VERSION usr/bin/etcd
              all {new string('0', 64)} sid/etcd-server=3.5.30-1
            etcd official {groups} binaries/etcd/VERSION */etcd,*/etcdctl
              all {_checkout.ComputeChecksum($"server/{name}.tar.gz")} {_server.Urls.Single()}/{name}.tar.gz

            """
        );
    }
}
