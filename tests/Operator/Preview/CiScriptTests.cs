using System.Globalization;
using System.Text.Json;
using GitOpsOperator.Operator.Tests.Tenants;
using GitOpsOperator.TestKit;
using GitOpsOperator.TestKit.Git;
using Microsoft.AspNetCore.Http;
using YamlDotNet.RepresentationModel;

namespace GitOpsOperator.Operator.Tests.Preview;

/// <summary>Runs the unmodified GitHub Action and GitLab CI template with the real CLI against a mock of the provider.</summary>
[Tier(Tier.Test)]
public sealed class CiScriptTests : IAsyncLifetime
{
    private const string Marker = "<!-- gitops-operator preview rules -->";
    private const string Secret = "secret-4711";
    private const string RuleFile = "rules/alerts.yaml";

    private readonly TestRepository _git = new();
    private readonly List<(bool IsOwn, string Body)> _comments = [];
    private readonly Dictionary<string, string> _inputs = new() { ["path"] = "rules", ["prometheus-token"] = Secret };
    private MockPrometheus _prometheus = null!;
    private string _baseCommit = "";

    public static TheoryData<string> Providers => ["github", "gitlab"];

    public async ValueTask InitializeAsync()
    {
        _prometheus = await MockPrometheus.StartAsync();
        _inputs["prometheus-url"] = $"http://127.0.0.1:{_prometheus.Port}";
        _inputs["arguments"] = "--history 1h";
        _baseCommit = CommitRule("Existing");
        _git.Git(_git.Work, "switch", "--quiet", "--create", "change");
    }

    public async ValueTask DisposeAsync()
    {
        await _prometheus.DisposeAsync();
        _git.Dispose();
    }

    [Theory]
    [InlineData("github")]
    [InlineData("gitlab", Traits = [Tier.Trait, Tier.Long])]
    public async Task Job_maintains_one_comment_behind_a_page_of_other_comments(string provider)
    {
        (bool IsOwn, string Body)[] others = [(true, "Another job's comment"), .. Enumerable.Repeat((false, Marker), 100)];
        _comments.AddRange(others);
        await RunJobAsync(provider, expectedCode: 0);
        Assert.Equal(others.Length, _comments.Count);

        CommitRule("Renamed");
        await RunJobAsync(provider, expectedCode: 0);
        Assert.Contains("Renamed", _comments[^1].Body, StringComparison.Ordinal);

        CommitRule("Existing");
        await RunJobAsync(provider, expectedCode: 0);
        Assert.DoesNotContain("Renamed", _comments[^1].Body, StringComparison.Ordinal);
        Assert.Equal(others, _comments.SkipLast(1).ToArray());
    }

    [Theory]
    [Tier(Tier.Long)]
    [InlineData("github", "groups: [{name: a, rules: [{alert: A, expr: up, for: soon}]}]", RuleFile)]
    [InlineData("gitlab", "apiVersion: gitops-operator.dev/v1alpha1\nkind: EtcdCluster\nmetadata: {name: a}\nspek: {}", "`validate`")]
    public async Task Invalid_file_fails_the_job(string provider, string content, string expectedText)
    {
        _git.Commit("Break the file", (RuleFile, content));

        await RunJobAsync(provider, expectedCode: 4);

        Assert.Contains(expectedText, Assert.Single(_comments).Body, StringComparison.Ordinal);
    }

    [Theory]
    [Tier(Tier.Long)]
    [InlineData("github", "--history 1h")]
    [InlineData("gitlab", "--history invalid")]
    public async Task Unreachable_server_or_failure_without_output_replaces_the_comment(string provider, string arguments)
    {
        _comments.Add((true, $"{Marker}\nOutdated"));
        _inputs["arguments"] = arguments;
        _prometheus.IsDown = true;
        CommitRule("Renamed");

        await RunJobAsync(provider, expectedCode: 2);

        Assert.StartsWith($"{Marker}\n**", Assert.Single(_comments).Body, StringComparison.Ordinal);
    }

    [Theory]
    [Tier(Tier.Long)]
    [MemberData(nameof(Providers))]
    public async Task Fork_passes_without_a_server_or_a_comment(string provider)
    {
        _prometheus.IsDown = true;
        CommitRule("Renamed");

        await RunJobAsync(provider, expectedCode: 0, isFork: true);

        Assert.Empty(_comments);
    }

    private string CommitRule(string alert) =>
        _git.Commit(alert, (RuleFile, $"groups:\n- name: a\n  rules:\n  - alert: {alert}\n    expr: up == 0\n"));

    private async Task RunJobAsync(string provider, int expectedCode, bool isFork = false)
    {
        var isGitHub = provider == "github";
        await using var server = await PodServer.StartAsync(context => RespondAsync(context, isGitHub));
        var url = $"http://127.0.0.1:{server.Port}";
        var (script, variables) = isGitHub ? ReadAction(url, isFork) : ReadTemplate(url, isFork);
        var path = $"PATH={AppContext.BaseDirectory}:{Checkout.File("scripts")}:{Environment.GetEnvironmentVariable("PATH")}";

        var (code, log) = await Programs.RunAsync(
            "env",
            ["-C", _git.Work, path, "no_proxy=127.0.0.1", "GITHUB_STEP_SUMMARY=", .. variables, "bash", "-ec", script],
            "",
            TestContext.Current.CancellationToken
        );

        Assert.True(code == expectedCode, $"exit code {code}: {log}");
        Assert.DoesNotMatch($"{Secret}|{MockPrometheus.LabelValue}", log + string.Concat(_comments.Select(comment => comment.Body)));
    }

    private (string Script, string[] Variables) ReadAction(string url, bool isFork)
    {
        var step = ReadYaml("action.yml")["runs"]["steps"][0];
        string[] variables =
        [
            .. ((YamlMappingNode)step["env"]).Children.Select(entry => $"{entry.Key}={Evaluate(entry.Value.ToString())}"),
            $"GITHUB_ACTION_PATH={Checkout.Root}",
            $"GITHUB_API_URL={url}",
            "GITHUB_REPOSITORY=team/rules",
            "GITHUB_BASE_REF=main",
        ];
        return ($"{step["run"]}", variables);

        string Evaluate(string expression) =>
            expression.Split(' ')[1] switch
            {
                "github.token" => Secret,
                "github.event.pull_request.number" => "7",
                "github.event.pull_request.head.repo.full_name" => isFork ? "false" : "true",
                var input => _inputs.GetValueOrDefault(input["inputs.".Length..], ""),
            };
    }

    private (string Script, string[] Variables) ReadTemplate(string url, bool isFork)
    {
        string[] variables =
        [
            .. _inputs.Select(input => $"PREVIEW_{input.Key.ToUpperInvariant().Replace('-', '_')}={input.Value}"),
            $"PREVIEW_TOKEN={Secret}",
            $"CI_API_V4_URL={url}",
            $"CI_MERGE_REQUEST_DIFF_BASE_SHA={_baseCommit}",
            $"CI_MERGE_REQUEST_SOURCE_PROJECT_ID={(isFork ? 4 : 3)}",
            "CI_MERGE_REQUEST_PROJECT_ID=3",
            "CI_MERGE_REQUEST_IID=7",
            "CI_MERGE_REQUEST_TARGET_BRANCH_SHA=",
        ];
        return ($"{ReadYaml("examples/ci/gitlab-preview.yaml")["alert-preview"]["script"]}", variables);
    }

    private static YamlNode ReadYaml(string path)
    {
        var stream = new YamlStream();
        stream.Load(new StringReader(File.ReadAllText(Checkout.File(path))));
        return stream.Documents[0].RootNode;
    }

    /// <summary>A failed assertion returns status 500, which fails the job. A comment's ID is its index.</summary>
    private async Task RespondAsync(HttpContext context, bool isGitHub)
    {
        Assert.Equal($"Bearer {Secret}", $"{context.Request.Headers.Authorization}");
        var request = $"{context.Request.Method} {context.Request.Path}";
        var list = isGitHub ? "/repos/team/rules/issues/7/comments" : "/projects/3/merge_requests/7/notes";
        if (request == "GET /user" && !isGitHub)
        {
            await context.Response.WriteAsJsonAsync(new { id = 1 }, context.RequestAborted);
            return;
        }

        if (request == $"GET {list}")
        {
            var page = int.Parse($"{context.Request.Query["page"]}", CultureInfo.InvariantCulture);
            await context.Response.WriteAsJsonAsync(_comments.Select(Describe).Skip((page - 1) * 100).Take(100), context.RequestAborted);
            return;
        }

        var body = (await context.Request.ReadFromJsonAsync<JsonElement>(context.RequestAborted)).GetProperty("body").GetString()!;
        if (request == $"POST {list}")
        {
            _comments.Add((true, body));
            return;
        }

        var update = isGitHub ? "PATCH /repos/team/rules/issues/comments/" : $"PUT {list}/";
        Assert.StartsWith(update, request, StringComparison.Ordinal);
        _comments[int.Parse(request.AsSpan(update.Length), CultureInfo.InvariantCulture)] = (true, body);

        Dictionary<string, object> Describe((bool IsOwn, string Body) comment, int id) =>
            new()
            {
                ["id"] = id,
                ["body"] = comment.Body,
                [isGitHub ? "user" : "author"] = comment.IsOwn
                    ? new { id = 1, login = "github-actions[bot]" }
                    : new { id = 2, login = "ann" },
            };
    }
}
