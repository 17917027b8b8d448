using k8s.Models;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Live;

public sealed class ConfirmedConfigurationTests
{
    [Fact]
    public void Confirmed_files_and_rejection_round_trip_through_the_Secret()
    {
        var files = ConfigurationFiles.Create("route: {}\n", [new("a.tmpl", "{{ define \"a\" }}ü{{ end }}")]);
        var rejected = new RejectedFiles("0123456789abcdef", "no such file");
        var secret = new V1Secret { Data = ConfirmedConfiguration.CreateSecretData(files, rejected) };

        var read = ConfirmedConfiguration.Read(secret);
        Assert.Equal(files, read);
        Assert.Equal(files.OtherFiles, read!.OtherFiles);
        Assert.Equal(rejected, ConfirmedConfiguration.ReadRejection(secret));
        Assert.Null(ConfirmedConfiguration.Read(new V1Secret { Data = ConfirmedConfiguration.CreateSecretData(null, rejected) }));
    }

    [Fact]
    public void Secret_format_of_the_first_release_is_still_readable()
    {
        var secret = new V1Secret
        {
            Data = new Dictionary<string, byte[]>
            {
                ["file.alertmanager.yaml"] = "# files 0a\nroute: {}\n"u8.ToArray(),
                ["file.a.tmpl"] = "text"u8.ToArray(),
                ["rejected.json"] = """{"Digest":"0123456789abcdef","Error":"no such file"}"""u8.ToArray(),
            },
        };

        var files = ConfirmedConfiguration.Read(secret)!;

        Assert.Equal("# files 0a\nroute: {}\n", files.Text);
        Assert.Equal(new("a.tmpl", "text"), Assert.Single(files.OtherFiles));
        Assert.Null(files.Spec);
        Assert.Equal(new("0123456789abcdef", "no such file"), ConfirmedConfiguration.ReadRejection(secret));
    }

    /// <summary>The expected value is the hash that Alertmanager 0.25 and 0.33 report for exactly this text.</summary>
    [Fact]
    public void Configuration_hash_matches_the_hash_that_Alertmanager_reports() =>
        Assert.Equal(
            106272198119274,
            new ConfigurationFiles(
                "# files: abc\nroute: {receiver: \"null\"}\nreceivers:\n- name: \"null\"\n",
                ImmutableSortedDictionary<string, string>.Empty
            ).LoadedHash
        );
}
