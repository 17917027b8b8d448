using System.Diagnostics;
using System.Text.Json.Nodes;

namespace GitOpsOperator.Forge.Tests;

/// <summary>Runs the <c>plan</c> command in a separate process, as a CI job does.</summary>
[Tier(Tier.Long)]
public sealed partial class RevisionPlanTests
{
    [GitHubFact]
    [Tier(Tier.Test)]
    public async Task Offline_plan_matches_the_comment_for_an_untrusted_pull_request()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Propose(7, fork: true, files: (ReviewedRepository.File, ReviewedRepository.Document(5)));
        await repository.PassAsync();

        var (code, output) = await PlanAsync(repository, "refs/pull/7/head");

        Assert.Equal(
            Links()
                .Replace(repository.Comment(7), "$1")
                .Replace(
                    "the pull request is from a fork, so its author might not have write access to this repository",
                    "--documents-only was specified",
                    StringComparison.Ordinal
                ),
            output
        );
        Assert.Equal(1, code);
    }

    [GitHubFact]
    public async Task Revision_with_validation_errors_exits_with_code_4()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Propose(7, files: (ReviewedRepository.File, ReviewedRepository.Document(0)));

        var (code, output) = await PlanAsync(repository, "pull-7-1");

        Assert.Equal(4, code);
        Assert.Contains("clusters/orders.yaml:6:9", output, StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Unknown_revision_exits_with_code_2_and_no_plan()
    {
        await using var repository = await ReviewedRepository.StartAsync();

        var (code, output) = await PlanAsync(repository, "refs/heads/nowhere");

        Assert.Equal((2, ""), (code, output));
    }

    [GitHubFact]
    public async Task Removed_manifest_has_the_unmanaged_verdict_and_exit_code_5()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Git.Commit("Another", ("clusters/other.yaml", ReviewedRepository.Document(3, "other")));
        repository.Propose(7, files: (ReviewedRepository.File, null));

        var (code, text) = await PlanAsync(repository, "pull-7-1", "text");
        var (_, json) = await PlanAsync(repository, "pull-7-1", "json");

        Assert.Equal(5, code);
        Assert.Contains("Stops managing 1 of 2 clusters", text, StringComparison.Ordinal);
        var plan = Assert.Single(JsonNode.Parse(json)!["clusters"]!.AsArray())!;
        Assert.Equal(("orders", "unmanaged"), ((string?)plan["cluster"]!["name"], (string?)plan["verdict"]));
    }

    /// <summary>The command must show the diff even though the CI job's configuration does not enable Prometheus.</summary>
    [GitHubFact]
    public async Task Prometheus_manifest_diff_is_shown_as_text_and_JSON()
    {
        const string Prometheus = "apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {name: main}\nspec: {replicas: 1}\n";
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Git.Commit("A Prometheus", ("main.yaml", Prometheus));
        repository.Propose(7, files: ("main.yaml", Prometheus.Replace("replicas: 1", "replicas: 2", StringComparison.Ordinal)));

        var (code, text) = await PlanAsync(repository, "pull-7-1", "text");
        var (_, json) = await PlanAsync(repository, "pull-7-1", "json");

        Assert.Equal(1, code);
        Assert.StartsWith("prometheus/main\n  spec.replicas 1 -> 2\n", text, StringComparison.Ordinal);
        Assert.Equal(
            """[{"path":"spec.replicas","was":"1","becomes":"2"}]""",
            JsonNode.Parse(json)!["clusters"]![0]!["fields"]!.ToJsonString()
        );
    }

    /// <summary>Matches Markdown links, which the command's output does not contain.</summary>
    [GeneratedRegex(@"\[([^\]]*)\]\(http[^)]*\)", RegexOptions.CultureInvariant)]
    private static partial Regex Links();

    private static async Task<(int Code, string Output)> PlanAsync(
        ReviewedRepository repository,
        string revision,
        string format = "markdown"
    )
    {
        var configuration = repository.Git.Folder("config.yaml");
        await File.WriteAllTextAsync(
            configuration,
            $"repositories: [{{name: clusters, url: '{repository.Git.FileUrl}'}}]\n",
            TestContext.Current.CancellationToken
        );
        var start = new ProcessStartInfo(
            "dotnet",
            [
                Path.Combine(AppContext.BaseDirectory, "gitops-operator.dll"),
                "plan",
                "--config",
                configuration,
                "--revision",
                revision,
                "--documents-only",
                "--output",
                format,
            ]
        )
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var program = Process.Start(start)!;
        var errors = program.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);
        var output = await program.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        await program.WaitForExitAsync(TestContext.Current.CancellationToken);
        TestContext.Current.TestOutputHelper?.WriteLine(await errors);
        return (program.ExitCode, output);
    }
}
