using System.Text.RegularExpressions;
using GitOpsOperator.Operator.Configuration.Reading;
using GitOpsOperator.Sync.Git;

namespace GitOpsOperator.Operator.Tests.Configuration;

/// <summary>
/// Repository options are either normalized or rejected with a configuration error. They never cause an unhandled exception at startup.
/// </summary>
public sealed partial class RepositoryConfigurationTests
{
    [Theory]
    [InlineData("git@github.com:org/repo.git", "ssh://git@github.com/org/repo.git")]
    [InlineData("git@git.example:/srv/repo.git", "ssh://git@git.example/srv/repo.git")]
    [InlineData("git@ssh.dev.azure.com:v3/org/My%20Project/repo", "ssh://git@ssh.dev.azure.com/v3/org/My%20Project/repo")]
    [InlineData("https://org@dev.azure.com/org/My%20Project/_git/repo", "https://dev.azure.com/org/My%20Project/_git/repo")]
    [InlineData("https://git.example/org/repo.git", "https://git.example/org/repo.git")]
    [InlineData("/srv/repo.git", "/srv/repo.git")]
    public void Clone_URLs_of_Git_providers_are_accepted_and_normalized(string written, string url)
    {
        var repository = new RepositoryConfiguration { Url = written };
        Assert.Equal(url, repository.Url);
        Assert.DoesNotContain(repository.Remote.Validate(), error => error.StartsWith("url", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("https://secret@github.com/org/repo.git")]
    [InlineData("https://secret@dev.azure.com/org/project/_git/repo")]
    [InlineData("git@host")]
    [InlineData("git@host:a b")]
    [InlineData("ssh://git@host/a%27b")]
    [InlineData("C:\\repo")]
    public void Invalid_URL_is_rejected_without_revealing_its_credentials(string written)
    {
        var error = Assert.Single(Errors($"url: '{written}'"), error => error.Contains(".url", StringComparison.Ordinal));
        Assert.DoesNotContain("secret", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("./clusters", "clusters")]
    [InlineData("clusters/", "clusters")]
    [InlineData("/clusters", "clusters")]
    [InlineData("clusters//prod/.", "clusters/prod")]
    [InlineData(".", "")]
    [InlineData("/", "")]
    [InlineData("", "")]
    public void Repository_path_is_normalized(string written, string path)
    {
        Assert.Equal(path, new RepositoryConfiguration { Path = written }.Path);
        Assert.Empty(Errors($"url: /srv/a, path: '{written}'"));
    }

    [Theory]
    [InlineData("url: /srv/a, path: ../a", "path")]
    [InlineData("url: /srv/a, path: 'a\\b'", "path")]
    [InlineData("url: /srv/a, ref: 'a b'", "ref")]
    [InlineData("url: /srv/a, username: 'a:b'", "username")]
    [InlineData("url: /srv/a, timeout: 5h", "timeout")]
    [InlineData("url: /srv/a, proxy: 'socks5://a'", "proxy")]
    [InlineData("url: /srv/a, proxy: 'http://user:secret@a'", "proxy")]
    [InlineData("url: /srv/a, caFile: /nowhere", "caFile")]
    [InlineData("url: /srv/a, limits: {maxFetchBytes: 0}", "limits.maxFetchBytes")]
    [InlineData("url: /srv/a, ref: refs/heads/gitops-status/default", "refs/heads/gitops-status/default")]
    [InlineData("url: ", "url")]
    [InlineData("url: /srv/a, stopAfterFailures: 0", "stopAfterFailures")]
    [InlineData("url: /srv/a, waves: [{}]", "waves[0].name")]
    [InlineData("url: /srv/a, waves: [{name: rest}]", "'rest' is reserved")]
    [InlineData("url: /srv/a, waves: [{name: a}, {name: a}]", "'a' is used 2 times")]
    [InlineData("url: /srv/a, waves: [{name: a, clusters: []}]", "waves[0].clusters")]
    [InlineData("url: /srv/a, waves: [{name: a, soak: 31d}]", "waves[0].soak")]
    [InlineData("url: /srv/a, waves: [{name: a, atOnce: -1}]", "waves[0].atOnce")]
    [InlineData("url: /srv/a, waves: [{name: a, selector: {}}]", "waves[0].selector: the selector is empty")]
    [InlineData(
        "url: /srv/a, waves: [{name: a, selector: {matchExpressions: [{key: b, operator: Is}]}}]",
        "waves[0].selector.matchExpressions[0].operator: unknown selector operator 'Is'. Valid values: In, NotIn, Exists, DoesNotExist"
    )]
    [InlineData(
        "url: /srv/a, waves: [{name: a, selector: {matchExpressions: [{key: b, operator: In}]}}]",
        "waves[0].selector.matchExpressions[0].values: the 'In' operator requires"
    )]
    public void Invalid_repository_option_is_reported_without_revealing_secrets(string options, string named)
    {
        var error = Assert.Single(Errors(options));
        Assert.Contains(named, error, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", error, StringComparison.Ordinal);
    }

    /// <summary>Sets the documented options to null in place of a string, list or number.</summary>
    [Fact]
    public void Option_with_a_null_value_keeps_its_default()
    {
        var names = File.ReadLines(Checkout.File("docs", "configuration.md"))
            .SkipWhile(line => line != "## `repositories[]`")
            .TakeWhile(line => !line.StartsWith("## `appliedObjects`", StringComparison.Ordinal))
            .Select(line => Row().Match(line))
            .Where(match => match.Success)
            .Select(match => match.Groups["name"].Value)
            .Except(["name", "url", "verify"])
            .ToList();
        Assert.Contains("proxy", names);
        var written = string.Join('\n', names.Select(name => $"    {name}:"));
        var configuration = Read(
            $"limits:\n  clustersChangedAtOnce:\nhttp:\ntiming:\nrepositories:\n  - name: a\n    url: /srv/a\n{written}\n"
        );

        var repository = Assert.Single(configuration.Repositories);
        Assert.Equivalent(new RepositoryConfiguration { Url = "/srv/a" }.Remote, repository.Remote, strict: true);
        Assert.Equal(new LimitsConfiguration().ClustersChangedAtOnce, configuration.Limits.ClustersChangedAtOnce);
    }

    [Theory]
    [InlineData("repositories:\n  -\n", "repositories[0]")]
    [InlineData(
        "repositories:\n  - name: a\n    url: /srv/a\n    allow:\n      kinds: [EtcdCluster, ]\n      images:\n        -\n",
        "images[0]"
    )]
    public void Empty_list_entry_is_rejected(string yaml, string where) =>
        Assert.Contains(where, Assert.Throws<ConfigurationException>(() => Read(yaml)).Message, StringComparison.Ordinal);

    [Fact]
    public void Repository_options_are_passed_to_the_Git_client()
    {
        var remote = Assert
            .Single(
                Read(
                    """
                    repositories:
                      - name: a
                        url: /srv/a
                        allowRewrite: true
                        proxy: http://proxy.example:3128
                        timeout: 2m
                        limits:
                          maxFetchBytes: 5
                          maxMemoryBytes: 1000000000
                    """
                ).Repositories
            )
            .Remote;
        Assert.True(remote.AllowRewrite);
        Assert.Equal(("http://proxy.example:3128", TimeSpan.FromMinutes(2)), (remote.Proxy, remote.NetworkTimeout));
        Assert.Equal(new RepositoryLimits { MaxFetchBytes = 5, MaxMemoryBytes = 1_000_000_000 }, remote.Limits);
    }

    /// <summary>If a message recommends setting an option, that option must exist.</summary>
    [Fact]
    public void Every_option_named_in_a_sync_message_exists_in_the_configuration()
    {
        var options = Options(typeof(RepositoryConfiguration), "")
            .Concat(Options(typeof(ChartLocationConfiguration), ""))
            .Concat(typeof(OperatorConfiguration).GetProperties().Select(property => Camel(property.Name)))
            .ToHashSet(StringComparer.Ordinal);
        var named = Directory
            .EnumerateFiles(Checkout.File("src", "Sync"), "*.cs", SearchOption.AllDirectories)
            // GitConfiguration.cs contains the names of Git's own options.
            .Where(file => !file.Contains("/obj/", StringComparison.Ordinal) && Path.GetFileName(file) != "GitConfiguration.cs")
            .SelectMany(File.ReadLines)
            .Where(line => !line.TrimStart().StartsWith("//", StringComparison.Ordinal) && !line.Contains('@', StringComparison.Ordinal))
            .SelectMany(line => Text().Matches(line))
            .Select(text => Hole().Replace(text.Value, " "))
            .Where(text => text.Contains(' ', StringComparison.Ordinal))
            .SelectMany(text => Name().Matches(text.Replace(@"\n", " ", StringComparison.Ordinal)))
            .Select(name => name.Value)
            .ToHashSet(StringComparer.Ordinal);

        // These are fields of Flux, Argo CD and Kustomize.
        named.ExceptWith(["kubeConfig", "postBuild", "secretGenerator", "sourceHydrator", "templatePatch", "basenameNormalized"]);
        named.ExceptWith(["helmCharts", "postRenderers", "preserveValues", "semverFilter", "valueFiles", "valuesFrom", "valuesKey"]);
        named.ExceptWith(["releaseName", "valuesFile", "valuesInline", "valuesMerge", "additionalValuesFiles", "apiVersions"]);
        named.ExceptWith(["kubeVersion", "skipHooks", "skipTests", "namePrefix", "nameSuffix", "commonLabels", "commonAnnotations"]);

        Assert.Contains("caFile", named);
        Assert.Contains("limits.maxMemoryBytes", named);
        Assert.DoesNotContain(named, name => !options.Any(option => $".{option}".EndsWith($".{name}", StringComparison.Ordinal)));
    }

    private static IEnumerable<string> Options(Type type, string prefix) =>
        type.GetProperties()
            .Where(property => property.CanWrite)
            .SelectMany(property =>
                property.PropertyType.Namespace!.StartsWith(nameof(GitOpsOperator), StringComparison.Ordinal)
                && !property.PropertyType.IsEnum
                    ? Options(property.PropertyType, $"{prefix}{Camel(property.Name)}.").Append($"{prefix}{Camel(property.Name)}")
                    : [$"{prefix}{Camel(property.Name)}"]
            );

    private static string Camel(string name) => System.Text.Json.JsonNamingPolicy.CamelCase.ConvertName(name);

    private static IReadOnlyList<string> Errors(string options)
    {
        try
        {
            Read($"repositories: [{{name: a, {options}}}]");
            return [];
        }
        catch (ConfigurationException e)
        {
            return e.Errors;
        }
    }

    private static OperatorConfiguration Read(string yaml)
    {
        var file = Path.GetTempFileName();
        try
        {
            File.WriteAllText(file, yaml);
            return ConfigurationReader.Read(file, _ => null, _ => { });
        }
        finally
        {
            File.Delete(file);
        }
    }

    [GeneratedRegex(@"^\| `(?<name>[a-zA-Z]+)` \|")]
    private static partial Regex Row();

    [GeneratedRegex("\"[^\"]*\"")]
    private static partial Regex Text();

    [GeneratedRegex(@"\{[^}]*\}?")]
    private static partial Regex Hole();

    /// <summary>Matches text that looks like an option name: a camelCase word or a name with a section prefix.</summary>
    [GeneratedRegex(@"\b((limits|pullRequests)\.)?[a-z]+([A-Z][a-z]+)+\b|\b(limits|pullRequests)\.[a-z]+\b")]
    private static partial Regex Name();
}
