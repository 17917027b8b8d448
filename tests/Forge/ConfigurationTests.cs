using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Configuration.Reading;

namespace GitOpsOperator.Forge.Tests;

/// <summary>Tests the configuration options for pull requests.</summary>
public sealed class ConfigurationTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("configuration-");

    private static IForgeKind GitHub => ForgeFactory.Kinds.Single(kind => kind.Name == "github");

    [Theory]
    [InlineData("https://github.com/acme/clusters.git", "https://api.github.com/", "acme/clusters")]
    [InlineData("https://github.com/acme/clusters", "https://api.github.com/", "acme/clusters")]
    [InlineData("https://github.example:8443/acme/clusters.git", "https://github.example:8443/api/v3/", "acme/clusters")]
    [InlineData("https://acme.ghe.com/acme/clusters.git", "https://api.acme.ghe.com/", "acme/clusters")]
    public void GitHub_API_and_repository_are_derived_from_the_URL(string url, string api, string repository) =>
        Assert.Equal((new Uri(api), repository), GitHub.InferEndpoint(new(url)));

    [Theory]
    [InlineData("http://github.com/acme/clusters.git")]
    [InlineData("https://git.example/group/sub/clusters.git")]
    [InlineData("/srv/git/clusters.git")]
    public void GitHub_API_is_not_derived_from_an_unsupported_URL(string url) => Assert.Null(GitHub.InferEndpoint(new(url)));

    [Theory]
    [InlineData("gitlab", "https://gitlab.com/acme/infra/clusters.git", "https://gitlab.com/api/v4/", "acme/infra/clusters")]
    [InlineData("gitlab", "https://gitlab.example:8443/acme/clusters", "https://gitlab.example:8443/api/v4/", "acme/clusters")]
    [InlineData("gitlab", "https://gitlab.example/clusters.git", null, null)]
    [InlineData("gitea", "https://codeberg.org/acme/clusters.git", "https://codeberg.org/api/v1/", "acme/clusters")]
    [InlineData("gitea", "https://intranet.example/tools/git/acme/clusters", "https://intranet.example/tools/git/api/v1/", "acme/clusters")]
    [InlineData("gitea", "https://gitea.example/clusters", null, null)]
    [InlineData("gitea", "http://gitea.example/acme/clusters", null, null)]
    public void API_URL_and_repository_are_derived_for_each_Git_provider(string kind, string url, string? api, string? repository)
    {
        var implied = ForgeFactory.Kinds.Single(known => known.Name == kind).InferEndpoint(new(url));

        Assert.Equal((api, repository), (implied?.Api.AbsoluteUri, implied?.Repository));
    }

    [Theory]
    [InlineData("http", "", "require HTTPS")]
    [InlineData("https", "{verdicts: [refused]}", "passingVerdicts[0].verdicts: invalid verdict")]
    [InlineData("https", "{authors: [bot]}", "passingVerdicts[0].verdicts: missing")]
    [InlineData("https", "{verdicts: [outage]}, {authors: [bot], verdicts: [safe]}", "hides all later rules")]
    public void Unusable_review_settings_are_rejected_with_the_fix(string scheme, string rules, string expected)
    {
        var settings = $"url: '{scheme}://git.example/a/b', pullRequests: {{forge: gitea, tokenFile: /t, passingVerdicts: [{rules}]}}";

        var error = Assert.Throws<ConfigurationException>(() => Read($"repositories: [{{name: a, {settings}}}]"));

        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void All_configuration_errors_are_reported_together()
    {
        var error = Assert.Throws<ConfigurationException>(() =>
            Read(
                """
                repositories:
                  - name: clusters
                    url: https://github.com/acme/clusters.git
                    ref: refs/tags/v1
                    pullRequests: {forge: sourceforge, api: 'http://forge.example/', repository: clusters, interval: 10ms}
                """
            )
        );

        Assert.Equal(6, error.Errors.Count);
        Assert.All(
            (string[])
                [
                    "forge: unknown Git provider 'sourceforge'",
                    "refs/tags/v1",
                    "api: cannot safely send a token to 'http://forge.example/'",
                    "repository: invalid repository name 'clusters'",
                    "tokenFile: missing",
                    "interval",
                ],
            part => Assert.Contains(error.Errors, line => line.Contains(part, StringComparison.Ordinal))
        );
    }

    [Fact]
    public void Pull_request_token_defaults_to_the_repository_token()
    {
        var token = Path.Combine(_folder.FullName, "token");
        File.WriteAllText(token, "t");

        var configuration = Read(
            $$"""
            repositories:
              - name: clusters
                url: https://github.com/acme/clusters.git
                tokenFile: {{token}}
                pullRequests: {trustedAuthors: [alice]}
            """
        );

        var repository = Assert.Single(configuration.Repositories);
        Assert.Equal(token, PullRequestValidation.CreateForgeOptions(repository, repository.PullRequests!)!.TokenFile);
        Assert.Equal("main", PullRequestValidation.FindBranch(repository));
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private OperatorConfiguration Read(string text)
    {
        var path = Path.Combine(_folder.FullName, "config.yaml");
        File.WriteAllText(path, text);
        return ConfigurationReader.Read(path, _ => null, _ => { });
    }
}
