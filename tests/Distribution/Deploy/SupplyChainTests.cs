namespace GitOpsOperator.Distribution.Tests.Deploy;

/// <summary>Checks that deployed images and build dependencies are pinned by version or digest.</summary>
public sealed partial class SupplyChainTests
{
    public static TheoryData<string> Workflows =>
        [.. Directory.EnumerateFiles(Checkout.File(".github", "workflows")).Select(path => Path.GetFileName(path))];

    [Fact]
    public void Every_deployed_image_has_a_version_tag()
    {
        var images = Directory
            .EnumerateFiles(Checkout.Deploy, "*.yaml", SearchOption.AllDirectories)
            .SelectMany(path => Image().Matches(File.ReadAllText(path)).Select(match => match.Groups[1].Value))
            // The operator's own image is tagged in kustomization.yaml and in the chart.
            .Where(image => image != "gitops-operator" && !image.StartsWith("{{", StringComparison.Ordinal))
            .Append(Tag().Match(File.ReadAllText(Checkout.File("deploy", "kustomization.yaml"))).Groups[1].Value)
            .ToList();

        Assert.True(images.Count > 3, $"only {images.Count} images were found");
        Assert.All(images, image => Assert.Matches(@"(:v|^)\d+\.\d+\.\d+$", image));
    }

    [Theory]
    [InlineData("Dockerfile")]
    [InlineData("sandbox", "Dockerfile")]
    public void Base_images_and_the_apt_snapshot_can_be_pinned_with_build_arguments(params string[] path)
    {
        var text = File.ReadAllText(Checkout.File(path));
        var stages = From().Matches(text).ToList();
        string[] own = [.. stages.Select(match => match.Groups[2].Value)];

        Assert.NotEmpty(stages);
        foreach (var image in stages.Select(match => match.Groups[1].Value).Except(own))
        {
            Assert.StartsWith("$", image, StringComparison.Ordinal);
            Assert.Matches($@"(?m)^ARG {image[1..]}=\S+:\d+\.\d+-resolute\S*$", text);
        }

        // If UBUNTU_SNAPSHOT is set, apt must install all packages from that snapshot.
        Assert.All(Apt().Matches(text), match =>
            Assert.Contains("${UBUNTU_SNAPSHOT:+--snapshot \"$UBUNTU_SNAPSHOT\"}", match.Value, StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData("kustomize", "KUSTOMIZE")]
    [InlineData("helm", "HELM")]
    public void Download_is_pinned_by_version_and_per_architecture_checksum(string program, string prefix)
    {
        var dockerfile = File.ReadAllText(Checkout.File("Dockerfile"));
        var script = File.ReadAllText(Checkout.File("scripts", "image-download.sh"));

        Assert.Contains($"RUN scripts/image-download.sh {program} /programs", dockerfile, StringComparison.Ordinal);
        Assert.Contains($"RUN scripts/image-go-licenses.sh /programs/usr/bin/{program} ", dockerfile, StringComparison.Ordinal);
        // A default value for these arguments would replace the script's pins.
        Assert.Matches($@"(?m)^ARG {prefix}_URL\nARG {prefix}_SHA256$", dockerfile);
        Assert.Matches(program + @"\)\s+version=\d+\.\d+\.\d+\s+pinned\[amd64\]=[0-9a-f]{64}\s+pinned\[arm64\]=[0-9a-f]{64}\n", script);
    }

    [Theory]
    [MemberData(nameof(Workflows))]
    public void Every_workflow_action_is_pinned_to_a_commit(string workflow)
    {
        var uses = Uses().Matches(File.ReadAllText(Checkout.File(".github", "workflows", workflow)));

        Assert.NotEmpty(uses);
        Assert.All(uses, match => Assert.Matches(@"^(\./\S+|[a-z-]+/[a-z-]+@[0-9a-f]{40} # v\d+\.\d+\.\d+)$", match.Groups[1].Value));
    }

    /// <summary>
    /// A <c>pull_request</c> job runs the workflow from the pull request's branch, and repository secrets are available to every branch.
    /// </summary>
    [Fact]
    public void Example_workflow_uses_pull_request_target_an_environment_and_no_actions()
    {
        var text = File.ReadAllText(Checkout.File("examples", "ci", "github-actions.yaml"));

        Assert.Matches(@"(?m)^on:\n  pull_request_target:\n    branches: \[main\]\n\S", text);
        Assert.Matches(@"(?m)^    environment: plan$", text);
        Assert.DoesNotMatch(Uses(), text);
    }

    [Fact]
    public void Image_is_signed_before_it_gets_its_version_tag()
    {
        var workflow = File.ReadAllText(Checkout.File(".github", "workflows", "release.yaml"));

        var signed = workflow.IndexOf("cosign sign --yes", StringComparison.Ordinal);
        Assert.InRange(signed, 0, workflow.IndexOf("--tag \"$IMAGE:$VERSION\"", StringComparison.Ordinal));
    }

    [Fact]
    public void Image_is_started_before_it_is_signed()
    {
        var workflow = File.ReadAllText(Checkout.File(".github", "workflows", "release.yaml"));

        var started = workflow.IndexOf("scripts/image-check.sh", StringComparison.Ordinal);
        Assert.InRange(started, 0, workflow.IndexOf("cosign sign --yes", StringComparison.Ordinal));
    }

    /// <summary>Scanners find the copied programs and libraries only through their package records.</summary>
    [Fact]
    [Tier(Tier.Long)]
    public async Task Copied_programs_and_libraries_have_package_records_and_licenses()
    {
        var root = Directory.CreateTempSubdirectory("image-programs-");
        try
        {
            var script = Checkout.File("scripts", "image-programs.sh");
            var (code, text) = await Programs.RunAsync(script, [root.FullName], "", TestContext.Current.CancellationToken);

            Assert.True(code == 0, text);
            var records = Directory
                .GetFiles(Path.Combine(root.FullName, "var/lib/dpkg/status.d"))
                .ToDictionary(path => Path.GetFileName(path));
            Assert.Empty(((string[])["git", "openssh-client", "tzdata", "zlib1g"]).Except(records.Keys));
            Assert.Contains(records.Keys, name => name.StartsWith("libcurl", StringComparison.Ordinal));
            Assert.All(records, record => Assert.Matches(@"(?m)^Version: \S+$", File.ReadAllText(record.Value)));
            Assert.All(records.Keys, name =>
                Assert.True(File.Exists(Path.Combine(root.FullName, "usr/share/doc", name, "copyright")), name)
            );
            Assert.True(File.Exists(Path.Combine(root.FullName, "usr/share/common-licenses/GPL-2")));
        }
        finally
        {
            root.Delete(recursive: true);
        }
    }

    [GeneratedRegex(@"^ +image: (?!\{type:)(\S.*)$", RegexOptions.Multiline)]
    private static partial Regex Image();

    [GeneratedRegex(@"newTag: (\S+)")]
    private static partial Regex Tag();

    [GeneratedRegex(@"^FROM (?:--platform=\S+ )?(\S+)(?: AS (\S+))?$", RegexOptions.Multiline)]
    private static partial Regex From();

    [GeneratedRegex(@"apt-get install.*")]
    private static partial Regex Apt();

    [GeneratedRegex(@"uses: (.+)$", RegexOptions.Multiline)]
    private static partial Regex Uses();
}
