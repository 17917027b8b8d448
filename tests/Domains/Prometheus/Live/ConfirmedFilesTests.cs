using System.IO.Compression;

namespace GitOpsOperator.Domains.Prometheus.Tests.Live;

public sealed class ConfirmedFilesTests
{
    [Fact]
    public void Secret_format_of_the_first_release_is_still_readable()
    {
        var stored =
            """
            {"Shards":[{"Digest":"0a","Text":"global: {}","Assets":{"ca.crt":"PEM"}}],
             "Rules":[{"Digest":"0b","Files":{"shop-pay.yaml":"groups: []"}}],
             "Shown":"global: {}",
             "Jobs":[{"Digest":"0c","Text":"scrape_configs: []","Assets":null}]}
            """u8;
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Fastest))
        {
            gzip.Write(stored);
        }

        var secret = new V1Secret
        {
            Data = new Dictionary<string, byte[]>
            {
                ["files.json.gz"] = packed.ToArray(),
                ["rejected.json"] = """{"Digest":"0d","Error":"no such file","Template":"0e"}"""u8.ToArray(),
                ["shown.json"] = """{"prometheus-main-0":{"Of":"0f","Digest":"10"}}"""u8.ToArray(),
            },
        };

        var files = ConfirmedFiles.Read(secret, _ => null)!;

        Assert.Equal(("0a", "global: {}", "PEM"), (files.Shards[0].Digest, files.Shards[0].Text, files.Shards[0].Assets["ca.crt"]));
        Assert.Equal(("0b", "groups: []"), (files.Rules[0].Digest, files.Rules[0].Files["shop-pay.yaml"]));
        Assert.Equal(new("0c", "scrape_configs: []"), Assert.Single(files.Jobs));
        Assert.Null(files.Settings);
        Assert.Equal(new("0d", "no such file") { TemplateHash = "0e" }, ConfirmedFiles.ReadRejection(secret));
        Assert.Equal(new("0f", "10"), ConfirmedFiles.ReadReportedDigests(secret)["prometheus-main-0"]);
    }
}
