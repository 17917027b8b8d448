namespace GitOpsOperator.Distribution.Tests.Scripts;

[Tier(Tier.Long)]
public sealed class PrerequisiteTests : IDisposable
{
    private const int MakeFailed = 2;
    private const string ForbiddenNamespaces = "echo Operation not permitted; exit 1";

    private readonly ScriptCheckout _checkout = new();

    public PrerequisiteTests()
    {
        _checkout.Write("scripts/tools.lock", "shellcheck host demo,sandbox,test binaries/tools sh\n");
        _checkout.WriteProgram("bin/dotnet", "[ $1 = --list-sdks ] && echo '11.0.100 [/sdk]' || touch built");
        _checkout.WriteProgram("bin/unshare", "");
    }

    public void Dispose() => _checkout.Dispose();

    [Theory]
    [Tier(Tier.Test)]
    [InlineData("ID=ubuntu\nID_LIKE=debian", "apt-get install curl dotnet-sdk-11.0", "apparmor_restrict_unprivileged_userns=0")]
    [InlineData("ID=rocky\nID_LIKE=\"rhel fedora\"", "dnf install curl dotnet-sdk-11.0", "sysctl")]
    public async Task All_problems_are_listed_with_the_commands_of_the_distribution(string release, string install, string setting)
    {
        Assert.SkipWhen(File.Exists("/usr/sbin/curl"), "The test cannot hide programs in /usr/sbin");
        _checkout.Write("os-release", release);
        _checkout.Write("scripts/tools.lock", "kubectl official demo binaries/tools kubectl\n  all 0123 file:///kubectl\n");
        _checkout.WriteProgram("bin/dotnet", "echo '8.0.100 [/sdk]'");
        _checkout.WriteProgram("bin/unshare", ForbiddenNamespaces);

        var output = await _checkout.RunAsync("OS_RELEASE_FILE=os-release make demo", MakeFailed);

        Assert.Contains(install, output, StringComparison.Ordinal);
        Assert.Contains(setting, output, StringComparison.Ordinal);
    }

    [Theory]
    [Tier(Tier.Test)]
    [InlineData("make -j demo")]
    [InlineData(".ci/run")]
    public async Task Forbidden_namespaces_fail_before_any_build_or_download(string command)
    {
        _checkout.WriteProgram("bin/unshare", ForbiddenNamespaces);

        Assert.Contains("Operation not permitted", await _checkout.RunAsync(command, MakeFailed), StringComparison.Ordinal);
        Assert.False(File.Exists(_checkout.GetPath("built")));
        Assert.False(Directory.Exists(_checkout.GetPath(".cache")));
    }

    [Fact]
    public async Task Local_tests_warn_about_forbidden_namespaces()
    {
        _checkout.WriteProgram("bin/unshare", ForbiddenNamespaces);

        Assert.StartsWith("Warning:", await _checkout.RunAsync("scripts/prerequisites.sh test"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Darwin", "make build")]
    [InlineData("MINGW64_NT-10.0", "WSL")]
    public async Task Other_systems_are_offered_the_dev_container_and_an_alternative(string system, string alternative)
    {
        _checkout.WriteProgram("bin/uname", $"echo {system}");

        Assert.Matches($"(?s)dev container.*{alternative}", await _checkout.RunAsync("make demo", MakeFailed));
    }

    [Theory]
    [InlineData("scripts/build.sh")]
    [InlineData("scripts/binaries.sh")]
    public async Task Demo_starts_only_if_both_parallel_phases_succeed(string failingScript)
    {
        _checkout.WriteProgram("out/tools/gitops-demo", "echo started");
        Assert.EndsWith("started", await _checkout.RunAsync("make demo"), StringComparison.Ordinal);

        _checkout.WriteProgram(failingScript, "[ $1 = --check ]");

        Assert.DoesNotContain("started", await _checkout.RunAsync("make demo", MakeFailed), StringComparison.Ordinal);
    }
}
