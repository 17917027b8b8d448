using GitOpsOperator.Operator.Configuration.Reading;

namespace GitOpsOperator.Operator.Tests.Configuration;

/// <summary>Tests the settings that the operator serves to commands, and how a local configuration file overrides them.</summary>
public sealed class PlanSettingsTests : IDisposable
{
    private const string Own = """
        operatorId: production
        namespaces: [team-a, default]
        timing: {grace: 90s, settle: 1m30s}
        limits: {clustersChangedAtOnce: 7}
        http: {listen: "*:8080"}
        etcd: {tls: true, networkPolicies: true}
        prometheus: {enabled: true, objectsFromCluster: true}
        repositories:
        - name: platform
          url: https://git.example.com/platform/clusters.git
          path: clusters
          mode: report
          tokenFile: /secret/token
          allow: {images: [registry.example.com], volumeDeletion: false}
          maintenanceWindows:
          - {cron: "0 3 * * SAT", duration: 2h, clusters: ["etcd/*"]}
          waves:
          - {name: canary, selector: {matchLabels: {stage: canary}}, soak: 10m}
        - {name: apps, url: "https://git.example.com/apps.git", alsoRead: [operator.etcd.io]}
        """;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("settings-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void Served_settings_round_trip_to_the_same_configuration()
    {
        var read = ReadOver(null, Served(_ => true));

        Assert.Equal("production", read.OperatorId);
        Assert.Equal(["team-a", "default"], read.Namespaces);
        Assert.Equal((TimeSpan.FromSeconds(90), TimeSpan.FromSeconds(90)), (read.Timing.Grace, read.Timing.Settle));
        Assert.Equal(7, read.Limits.ClustersChangedAtOnce);
        Assert.All(read.Modules.Take(2), module => Assert.True(module.IsEnabled));
        Assert.False(read.Modules[2].IsEnabled);
        var platform = read.Repositories[0];
        Assert.Equal(("platform", "clusters", DriftMode.Report), (platform.Name, platform.Path, platform.Mode));
        Assert.Equal(["registry.example.com"], platform.Allow.Images);
        Assert.False(platform.Allow.VolumeDeletion);
        Assert.Equal(TimeSpan.FromHours(2), platform.MaintenanceWindows.Single().Duration);
        Assert.Equal("canary", platform.Waves.Single().Selector!.MatchLabels["stage"]);
        Assert.Equal(["operator.etcd.io"], read.Repositories[1].AlsoRead);
    }

    [Fact]
    public void Served_settings_locate_the_records_of_the_operator_without_enabling_leader_election()
    {
        var own = ReadOver("leaderElection: {enabled: true, namespace: tools, name: election}\n", "");

        var read = ReadOver(null, PlanSettings.RenderVisibleSettings(own, _ => true));

        Assert.Equal(("tools", "election"), read.LeaseKey);
        Assert.Null(read.LeaderElection.Enabled);
    }

    [Fact]
    public void Served_settings_omit_credentials_and_hidden_repositories()
    {
        var served = Served(name => name == "apps");

        Assert.DoesNotContain("platform", served, StringComparison.Ordinal);
        Assert.DoesNotContain("File", Served(_ => true), StringComparison.Ordinal);
        Assert.DoesNotContain("http:", served, StringComparison.Ordinal);
    }

    [Fact]
    public void Served_settings_list_only_the_namespaces_of_visible_repositories()
    {
        const string Shared = """
            namespaces: [team-a, team-a-test, team-b, team-c]
            repositories:
            - {name: a, url: "https://git.example.com/a.git", allow: {namespaces: ["team-a*"]}}
            - {name: b, url: "https://git.example.com/b.git"}
            """;
        var configuration = ReadOver(Shared, "");

        Assert.Equal(["team-a", "team-a-test"], Seen("a"));
        Assert.Equal(["team-b"], Seen("b", "team-b", "elsewhere"));
        Assert.Equal(4, ReadOver(null, PlanSettings.RenderVisibleSettings(configuration, _ => true)).Namespaces.Count);

        IEnumerable<string> Seen(string repository, params string[] withClusters) =>
            ReadOver(
                null,
                PlanSettings.RenderVisibleSettings(configuration, name => name == repository, withClusters.ToHashSet())
            ).Namespaces;
    }

    [Fact]
    public void Local_file_overrides_served_settings_and_inherits_the_rest()
    {
        var differing = new List<string>();

        var read = ReadOver("etcd: {tls: false}\nlimits: {clustersChangedAtOnce: 7}\noperatorId:\n", Served(_ => true), differing);

        Assert.Equal(["etcd.tls"], differing);
        Assert.Contains("tls: false", PlanSettings.RenderVisibleSettings(read, _ => true), StringComparison.Ordinal);
        Assert.Contains("networkPolicies: true", PlanSettings.RenderVisibleSettings(read, _ => true), StringComparison.Ordinal);
        Assert.Equal(("production", 2), (read.OperatorId, read.Repositories.Count));
    }

    [Theory]
    [InlineData("clusters", "ssh://git@git.example.com/platform/clusters.git", "clusters")]
    [InlineData("platform", "https://mirror.example.com/clusters.git", "clusters", "https://git.example.com/platform/clusters.git")]
    [InlineData("other", "https://git.example.com/other.git", "")]
    public void Local_repository_inherits_served_settings_if_its_name_or_URL_matches(
        string name,
        string url,
        string path,
        params string[] formerUrls
    )
    {
        var read = ReadOver($"repositories: [{{name: {name}, url: \"{url}\", ref: refs/heads/next}}]\n", Served(_ => true));

        var only = Assert.Single(read.Repositories);
        Assert.Equal((name, url, "refs/heads/next", path), (only.Name, only.Url, only.Ref, only.Path));
        Assert.Equal(formerUrls, only.FormerUrls);
    }

    [Theory]
    [InlineData("platform", "https://git.example.com/other/clusters.git")]
    [InlineData("platform", "https://git.example.com/clusters.git")]
    [InlineData("platform", "https://elsewhere.example.com/new.git")]
    [InlineData("new", "https://elsewhere.example.com/platform/clusters.git")]
    public void Unrelated_local_repository_does_not_inherit_served_settings(string name, string url)
    {
        var differing = new List<string>();
        var served = PlanSettings.RenderVisibleSettings(ReadOver(Own, ""), repository => repository == "platform");

        var only = Assert.Single(ReadOver($"repositories: [{{name: {name}, url: \"{url}\"}}]\n", served, differing).Repositories);

        Assert.Equal((url, "", DriftMode.Correct), (only.Url, only.Path, only.Mode));
        Assert.Empty(only.FormerUrls);
        Assert.Empty(only.Waves);
        Assert.Equal(name == "platform", differing.Any(option => option.Contains("the URLs differ", StringComparison.Ordinal)));
    }

    [Fact]
    public void Local_repository_matches_a_served_repository_through_formerUrls()
    {
        const string File = """
            repositories:
            - {name: moved, url: "https://new.example.com/moved.git", formerUrls: ["https://git.example.com/platform/clusters.git"]}
            """;

        Assert.Equal("clusters", Assert.Single(ReadOver(File, Served(_ => true)).Repositories).Path);
    }

    /// <summary>Otherwise, one of two <c>allow</c> lists could be silently ignored.</summary>
    [Fact]
    public void Duplicate_key_is_an_error_with_its_line_number()
    {
        var path = Path.Combine(_folder.FullName, "operator.yaml");
        File.WriteAllText(path, "operatorId: first\noperatorId: second\n");

        var refused = Assert.Throws<ConfigurationException>(() => ConfigurationReader.Read(path, _ => null, _ => { }, Modules.Create));

        Assert.Contains("operator.yaml:2", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Unknown_settings_from_a_newer_operator_are_ignored()
    {
        var read = ReadOver(null, "operatorId: newer\nwarp: {speed: 9}\netcd: {tls: true, teleport: true}\n");

        Assert.Equal("newer", read.OperatorId);
    }

    [Fact]
    public void Error_in_the_local_file_is_reported_with_its_line_number()
    {
        var error = Assert.Throws<ConfigurationException>(() => ReadOver("etcd:\n  tlss: true\n", Served(_ => true)));

        Assert.Contains("job.yaml:2:3: unknown option 'tlss'", error.Message, StringComparison.Ordinal);
    }

    private string Served(Predicate<string> shows) => PlanSettings.RenderVisibleSettings(ReadOver(Own, ""), shows);

    private OperatorConfiguration ReadOver(string? file, string settings, List<string>? differing = null)
    {
        var path = Path.Combine(_folder.FullName, "job.yaml");
        if (file is not null)
        {
            File.WriteAllText(path, file);
        }

        return ConfigurationReader.ReadWithFallback(
            file is null ? null : path,
            settings,
            differing ?? [],
            _ => null,
            _ => { },
            Modules.Create,
            shouldValidate: false
        );
    }
}
