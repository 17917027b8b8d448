using System.Security.Cryptography;

namespace GitOpsOperator.Distribution.Tests.Deploy;

/// <summary>Checks that the artifacts of <c>make release</c> can be installed and match deploy/.</summary>
[Tier(Tier.Test)]
public sealed class ReleaseTests : IDisposable
{
    private const string Digest = "sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";
    private const string Image = "registry.example.com:5000/tools/gitops-operator@" + Digest;
    private const string EnableTools = "--set=config.prometheus.enabled=true,config.alertmanager.enabled=true";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("release-");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static string Version =>
        File.ReadAllLines(Checkout.File("deploy", "chart", "Chart.yaml"))
            .Single(line => line.StartsWith("version: ", StringComparison.Ordinal))[9..];

    [Fact]
    [Tier(Tier.Nightly)]
    public async Task Release_pins_the_image_by_digest_and_lists_a_checksum_for_every_file()
    {
        // The release builds the program several times, so skip the test early if Helm is missing.
        await Helm.RunAsync(Token, "version");
        var (code, text) = await ReleaseAsync(Version);
        Assert.True(code == 0, text);

        var installed = Manifests.Read(await File.ReadAllTextAsync(GetPath("install.yaml"), Token));
        var deployed = Manifests.Read(await Kubectl.RunAsync(Token, "kustomize", Checkout.Deploy));
        Assert.Equal(deployed.Keys, installed.Keys);
        Assert.Equal(Image, GetImage(installed));
        Assert.Equal(
            Image,
            GetImage(
                Manifests.Read(
                    await Helm.RunAsync(Token, "template", "it", GetPath($"gitops-operator-{Version}.tgz"), "-n", "gitops-operator-system")
                )
            )
        );

        // An upgrade with --reuse-values keeps the default values, so they must not contain a digest.
        var chart = GetPath($"gitops-operator-{Version}.tgz");
        Assert.DoesNotContain(Digest, await Helm.RunAsync(Token, "show", "values", chart), StringComparison.Ordinal);
        var tagged = await Helm.RunAsync(Token, "template", "it", chart, "-n", "gitops-operator-system", "--set=image.tag=9.9.9");
        Assert.EndsWith("/gitops-operator:9.9.9", GetImage(Manifests.Read(tagged)), StringComparison.Ordinal);

        // Third-party images are also pinned, even if they are pulled from another registry.
        var tools = await Helm.RunAsync(
            Token,
            "template",
            "it",
            GetPath($"gitops-operator-{Version}.tgz"),
            "--set=config.prometheus.enabled=true,toolRegistry=registry.example.com"
        );
        Assert.Contains($"image: registry.example.com/prometheus:v2.55.1@{Digest}\n", tools, StringComparison.Ordinal);

        using var commandLine = new InstalledCommandLine(_folder.FullName);
        await commandLine.AssertWorksAsync();
        foreach (var platform in (string[])["linux/amd64", "linux/arm64", "darwin/amd64", "darwin/arm64"])
        {
            await commandLine.AssertBuiltForAsync(platform);
        }

        var parts = JsonNode.Parse(await File.ReadAllTextAsync(GetPath("gitops-operator.cdx.json"), Token))!;
        Assert.Equal(Version, parts["metadata"]!["component"]!["version"]!.ToString());
        Assert.Contains(parts["components"]!.AsArray(), part => part!["name"]!.ToString() == "LibGit2Sharp");

        var sums = (await File.ReadAllLinesAsync(GetPath("SHA256SUMS"), Token)).Select(line => line.Split("  ")).ToList();
        Assert.Equal(
            _folder.EnumerateFiles().Select(file => file.Name).Where(name => name != "SHA256SUMS").Order(StringComparer.Ordinal),
            sums.Select(sum => sum[1]).Order(StringComparer.Ordinal)
        );
        Assert.All(sums, sum => Assert.Equal(sum[0], Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(GetPath(sum[1]))))));
    }

    /// <summary>Helm's <c>--reuse-values</c> renders the new chart with all values of the old chart, including the defaults.</summary>
    [Fact]
    public async Task Upgrade_with_the_values_of_the_previous_release_uses_the_new_digests()
    {
        var newDigest = $"sha256:{new string('f', 64)}";
        var images = await ListToolsAsync();
        var previous = $"{await PinAsync("previous", images.Select(image => $"{image}@{Digest}"))}/chart";
        var next = $"{await PinAsync("next", images.Select(image => $"{image}@{newDigest}"))}/chart";

        var upgraded = await Helm.RunAsync(
            Token,
            ["template", "it", next, "-n", "gitops-operator-system", $"--values={previous}/values.yaml", EnableTools]
        );

        var tools = GetPod(Manifests.Read(upgraded))["initContainers"]!.AsArray();
        Assert.Equal([newDigest, newDigest, newDigest], tools.Select(tool => $"{tool!["image"]}".Split('@')[^1]));
    }

    [Fact]
    public async Task Nonempty_output_folder_is_rejected_and_left_unchanged()
    {
        await Helm.RunAsync(Token, "version");
        await File.WriteAllTextAsync(GetPath("older.tgz"), "", Token);

        var (code, text) = await ReleaseAsync(Version);

        Assert.NotEqual(0, code);
        Assert.Contains("is not empty", text, StringComparison.Ordinal);
        Assert.Equal("older.tgz", Assert.Single(_folder.EnumerateFileSystemInfos()).Name);
    }

    [Fact]
    public async Task Version_that_differs_from_the_build_version_is_rejected()
    {
        var (code, text) = await ReleaseAsync("99.0.0");

        Assert.NotEqual(0, code);
        Assert.Contains("Directory.Build.props has version", text, StringComparison.Ordinal);
        Assert.Empty(_folder.EnumerateFiles());
    }

    [Fact]
    [Tier(Tier.Nightly)]
    public async Task Chart_and_manifests_pin_promtool_and_amtool_to_the_given_digests()
    {
        string[] pins = [.. (await ListToolsAsync()).Select((image, index) => $"{image}@sha256:{new string((char)('a' + index), 64)}")];

        var deploy = await PinAsync("pinned", pins);

        Assert.Equal(pins, ListToolImages(await Kubectl.RunAsync(Token, "kustomize", deploy)));
        Assert.Equal(
            pins,
            ListToolImages(await Helm.RunAsync(Token, "template", "it", $"{deploy}/chart", "-n", "gitops-operator-system", EnableTools))
        );

        static IEnumerable<string> ListToolImages(string objects) =>
            GetPod(Manifests.Read(objects))["initContainers"]!
                .AsArray()
                .Select(container => $"{container!["image"]}")
                .Order(StringComparer.Ordinal);
    }

    /// <param name="pins">The value of PINS. FIRST is a placeholder for the first image that needs a digest.</param>
    [Theory]
    [InlineData("", "PINS has no digest for")]
    [InlineData("FIRST@" + Digest, "PINS has no digest for")]
    [InlineData("FIRST@sha256:0123", "64 hexadecimal digits")]
    [InlineData("registry.example.com/prometheus:v1@" + Digest, "unknown image")]
    [InlineData("none", "PINS=none is for a trial")]
    public async Task Release_fails_without_a_digest_for_every_tool_image(string pins, string expected)
    {
        var (code, text) = await ReleaseAsync(Version, pins.Replace("FIRST", (await ListToolsAsync())[0], StringComparison.Ordinal));

        Assert.NotEqual(0, code);
        Assert.Contains(expected, text, StringComparison.Ordinal);
        Assert.Empty(_folder.EnumerateFileSystemInfos());
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private static string PinTools => Checkout.File("scripts", "pin-tools.sh");

    private static async Task<string[]> ListToolsAsync()
    {
        var (code, text) = await Programs.RunAsync(PinTools, ["--list"], "", Token);
        Assert.True(code == 0, text);
        return [.. text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal)];
    }

    /// <returns>The path of a copy of deploy/ in which the tool images have the given digests.</returns>
    private async Task<string> PinAsync(string name, IEnumerable<string> pins)
    {
        var deploy = await DeployCopy.WithAsync(_folder.CreateSubdirectory(name).FullName, ["prometheus", "alertmanager"], Token);
        var (code, text) = await Programs.RunAsync("env", [$"PINS={string.Join(' ', pins)}", PinTools, deploy], "", Token);
        Assert.True(code == 0, text);
        return deploy;
    }

    /// <param name="pins">The value of PINS, or null to supply a digest for every tool image.</param>
    private async Task<(int Code, string Text)> ReleaseAsync(string version, string? pins = null) =>
        await Programs.RunAsync(
            "env",
            [
                $"IMAGE={Image}",
                $"PINS={pins ?? string.Join(' ', (await ListToolsAsync()).Select(tool => $"{tool}@{Digest}"))}",
                Checkout.File("scripts", "release.sh"),
                version,
                _folder.FullName,
            ],
            "",
            Token
        );

    private string GetPath(string name) => Path.Combine(_folder.FullName, name);

    private static string GetImage(SortedDictionary<string, JsonObject> objects) => GetPod(objects)["containers"]![0]!["image"]!.ToString();

    private static JsonNode GetPod(SortedDictionary<string, JsonObject> objects) =>
        objects["Deployment gitops-operator-system/gitops-operator"]["spec"]!["template"]!["spec"]!;
}
