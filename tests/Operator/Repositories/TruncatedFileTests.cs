using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.Repositories;

namespace GitOpsOperator.Operator.Tests.Repositories;

/// <summary>The file fleet.yaml defines the clusters a, b and c, and a commit truncates the file.</summary>
[Tier(Tier.Long)]
public sealed class TruncatedFileTests : IDisposable
{
    private static readonly string A = Manifest("a");
    private static readonly string AB = $"{A}---\n{Manifest("b")}";
    private static readonly string Fleet = $"{AB}---\n{Manifest("c")}";

    private static readonly Dictionary<string, string> Cuts = new()
    {
        ["after a separator"] = $"{AB}---\n",
        ["inside a manifest, with an error"] = AB[..AB.LastIndexOf("  version", StringComparison.Ordinal)],
        ["inside a manifest, without an error"] = AB[..AB.LastIndexOf("  suspend", StringComparison.Ordinal)],
        ["inside the first word of a manifest"] = $"{AB}---\napiV",
    };

    private readonly TestRepository _git = new();

    public static TheoryData<string> CutNames => [.. Cuts.Keys];

    private RepositoryScope Scope => new("platform", _git.FileUrl, "", []);

    public void Dispose() => _git.Dispose();

    [Theory]
    [Tier(Tier.Test)]
    [MemberData(nameof(CutNames))]
    public async Task Cluster_after_the_cut_is_kept_until_it_is_released_deliberately(string cut)
    {
        _git.Commit("Fleet", ("fleet.yaml", Fleet));
        await using var life = new OperatorIncarnation(new(), Scope);
        await using var repository = new FollowedRepository("platform", _git, life);
        await repository.PassAsync();

        _git.Commit("Cut", ("fleet.yaml", Cuts[cut]));
        Assert.Contains("etcd/c kept", await repository.PassAsync());
        Assert.Equal("etcd/c", $"{Assert.Single(repository.Errors, error => error.Rule == "file-truncated").Subject}");

        _git.Commit("Release", ("fleet.yaml", AB));
        Assert.Contains("etcd/c let go", await repository.PassAsync());
        Assert.Empty(repository.Errors);
    }

    [Theory]
    [MemberData(nameof(CutNames))]
    public async Task Restarted_operator_keeps_the_cluster_without_a_status_branch(string cut)
    {
        _git.Commit("Fleet", ("fleet.yaml", Fleet));
        _git.Commit("Cut", ("fleet.yaml", Cuts[cut]));
        _git.Commit("Unrelated", ("other.yaml", Manifest("other")));
        var domain = new RecordingDomain();
        domain.LiveOrigins[new("etcd", "default", "c")] = new(_git.FileUrl, "fleet.yaml");
        domain.LiveOrigins[new("etcd", "default", "released-earlier")] = new(_git.FileUrl, "fleet.yaml");
        await using var life = new OperatorIncarnation(domain, Scope);
        await using var repository = new FollowedRepository("platform", _git, life);

        var handedOver = await repository.PassAsync();

        Assert.Contains("etcd/c kept", handedOver);
        Assert.DoesNotContain("etcd/released-earlier kept", handedOver);
    }

    [Fact]
    public async Task File_with_an_error_releases_no_cluster_until_it_is_corrected()
    {
        _git.Commit("Fleet", ("fleet.yaml", Fleet));
        await using var life = new OperatorIncarnation(new(), Scope);
        await using var repository = new FollowedRepository("platform", _git, life);
        await repository.PassAsync();

        _git.Commit("Typo", ("fleet.yaml", $"{A.Replace("version", "verison", StringComparison.Ordinal)}---\n{Manifest("c")}"));
        Assert.Equal(["etcd/a kept", "etcd/b kept", "etcd/c with size 1"], await repository.PassAsync());

        _git.Commit("Correction", ("fleet.yaml", $"{A}---\n{Manifest("c")}"));
        Assert.Contains("etcd/b let go", await repository.PassAsync());
    }

    [Fact]
    public async Task Clean_removal_above_the_bulk_limit_is_listed_once()
    {
        _git.Commit("Fleet", ("fleet.yaml", Fleet));
        await using var life = new OperatorIncarnation(new(), Scope);
        await using var repository = new FollowedRepository("platform", _git, life, limit: 1);
        await repository.PassAsync();
        life.CreateClusters(_git.FileUrl);

        _git.Commit("Removal", ("fleet.yaml", A));

        Assert.Equal(["etcd/a with size 1", "etcd/b kept", "etcd/c kept"], await repository.PassAsync());
        Assert.Equal(
            BulkChangeLimit.Rule.Id,
            Assert.Single(repository.Follower.Report.ListedFindings, finding => finding.Severity == FindingSeverity.Error).Rule
        );
    }

    [Theory]
    [InlineData("\n")]
    [InlineData("\r\n")]
    public void Every_cut_is_detected_except_at_the_end_of_a_manifest(string newline)
    {
        var fleet = Fleet.ReplaceLineEndings(newline);
        var undetected = Enumerable
            .Range(0, fleet.IndexOf("name: c", StringComparison.Ordinal))
            .Select(length => fleet[..length])
            .Where(cut => !FindLost(fleet, cut).Contains('c', StringComparison.Ordinal))
            .Select(cut => cut.TrimEnd().ReplaceLineEndings("\n") + "\n");

        Assert.Equal([A, AB], undetected.Distinct());
    }

    [Fact]
    public void Series_of_cuts_is_compared_with_the_last_complete_version()
    {
        Assert.Equal("b c", FindLost(Fleet, $"{AB}---\n", $"{A}---\n"));
        Assert.Equal("c", FindLost(Fleet, $"{A}---\n", $"{AB}---\n"));
    }

    [Fact]
    public void Deliberate_edits_are_not_cuts()
    {
        Assert.Empty(FindLost(Fleet, $"{AB}---\n", $"# c is retired\n{AB}---\n"));
        Assert.Empty(FindLost(Fleet, AB, $"{AB}---\n"));
        Assert.Empty(FindLost(Fleet, AB, Cuts["inside a manifest, without an error"]));
        Assert.Empty(FindLost($"{AB}\n# The third cluster\n---\n{Manifest("c")}", AB));
    }

    /// <param name="history">The versions of a file, oldest first.</param>
    private static string FindLost(params string[] history) =>
        string.Join(
            ' ',
            new TruncatedFiles(new(Modules.AllKinds), path =>
                Enumerable.Reverse(history).Select(text => new SourceFile(path, "", Encoding.UTF8.GetBytes(text)))
            )
                .FindLostClusters("fleet.yaml")
                .Select(cluster => cluster.Name)
                .Order(StringComparer.Ordinal)
        );

    private static string Manifest(string name) =>
        $$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata:
              name: {{name}}
            spec:
              size: 1
              version: 3.5.16
              storage: {size: 1Gi}
              suspend: false

            """;
}
