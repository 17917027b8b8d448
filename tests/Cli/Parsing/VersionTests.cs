using System.Xml.Linq;

namespace GitOpsOperator.Cli.Tests.Parsing;

/// <summary>Directory.Build.props defines the version. All other files that contain the version must match it.</summary>
public sealed partial class VersionTests
{
    private static string Version { get; } = XDocument.Load(Checkout.File("Directory.Build.props")).Descendants("Version").Single().Value;

    [Fact]
    public async Task Version_flag_prints_the_build_version()
    {
        var output = new StringWriter();

        var code = await RootCommandFactory
            .Create(Modules.Create)
            .Parse(["--version"])
            .InvokeAsync(new() { Output = output }, TestContext.Current.CancellationToken);

        Assert.Equal(0, code);
        // The command reports the version of the test assembly, which is built with the same version as the operator.
        Assert.Equal(Version, output.ToString().Trim().Split('+')[0]);
    }

    [Fact]
    public void Changelog_has_no_release_newer_than_the_build_version()
    {
        var released = Release().Matches(File.ReadAllText(Checkout.File("CHANGELOG.md"))).Select(match => match.Groups[1].Value);

        Assert.All(released, release => Assert.True(System.Version.Parse(release) <= System.Version.Parse(Version), release));
    }

    [Fact]
    public void Projects_do_not_override_the_shared_version()
    {
        var own = Directory
            .EnumerateFiles(Checkout.Root, "*.csproj", SearchOption.AllDirectories)
            .Where(file => OwnVersion().IsMatch(File.ReadAllText(file)));

        Assert.Empty(own);
    }

    [Fact]
    public void Kustomization_uses_the_built_image_name_and_version()
    {
        var built = BuiltImage().Match(File.ReadAllText(Checkout.File("scripts", "image.sh"))).Groups[1].Value;
        var deployed = DeployedImage().Match(File.ReadAllText(Checkout.File("deploy", "kustomization.yaml")));

        Assert.Equal((built, Version), (deployed.Groups[1].Value, deployed.Groups[2].Value));
    }

    [Fact]
    public void Chart_version_and_appVersion_match_the_build_version()
    {
        var chart = File.ReadAllLines(Checkout.File("deploy", "chart", "Chart.yaml"));

        Assert.Equal(
            [$"version: {Version}", $"appVersion: {Version}"],
            chart.Where(line => line.Split(':')[0] is "version" or "appVersion")
        );
    }

    [Fact]
    public void Install_page_mentions_only_the_build_version()
    {
        var named = NamedVersion().Matches(File.ReadAllText(Checkout.File("docs", "install.md"))).Select(match => match.Groups[1].Value);

        Assert.Equal([Version], named.Distinct());
    }

    [GeneratedRegex(@"^## \[?(\d+\.\d+\.\d+)", RegexOptions.Multiline)]
    private static partial Regex Release();

    [GeneratedRegex(@"(?:gitops-operator:|VERSION=)(\d+\.\d+\.\d+)")]
    private static partial Regex NamedVersion();

    [GeneratedRegex("<(Assembly|Informational|File|Package)?Version(Prefix)?>")]
    private static partial Regex OwnVersion();

    [GeneratedRegex(@"image=\$\{IMAGE:-([^}:]+):\$version\}")]
    private static partial Regex BuiltImage();

    [GeneratedRegex(@"newName: (\S+)\s+(?:#.*\s+)?newTag: (\S+)")]
    private static partial Regex DeployedImage();
}
