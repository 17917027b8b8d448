using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Configuration.Reading;

namespace GitOpsOperator.Forge.Tests;

/// <summary>
/// Adding a Git provider must require only a new folder and one registration line. No other code may depend on a specific provider.
/// </summary>
public sealed partial class ForgeSeamTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("seam-");

    private static readonly string[] Adapters = ["GitHub", "GitLab", "Gitea"];

    private string TokenFile => Path.Combine(_folder.FullName, "token");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void Only_ForgeFactory_references_Git_providers_outside_their_adapters()
    {
        var sources = Path.Combine(Checkout.Root, "src");
        var naming = Directory
            .EnumerateFiles(sources, "*.cs", SearchOption.AllDirectories)
            .Where(file =>
                !file.Contains("/obj/", StringComparison.Ordinal)
                && !Adapters.Any(adapter => file.Contains($"/Sync/Forges/{adapter}/", StringComparison.Ordinal))
            )
            .SelectMany(file =>
                Code(File.ReadAllText(file))
                    .Split('\n')
                    .Where(line => ForgeName().IsMatch(line))
                    .Select(line => $"{Path.GetFileName(file)}: {line.Trim()}")
            )
            .Order(StringComparer.Ordinal);

        Assert.Collection(
            naming,
            line => Assert.Matches("^ForgeFactory.cs: .*new GitHubKind\\(\\), new GitLabKind\\(\\), new GiteaKind\\(\\)", line),
            line => Assert.Equal("ForgeFactory.cs: using GitOpsOperator.Sync.Forges.GitHub;", line),
            line => Assert.Equal("ForgeFactory.cs: using GitOpsOperator.Sync.Forges.GitLab;", line),
            line => Assert.Equal("ForgeFactory.cs: using GitOpsOperator.Sync.Forges.Gitea;", line)
        );
    }

    [Fact]
    public void Added_Git_provider_defines_its_own_configuration_validation()
    {
        File.WriteAllText(TokenFile, "t");
        IForgeKind[] kinds = [.. ForgeFactory.Kinds, new NestingKind()];
        var repository = new RepositoryConfiguration
        {
            Name = "clusters",
            Url = "https://forge.example/group/sub/clusters.git",
            TokenFile = TokenFile,
        };
        var pulls = new PullRequestConfiguration { Forge = "nesting" };

        Assert.Empty(Errors());
        var options = PullRequestValidation.CreateForgeOptions(repository, pulls, kinds[^1])!;
        Assert.Equal(
            ("nesting", new Uri("https://forge.example/api/v4/"), "group/sub/clusters", TokenFile),
            (options.Kind, options.Api, options.Repository, options.TokenFile)
        );

        pulls.Repository = "clusters";
        Assert.Equal("at.repository: invalid repository name 'clusters'. Use GROUP/…/NAME", Assert.Single(Errors()));
        pulls.Repository = "";
        repository.Url = "/srv/git/clusters.git";
        Assert.Contains(
            "'api' (for example, https://forge.example/api/v4/) and 'repository' (GROUP/…/NAME)",
            Assert.Single(Errors()),
            StringComparison.Ordinal
        );
        (pulls.Repository, pulls.Api, pulls.App) = ("group/clusters", "https://forge.example/api/v4/", new() { Id = "1" });
        Assert.StartsWith("at.app.id: app authentication is not supported for nesting", Assert.Single(Errors()), StringComparison.Ordinal);

        IEnumerable<string> Errors() => PullRequestValidation.Validate(repository, pulls, "at", kinds);
    }

    [Fact]
    public void Unknown_Git_provider_is_rejected_with_the_list_of_supported_providers()
    {
        var options = new ForgeOptions
        {
            Kind = "nowhere",
            Api = new("https://forge.example/"),
            Repository = "a/b",
        };
        Assert.Contains(
            "github, gitlab, gitea",
            Assert.Throws<ArgumentException>(() => ForgeFactory.Open(options, TimeProvider.System)).Message,
            StringComparison.Ordinal
        );
    }

    /// <summary>Removes comments and string literals, which are allowed to mention Git providers.</summary>
    private static string Code(string source) => TextOrComment().Replace(source, "");

    [GeneratedRegex("""//[^\n]*|"(\\.|[^"\\\n])*"|\$?"{3}.*?"{3}""", RegexOptions.Singleline)]
    private static partial Regex TextOrComment();

    [GeneratedRegex("GitHub|GitLab|Gitea|Forgejo", RegexOptions.IgnoreCase)]
    private static partial Regex ForgeName();

    /// <summary>A fake Git provider that has nested groups and does not support apps.</summary>
    private sealed class NestingKind : IForgeKind
    {
        public string Name => "nesting";

        public string ApiExample => "https://forge.example/api/v4/";

        public string RepositoryForm => "GROUP/…/NAME";

        public IReadOnlyList<string> PublicHosts => [];

        public ForgePages Pages => new("commit", "file", "change");

        public (Uri Api, string Repository)? InferEndpoint(Uri repositoryUrl)
        {
            if (repositoryUrl.Scheme != Uri.UriSchemeHttps)
            {
                return null;
            }

            return (
                new($"https://{repositoryUrl.Authority}/api/v4/"),
                repositoryUrl.AbsolutePath.Trim('/').Replace(".git", "", StringComparison.Ordinal)
            );
        }

        public bool IsValidRepositoryName(string repository) => repository.Split('/').Length > 1;

        public IForge Open(ForgeOptions options, TimeProvider time) => throw new NotSupportedException("Nothing is opened in this test");
    }
}
