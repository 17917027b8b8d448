namespace GitOpsOperator.Distribution.Tests.Deploy;

/// <summary>
/// Builds the CLI from a Git URL with the commands in docs/install.md. Uncommitted changes are not included in the build.
/// </summary>
[Tier(Tier.Nightly)]
public sealed partial class CommandLineFromGitTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("from-git-");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task CLI_installed_from_Git_works_after_the_clone_is_deleted()
    {
        Assert.SkipUnless(Path.Exists(Checkout.File(".git")), $"{Checkout.Root} is no git repository");
        var commands = Commands()
            .Match(await File.ReadAllTextAsync(Checkout.File("docs", "install.md"), Token))
            .Value.Replace("=amd64", $"={InstalledCommandLine.OwnArchitecture}", StringComparison.Ordinal);

        var (code, text) = await Programs.RunAsync(
            "env",
            ["--chdir", _folder.FullName, $"URL=file://{Checkout.Root}", "sh", "-ec", commands],
            "",
            Token
        );

        Assert.True(code == 0, text);
        var packages = Assert.Single(_folder.EnumerateFileSystemInfos());
        using var commandLine = new InstalledCommandLine(packages.FullName);
        await commandLine.AssertWorksAsync();
    }

    public void Dispose() => _folder.Delete(recursive: true);

    [GeneratedRegex("^git clone .*?(?=^```)", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Commands();
}
