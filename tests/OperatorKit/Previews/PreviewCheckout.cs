using System.CommandLine;
using System.Text.Json.Nodes;
using GitOpsOperator.Cli.Offline;
using GitOpsOperator.Cli.Parsing;
using GitOpsOperator.OperatorKit.Running;
using GitOpsOperator.Specs.Charts;
using GitOpsOperator.TestKit.Git;
using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.OperatorKit.Previews;

/// <summary>A Git checkout on which a test runs <c>preview</c> for the three hours that follow the first hour of samples.</summary>
internal sealed class PreviewCheckout : IDisposable
{
    public const int Minutes = 240;

    private readonly Dictionary<string, string> _defaults;

    public PreviewCheckout(string url, params (string Path, string? Content)[] baseFiles)
    {
        Git.Commit("Base", baseFiles);
        Git.Git(Git.Work, "checkout", "--quiet", "-b", "change");
        _defaults = new()
        {
            ["--prometheus-url"] = url,
            ["--history"] = "3h",
            ["--end"] = $"{BackfilledPrometheus.Start.AddMinutes(Minutes):O}",
            ["--promtool"] = Path.Combine(Binaries.Folder, "prometheus"),
            ["--amtool"] = Path.Combine(Binaries.Folder, "alertmanager"),
        };
    }

    public TestRepository Git { get; } = new();

    /// <summary>The previewed path, relative to the checkout.</summary>
    public string Folder { get; init; } = "";

    /// <summary>The releases that replace Helm's output, or null to run the unmodified command.</summary>
    public ReleaseChange[]? Releases { get; set; }

    public static string RuleFile(params string[] rules) =>
        $"groups:\n- name: test\n  rules:\n{string.Concat(rules.Select(rule => $"  - {{{rule}}}\n"))}";

    public static Task<PodServer> ServeRoutesAsync(string configuration) =>
        PodServer.StartAsync(context => context.Response.WriteAsJsonAsync(new { config = new { original = configuration } }));

    /// <summary>Changes a file without committing it.</summary>
    public PreviewCheckout Write(string path, string text)
    {
        var file = new FileInfo(Path.Combine(Git.Work, path));
        file.Directory!.Create();
        File.WriteAllText(file.FullName, text);
        return this;
    }

    public async Task<(int Code, string Output, string Errors)> RunAsync(params string[] flags)
    {
        using var output = new StringWriter();
        using var errors = new StringWriter();
        var defaults = _defaults.ExceptBy(flags, flag => flag.Key).Select(flag => $"{flag.Key}={flag.Value}");
        string[] arguments = [Path.Combine(Git.Work, Folder), .. defaults, .. flags];
        var invocation = new InvocationConfiguration { Output = output, Error = errors };
        var code = Releases is null
            ? await CommandLine.RunAsync(["preview", .. arguments], Modules.Create, invocation)
            : await PreviewCommand.Create(Modules.Create, Releases).Parse(arguments).InvokeAsync(invocation);
        return (code, $"{output}", $"{errors}");
    }

    public async Task<Dictionary<string, JsonNode>> ListRulesAsync(params string[] flags)
    {
        var (code, output, errors) = await RunAsync(["--output", "json", .. flags]);
        Assert.True(code == 1, $"Exit code {code}: {errors}{output}");
        return JsonNode.Parse(output)!["rules"]!.AsArray().ToDictionary(rule => $"{rule!["alert"]}", rule => rule!);
    }

    public void Dispose() => Git.Dispose();
}
