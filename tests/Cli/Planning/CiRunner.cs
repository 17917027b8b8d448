using System.Diagnostics;
using GitOpsOperator.TestKit.Git;
using YamlDotNet.RepresentationModel;

namespace GitOpsOperator.Cli.Tests.Planning;

/// <summary>
/// Runs the unmodified jobs in <c>examples/ci/</c> with fake CI tools. The fake <c>docker</c> runs the locally built program. The fake
/// <c>gh</c> and <c>curl</c> save the comment instead of posting it.
/// </summary>
internal sealed class CiRunner(OperatorWorld world, TestRepository git)
{
    private static readonly string[] Sections = ["before_script", "script"];

    /// <summary>A fake <c>docker</c> that maps the container path <c>/plan</c> to a local folder.</summary>
    private const string Docker = """
        #!/bin/sh
        set -e
        case $1 in
          run)
            while [ "$1" != plan ]; do
              if [ "$1" = --volume ]; then mounted=${2%%:*}; fi
              shift
            done
            rm -rf "$KEPT/plan"; cp -r "$mounted" "$KEPT/plan" ;;
          create) shift 2; printf '%s\n' "$@" > "$KEPT/arguments"; echo container; exit ;;
          cp) rm -rf "$KEPT/plan"; cp -r "$2" "$KEPT/plan"; exit ;;
          start) set --; while read -r word; do set -- "$@" "$word"; done < "$KEPT/arguments" ;;
          rm) exit ;;
        esac
        sed -i "s|/plan/|$KEPT/plan/|" "$KEPT/plan/config.yaml"
        for word; do shift; set -- "$@" "$(printf %s "$word" | sed "s|^/plan/|$KEPT/plan/|")"; done
        exec "$PROGRAM" "$@"
        """;

    /// <summary>A fake <c>gh</c> for a pull request that has no comments yet.</summary>
    private const string Gh = """
        #!/bin/sh
        for word; do case $word in body=@*) cp "${word#body=@}" "$KEPT/comment.md" ;; esac; done
        """;

    private const string Curl = """
        #!/bin/sh
        case "$*" in
          *body@comment.md*) cp comment.md "$KEPT/comment.md" ;;
          */user) echo '{"id": 1}' ;;
          *) echo '[]' ;;
        esac
        """;

    private const string Jq = """
        #!/bin/sh
        if [ "$1" = .id ]; then cat > /dev/null; echo 1; else cat > /dev/null; fi
        """;

    private const string Apk = "#!/bin/sh\n";

    private string Folder => world.Folder;

    private string Kept => Path.Combine(Folder, "kept");

    /// <summary>Runs the job for a pull request.</summary>
    /// <returns>Whether the job succeeded, and the comment that it posted.</returns>
    public async Task<(bool Succeeded, string Comment)> RunAsync(string example, int number, string branch)
    {
        Directory.CreateDirectory(Kept);
        foreach (var (name, script) in new[] { ("docker", Docker), ("gh", Gh), ("curl", Curl), ("jq", Jq), ("apk", Apk) })
        {
            var path = Path.Combine(Folder, "programs", name);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            await File.WriteAllTextAsync(path, script, Token);
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }

        var comment = Path.Combine(Kept, "comment.md");
        File.Delete(comment);
        var job = Read(example);
        var succeeded = example == "github-actions.yaml" ? await GitHubAsync(job, number, branch) : await GitLabAsync(job, number, branch);
        return (succeeded, File.Exists(comment) ? await File.ReadAllTextAsync(comment, Token) : "");
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private async Task<bool> GitHubAsync(YamlNode workflow, int number, string branch)
    {
        var temporary = Path.Combine(Folder, $"runner-{Guid.NewGuid()}");
        Directory.CreateDirectory(temporary);
        var outputs = Path.Combine(temporary, "outputs");
        var variables = new Dictionary<string, string>
        {
            ["IMAGE"] = "image",
            ["KUBECONFIG_TEXT"] = await File.ReadAllTextAsync(world.Kubeconfig, Token),
            ["GH_TOKEN"] = "token",
            ["AUTHOR"] = "alice",
            ["NUMBER"] = $"{number}",
            ["RUNNER_TEMP"] = temporary,
            ["GITHUB_OUTPUT"] = outputs,
            ["GITHUB_STEP_SUMMARY"] = Path.Combine(temporary, "summary"),
            ["GITHUB_SERVER_URL"] = $"file://{git.Root}",
            ["GITHUB_REPOSITORY"] = "repo",
            ["GITHUB_BASE_REF"] = "main",
            ["GITHUB_HEAD_REF"] = branch,
        };
        var job = workflow["jobs"]["plan"];
        Assert.All(((YamlMappingNode)job["env"]).Children.Keys, name => Assert.Contains($"{name}", variables.Keys));
        foreach (var step in (YamlSequenceNode)job["steps"])
        {
            var code = File.Exists(outputs) ? (await File.ReadAllTextAsync(outputs, Token)).Trim().Replace("code=", "") : "";
            var script = $"{step["run"]}".Replace("${{ steps.plan.outputs.code }}", code, StringComparison.Ordinal);
            if (!await ShellAsync("bash", script, variables))
            {
                return false;
            }
        }

        return true;
    }

    private async Task<bool> GitLabAsync(YamlNode pipeline, int number, string branch)
    {
        var job = pipeline["plan"];
        var variables = new Dictionary<string, string>
        {
            ["PLAN_TOKEN"] = "token",
            ["PLAN_KUBECONFIG"] = world.Kubeconfig,
            ["CI_PROJECT_URL"] = $"file://{git.Root}/repo",
            ["CI_MERGE_REQUEST_TARGET_BRANCH_NAME"] = "main",
            ["CI_MERGE_REQUEST_SOURCE_BRANCH_NAME"] = branch,
            ["CI_MERGE_REQUEST_IID"] = $"{number}",
            ["CI_API_V4_URL"] = "https://gitlab.example/api/v4",
        };
        foreach (var (name, value) in ((YamlMappingNode)job["variables"]).Children)
        {
            variables[$"{name}"] = $"{value}";
        }

        var lines = Sections.SelectMany(section => (YamlSequenceNode)job[section]);
        return await ShellAsync("sh", string.Join('\n', lines), variables);
    }

    /// <summary>Runs a script and stops at the first failing command, as GitHub Actions and GitLab CI do.</summary>
    private async Task<bool> ShellAsync(string shell, string script, Dictionary<string, string> variables)
    {
        var start = new ProcessStartInfo(shell, ["-e", "-c", script])
        {
            WorkingDirectory = Directory.CreateDirectory(Path.Combine(Folder, $"work-{Guid.NewGuid()}")).FullName,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var (name, value) in variables)
        {
            start.Environment[name] = value;
        }

        start.Environment["KEPT"] = Kept;
        start.Environment["PROGRAM"] = Path.Combine(AppContext.BaseDirectory, "gitops-operator");
        start.Environment["PATH"] = $"{Path.Combine(Folder, "programs")}:{Environment.GetEnvironmentVariable("PATH")}";
        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEndAsync(Token);
        var errors = process.StandardError.ReadToEndAsync(Token);
        await process.WaitForExitAsync(Token);
        TestContext.Current.TestOutputHelper?.WriteLine($"{process.ExitCode}: {await output}{await errors}");
        return process.ExitCode == 0;
    }

    private static YamlNode Read(string example)
    {
        var stream = new YamlStream();
        stream.Load(new StringReader(File.ReadAllText(Checkout.File("examples", "ci", example))));
        return stream.Documents[0].RootNode;
    }
}
