namespace GitOpsOperator.Distribution.Tests.Scripts;

/// <summary>Runs the real apt against an unsigned archive in a temporary folder.</summary>
[Tier(Tier.Long)]
public sealed class DebianDownloadTests : IDisposable
{
    private const string Download = "OS_RELEASE_FILE=$PWD/os-release APT_CONFIG=$PWD/apt.conf scripts/binaries.sh demo";

    private readonly ScriptCheckout _checkout = new();

    public void Dispose() => _checkout.Dispose();

    [Fact]
    [Tier(Tier.Test)]
    public async Task Package_from_a_mirror_is_unpacked_without_apt_and_dpkg()
    {
        await PinPackageAsync();
        _checkout.LinkHostPrograms("xz");
        await _checkout.RunAsync($"{Download} && mv .cache/downloads mirror && rm -r .cache bin/apt-* bin/dpkg*");

        await _checkout.RunAsync($"GITOPS_DOWNLOAD_MIRROR=mirror {Download}");

        Assert.Equal("3.5.30", await _checkout.RunAsync(".cache/binaries/etcd/3.5.30/etcd"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Superseded_package_is_replaced_by_the_current_version_and_stays_cached(bool hasOutdatedPackageList)
    {
        await PinPackageAsync();
        if (hasOutdatedPackageList)
        {
            await _checkout.RunAsync($"{Download} && rm -r .cache/downloads .cache/binaries");
        }

        await PublishAsync("3.6.14", "echo 3.6.14");

        Assert.Matches("Notice: .*3.5.30-1.*3.6.14-1.*make update-tools", await _checkout.RunAsync(Download));
        await _checkout.RunAsync($"mv .cache/downloads mirror && rm -r archive .cache && GITOPS_DOWNLOAD_MIRROR=mirror {Download}");
        await _checkout.RunAsync($"rm -r .cache/binaries && {Download}");
        Assert.Equal("3.6.14", await _checkout.RunAsync(".cache/binaries/etcd/3.6.14/etcd"));
    }

    [Fact]
    public async Task Replacement_that_cannot_run_is_omitted_if_another_version_works()
    {
        await PinPackageAsync();
        await PublishAsync("3.6.14", "echo GLIBC_2.99 not found; exit 1");

        await _checkout.RunAsync(Download, expectedExitCode: 1);

        _checkout.WriteProgram(".cache/binaries/etcd/3.5.16/etcd", "");

        Assert.Matches("Notice: .*GLIBC_2.99", await _checkout.RunAsync(Download));
        Assert.Equal("3.5.16", await _checkout.RunAsync("cd .cache/binaries/etcd && echo *"));
    }

    [Fact]
    public async Task Pinned_version_with_other_contents_is_rejected()
    {
        await PinPackageAsync();
        await PublishAsync("3.5.30", "echo modified");

        Assert.Contains("Checksum mismatch", await _checkout.RunAsync(Download, 65), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Apt_of_another_distribution_is_not_used()
    {
        await PinPackageAsync();
        _checkout.Write("os-release", "ID=ubuntu\nID_LIKE=debian\n");

        Assert.Contains("no Debian archive", await _checkout.RunAsync(Download, 1), StringComparison.Ordinal);
    }

    [Theory]
    [Tier(Tier.Check)]
    [InlineData(Binaries.Old, "3.4.23")]
    [InlineData(Binaries.Newer, "3.5.16")]
    [InlineData(Binaries.Newest, null)]
    public void Replacement_without_an_upgrade_path_leaves_only_its_own_role_empty(string role, string? version) =>
        Assert.Equal(version, Binaries.SelectVersion("etcd", role, ["3.4.23", "3.5.16", "3.6.14"]));

    private async Task PinPackageAsync()
    {
        _checkout.LinkHostPrograms("apt-get", "apt-cache", "dpkg", "dpkg-deb");
        _checkout.Write("os-release", "ID=debian\n");
        _checkout.Write(
            "sources.list",
            $"deb copy:{_checkout.GetPath("a-vendor")} stable main\ndeb copy:{_checkout.GetPath("archive")} sid main\n"
        );
        _checkout.Write(
            "apt.conf",
            $"""
            Dir::Etc::SourceList "{_checkout.GetPath("sources.list")}";
            Dir::Etc::SourceParts "/dev/null";
            Dir::Etc::Parts "/dev/null";
            Acquire::AllowInsecureRepositories "true";
            APT::Get::AllowUnauthenticated "true";
            """
        );
        var checksum = await PublishAsync("3.5.30", "echo 3.5.30");
        _checkout.Write(
            "scripts/tools.lock",
            $"etcd debian demo binaries/etcd/VERSION usr/bin/etcd\n  all {checksum} sid/etcd-server=3.5.30-1\n"
        );
    }

    /// <summary>Replaces the archive's only package, and returns its checksum.</summary>
    private async Task<string> PublishAsync(string version, string commands)
    {
        var control = $"Package: etcd-server\nVersion: {version}-1\nArchitecture: all\nDescription: test\n";
        var package = $"archive/{version}.deb";
        _checkout.Write("package/DEBIAN/control", control);
        _checkout.WriteProgram("package/usr/bin/etcd", commands);
        await _checkout.RunAsync($"rm -rf archive && mkdir archive && chmod -R 755 package && dpkg-deb -Zxz --build package {package}");
        var checksum = _checkout.ComputeChecksum(package);
        var size = new FileInfo(_checkout.GetPath(package)).Length;
        foreach (var architecture in (string[])["amd64", "arm64"])
        {
            var index = $"archive/dists/sid/main/binary-{architecture}/Packages";
            _checkout.Write(index, $"{control}Filename: {version}.deb\nSize: {size}\nSHA256: {checksum}\n");
        }

        return checksum;
    }
}
