using System.Globalization;
using System.Text;
using System.Text.Json;
using GitOpsOperator.OperatorKit.Running;
using GitOpsOperator.OperatorKit.Tools;
using GitOpsOperator.TestKit.Git;
using YamlDotNet.RepresentationModel;

namespace GitOpsOperator.Preview.Tests;

/// <summary>Runs the unmodified GitHub Action and GitLab CI template with the real CLI against a mock of the provider.</summary>
public abstract class CiJob : IAsyncLifetime
{
    protected const string Marker = "<!-- gitops-operator preview rules -->";
    protected const string Secret = "secret-4711";
    protected const string RuleFile = "rules/alerts.yaml";

    private string _baseCommit = "";

    protected TestRepository Repository { get; } = new();

    protected List<(bool IsOwn, string Body)> Comments { get; } = [];

    protected Dictionary<string, string> Inputs { get; } = new() { ["path"] = "rules", ["prometheus-token"] = Secret };

    private protected MockPrometheus Server { get; private set; } = null!;

    protected string? Workspace { get; set; }

    /// <summary>The download mirror. If it is null, the job skips the installation and uses the programs of the test run.</summary>
    protected string? Mirror { get; set; }

    public async ValueTask InitializeAsync()
    {
        Server = await MockPrometheus.StartAsync();
        Inputs["prometheus-url"] = $"http://127.0.0.1:{Server.Port}";
        Inputs["arguments"] = "--history 1h";
        _baseCommit = CommitRule("Existing");
        Repository.Git(Repository.Work, "switch", "--quiet", "--create", "change");
    }

    public async ValueTask DisposeAsync()
    {
        await Server.DisposeAsync();
        Repository.Dispose();
        GC.SuppressFinalize(this);
    }

    protected void CommitToBase(params (string Path, string? Content)[] files)
    {
        _baseCommit = Repository.Commit("Change the base", files);
        Repository.Git(Repository.Work, "push", "--quiet", "origin", "HEAD:main");
    }

    protected string CommitRule(string alert) =>
        Repository.Commit(alert, (RuleFile, $"groups:\n- name: a\n  rules:\n  - alert: {alert}\n    expr: up == 0\n"));

    /// <summary>Replaces the CLI with a script whose preview prints its arguments, and the checksum of the Helm password.</summary>
    protected void MockCli()
    {
        var program = Repository.Program(
            """
            if [ "$1" = validate ]; then echo '{"findings": [], "notChecked": []}'; exit; fi
            echo "$*"
            while [ $# -gt 0 ] && [ "$1" != --helm-password-file ]; do shift; done
            [ $# = 0 ] || sha256sum <"$2"
            """
        );
        File.Move(program, Path.Combine(Directory.CreateDirectory(Repository.Folder("mocks")).FullName, "gitops-operator"));
    }

    /// <returns>The log of the last step that ran.</returns>
    protected async Task<string> RunJobAsync(string provider, int expectedCode, bool isFork = false)
    {
        var isGitHub = provider == "github";
        await using var server = await PodServer.StartAsync(context => RespondAsync(context, isGitHub));
        var url = $"http://127.0.0.1:{server.Port}";
        var (code, log) = (0, "");
        foreach (var (script, variables) in isGitHub ? ReadAction(url, isFork) : [ReadTemplate(url, isFork)])
        {
            (code, log) = await Programs.RunAsync(
                "env",
                [
                    "-C",
                    Workspace ?? Repository.Work,
                    $"PATH={CreatePath()}",
                    "no_proxy=127.0.0.1",
                    "GITHUB_STEP_SUMMARY=",
                    .. variables,
                    "bash",
                    "-ec",
                    script,
                ],
                "",
                TestContext.Current.CancellationToken
            );
            if (code != 0)
            {
                break;
            }
        }

        Assert.True(code == expectedCode, $"exit code {code}: {log}");
        Assert.DoesNotMatch($"{Secret}|{MockPrometheus.LabelValue}", log + string.Concat(Comments.Select(comment => comment.Body)));
        return log;
    }

    private string CreatePath()
    {
        var hostPath = Environment.GetEnvironmentVariable("PATH")!;
        if (Mirror is null)
        {
            return string.Join(
                ':',
                Repository.Folder("mocks"),
                AppContext.BaseDirectory,
                Checkout.File("scripts"),
                FindFolder("prometheus"),
                FindFolder("alertmanager"),
                hostPath
            );
        }

        var folder = Repository.Folder("clean-path");
        if (!Directory.Exists(folder))
        {
            Directory.CreateDirectory(folder);
            var programs = hostPath.Split(':').Where(Directory.Exists).SelectMany(Directory.GetFiles);
            foreach (
                var program in programs.ExceptBy(["gitops-operator", "promtool", "amtool", "kustomize", "helm"], file =>
                    Path.GetFileName(file)
                )
            )
            {
                File.CreateSymbolicLink(Path.Combine(folder, Path.GetFileName(program)), program);
            }
        }

        return folder;

        static string FindFolder(string product) => Path.Combine(Binaries.Folder, product, Binaries.FindLatest(product));
    }

    /// <summary>Returns the shell steps lazily, because a step can use the outputs of earlier steps.</summary>
    private IEnumerable<(string Script, string[] Variables)> ReadAction(string url, bool isFork)
    {
        var action = ReadYaml("action.yml");
        var outputFile = Repository.Folder("outputs");
        File.WriteAllText(outputFile, $"folder={Repository.Folder("not-installed")}\n");
        string[] variables =
        [
            "CI=true",
            $"GITOPS_DOWNLOAD_MIRROR={Mirror}",
            $"RUNNER_TEMP={Repository.Folder("runner")}",
            $"GITHUB_OUTPUT={outputFile}",
            $"GITHUB_ACTION_PATH={Checkout.Root}",
            $"GITHUB_API_URL={url}",
            $"GITHUB_SHA={Repository.Git(Repository.Work, "rev-parse", "HEAD")}",
            $"GITHUB_SERVER_URL={url}",
            "GITHUB_REPOSITORY=team/rules",
            "GITHUB_BASE_REF=main",
        ];
        var steps = ((YamlSequenceNode)action["runs"]["steps"]).Cast<YamlMappingNode>().Where(step => step.Children.ContainsKey("run"));
        foreach (var step in Mirror is null ? steps.TakeLast(1) : steps)
        {
            var environment = step.Children.TryGetValue("env", out var node) ? (YamlMappingNode)node : [];
            yield return ($"{step["run"]}", [.. variables, .. environment.Select(entry => $"{entry.Key}={Evaluate($"{entry.Value}")}")]);
        }

        string Evaluate(string expression) =>
            expression.Split(' ')[1] switch
            {
                "github.token" => Secret,
                "github.event.pull_request.number" => "7",
                "github.event.pull_request.head.repo.full_name" => isFork ? "false" : "true",
                "steps.programs.outputs.folder" => File.ReadLines(outputFile)
                    .Select(line => line.Split('=', 2))
                    .Last(output => output[0] == "folder")[1],
                var input => Inputs.GetValueOrDefault(input["inputs.".Length..], ""),
            };
    }

    private (string Script, string[] Variables) ReadTemplate(string url, bool isFork)
    {
        string[] variables =
        [
            .. Inputs.Select(input => $"PREVIEW_{input.Key.ToUpperInvariant().Replace('-', '_')}={input.Value}"),
            $"PREVIEW_TOKEN={Secret}",
            $"CI_API_V4_URL={url}",
            $"CI_MERGE_REQUEST_DIFF_BASE_SHA={_baseCommit}",
            $"CI_MERGE_REQUEST_SOURCE_PROJECT_ID={(isFork ? 4 : 3)}",
            $"CI_PROJECT_URL={url}/team/rules",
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

    /// <summary>Implements Git's "dumb" HTTP protocol, which only downloads the repository's files.</summary>
    private async Task ServeRepositoryAsync(HttpContext context, string path)
    {
        var credentials = Convert.ToBase64String(Encoding.UTF8.GetBytes($"x-access-token:{Secret}"));
        Assert.Equal($"Basic {credentials}", $"{context.Request.Headers.Authorization}");
        if (path == "/info/refs")
        {
            Repository.Git(Repository.Bare, "update-server-info");
        }

        if (!File.Exists(Repository.Bare + path))
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            return;
        }

        await context.Response.SendFileAsync(Repository.Bare + path, context.RequestAborted);
    }

    /// <summary>A failed assertion returns status 500, which fails the job. A comment's ID is its index.</summary>
    private async Task RespondAsync(HttpContext context, bool isGitHub)
    {
        if (context.Request.Path.StartsWithSegments("/team/rules", StringComparison.Ordinal, out var file))
        {
            await ServeRepositoryAsync(context, $"{file}");
            return;
        }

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
            await context.Response.WriteAsJsonAsync(Comments.Select(Describe).Skip((page - 1) * 100).Take(100), context.RequestAborted);
            return;
        }

        var body = (await context.Request.ReadFromJsonAsync<JsonElement>(context.RequestAborted)).GetProperty("body").GetString()!;
        if (request == $"POST {list}")
        {
            Comments.Add((true, body));
            return;
        }

        var update = isGitHub ? "PATCH /repos/team/rules/issues/comments/" : $"PUT {list}/";
        Assert.StartsWith(update, request, StringComparison.Ordinal);
        Comments[int.Parse(request.AsSpan(update.Length), CultureInfo.InvariantCulture)] = (true, body);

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
