using System.Formats.Tar;
using System.IO.Compression;

namespace GitOpsOperator.Sync.Tests.Charts;

public sealed class ChartArchiveTests
{
    [Theory]
    [InlineData("app/../outside")]
    [InlineData("../app/outside")]
    [InlineData("app/templates/../../../outside")]
    [InlineData("/app/outside")]
    [InlineData("app//outside")]
    [InlineData("app/..\\outside")]
    [InlineData("app/C:/outside")]
    [InlineData("outside")]
    public void Path_that_leaves_the_chart_is_refused(string path) =>
        AssertRefused(PackWith(TestChart.CreateFile(path, "x")), "not a path inside the chart");

    [Theory]
    [InlineData(TarEntryType.SymbolicLink)]
    [InlineData(TarEntryType.HardLink)]
    public void Link_is_refused(TarEntryType type) =>
        AssertRefused(PackWith(new PaxTarEntry(type, "app/values.yaml") { LinkName = "../outside" }), "link or a device");

    [Fact]
    public void Device_is_refused() => AssertRefused(PackWith(new PaxTarEntry(TarEntryType.CharacterDevice, "app/a")), "link or a device");

    [Fact]
    public void Gzip_bomb_is_refused()
    {
        var zeros = new PaxTarEntry(TarEntryType.RegularFile, "app/zeros") { DataStream = new MemoryStream(new byte[64 << 20]) };

        AssertRefused(PackWith(zeros), "larger than 64 MiB");
    }

    [Fact]
    public void Metadata_header_with_a_false_size_allocates_no_memory()
    {
        var header = new byte[512];
        "7000000000"u8.CopyTo(header.AsSpan(124));
        header[156] = (byte)TarEntryType.LongPath;
        var checksum = header.Sum(value => value) + (8 * ' ');
        Encoding.ASCII.GetBytes(Convert.ToString(checksum, toBase: 8)).CopyTo(header, 148);
        using var archive = new MemoryStream();
        using (var gzip = new GZipStream(archive, CompressionLevel.Fastest))
        {
            gzip.Write(header);
        }

        var before = GC.GetAllocatedBytesForCurrentThread();
        AssertRefused(archive.ToArray(), "not a valid .tgz");

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 16 << 20);
    }

    [Fact]
    public void Too_many_files_are_refused() =>
        AssertRefused(PackWith([.. Enumerable.Range(0, 10_000).Select(index => TestChart.CreateFile($"app/{index}", ""))]), "10000 files");

    [Fact]
    public void Damaged_archive_is_refused()
    {
        AssertRefused("<html>not an archive</html>"u8.ToArray(), "not a valid .tgz");
        AssertRefused(TestChart.Pack([TestChart.CreateFile("app/Chart.yaml", "version: [")]), "invalid YAML");
        AssertRefused(TestChart.Pack([TestChart.CreateFile("app/values.yaml", "")]), "Chart.yaml is missing");
    }

    [Fact]
    public void Folders_and_long_names_are_accepted()
    {
        var name = new string('a', 200);
        var archive = PackWith(new PaxTarEntry(TarEntryType.Directory, "app/"), TestChart.CreateFile($"./app/{name}", ""));

        Assert.Equal(["Chart.yaml", name], ChartArchive.Unpack(archive, "app", new()).Files.Keys);
    }

    private static byte[] PackWith(params TarEntry[] entries) =>
        TestChart.Pack([TestChart.CreateFile("app/Chart.yaml", "name: app\nversion: 1.0.0\n"), .. entries]);

    private static void AssertRefused(byte[] archive, string expected)
    {
        var exception = Assert.Throws<ChartException>(() => ChartArchive.Unpack(archive, "app", new()));
        Assert.Contains(expected, exception.Message, StringComparison.Ordinal);
    }
}
