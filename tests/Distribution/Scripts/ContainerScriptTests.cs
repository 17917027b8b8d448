using GitOpsOperator.Demo.Environments;

namespace GitOpsOperator.Distribution.Tests.Scripts;

/// <summary>Tests the code around Docker, kind, kubectl and the browser, with substitutes that record their arguments.</summary>
[Tier(Tier.Test)]
public sealed class ContainerScriptTests : IDisposable
{
    private readonly ScriptCheckout _checkout = new();

    public ContainerScriptTests()
    {
        _checkout.Write("Directory.Build.props", "<Version>1.2.3</Version>");
        foreach (var program in (string[])["docker", "kind", "kubectl", "helm", "make", "gitops-operator"])
        {
            _checkout.WriteProgram($"bin/{program}", $"echo {program} \"$@\" >>{_checkout.GetPath("calls")}");
        }
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _checkout.Dispose();

    [Fact]
    public async Task Image_build_names_the_missing_Buildx_plugin()
    {
        _checkout.WriteProgram("bin/docker", "[ $1 != buildx ]");

        Assert.Contains("docker-buildx", await _checkout.RunAsync("scripts/image.sh", expectedExitCode: 1), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Resolution_names_every_missing_image()
    {
        _checkout.Write("deploy/images.txt", "# NAME IMAGE\na example.com/a:typo\n\nb example.com/b:1\nc example.com/c:typo\n");
        _checkout.WriteProgram("bin/docker", "[ ${4#*:} != typo ]");

        var output = await _checkout.RunAsync("scripts/official-images.sh resolve", expectedExitCode: 1);

        Assert.Contains("cannot find example.com/a:typo example.com/c:typo.", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("echo manifest", 0, "^sha256:1$")]
    [InlineData("echo ERROR: $4: not found >&2; false", 0, "^$")]
    [InlineData("echo ERROR: 503 Service Unavailable >&2; false", 1, "cannot check whether example.com/a:1 exists: ERROR: 503")]
    public async Task Version_is_unreleased_only_if_the_registry_says_so(string docker, int exitCode, string expectedOutput)
    {
        _checkout.WriteProgram("bin/docker", docker);
        _checkout.WriteProgram("bin/jq", "grep -q manifest && echo sha256:1");

        Assert.Matches(expectedOutput, await _checkout.RunAsync("scripts/released-digest.sh example.com/a:1", exitCode));
    }

    [Fact]
    public async Task Quick_start_runs_the_commands_of_the_page_on_a_used_repository()
    {
        _checkout.Write("docs/quick-start.md", await File.ReadAllTextAsync(Checkout.File("docs", "quick-start.md"), Token));
        _checkout.Write("deploy/chart/Chart.yaml", "");
        _checkout.WriteProgram("bin/gitops-operator", "[ $1 != plan ]");
        const string QuickStart = "QUICK_START_URL=$PWD/remote QUICK_START_TOKEN=secret scripts/official-images.sh quick-start";
        await _checkout.RunAsync($"git init -q --bare -b main remote && {QuickStart} && git -C remote branch gitops-status/default");

        await _checkout.RunAsync(QuickStart);

        Assert.Equal("* main", await _checkout.RunAsync("git -C remote branch"));
        Assert.Contains("size: 5", await _checkout.RunAsync("git -C remote show main:orders.yaml"), StringComparison.Ordinal);
        Assert.EndsWith("kind delete cluster --name gitops", await _checkout.RunAsync("cat calls"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Failed_cluster_tests_fail_the_job_and_delete_the_cluster()
    {
        _checkout.WriteProgram("scripts/extract-commit.sh", "");
        _checkout.WriteProgram("scripts/binaries.sh", "");
        _checkout.WriteProgram("bin/kind", "[ $1 != create ] || cat >/dev/null; echo kind \"$@\" >>calls");
        _checkout.WriteProgram("bin/make", "[ $1 != test-cluster ]");

        await _checkout.RunAsync("scripts/official-images.sh cluster", expectedExitCode: 1);

        Assert.Matches(
            "kind load .* gitops-operator:1.2.3 .*\nkind export logs .*\nkind delete cluster",
            await _checkout.RunAsync("cat calls")
        );
    }

    [Fact]
    public async Task Installed_browser_replaces_a_failed_download()
    {
        _checkout.Write("os-release", "ID=debian\n");
        _checkout.WriteProgram("scripts/binaries.sh", "mkdir -p .cache/browser");
        _checkout.WriteProgram("bin/apt-get", "[ $2 = --print-uris ] && echo \"'file:/archive/dists/bookworm/main/binary-all'\"");
        _checkout.WriteProgram("bin/chromium", "echo installed");

        await _checkout.RunAsync("OS_RELEASE_FILE=os-release scripts/browser.sh");

        Assert.Equal("installed", await _checkout.RunAsync(".cache/browser/chromium"));
    }

    [Fact]
    public async Task Deletion_ends_when_a_pod_with_the_same_name_has_replaced_the_old_one()
    {
        _checkout.WriteProgram(
            "bin/kubectl",
            $"""
            cd {_checkout.GetPath("")}
            case "$*" in
              "-n shop delete pods --all --wait=false "*) echo pod/carts-0 ;;
              "get pod/carts-0 -n shop "*) [ -e terminating ] && touch replaced || echo 2027-01-01T00:00:00Z | tee terminating ;;
              *) exit 1 ;;
            esac
            """
        );

        await KubectlRun.OutputAsync([_checkout.GetPath("bin/kubectl")], ["-n", "shop", "delete", "pods", "--all"], Token);

        Assert.True(File.Exists(_checkout.GetPath("replaced")));
    }
}
