namespace GitOpsOperator.Preview.Tests;

/// <summary>Runs all shell steps of the Action without a checkout, the CLI, promtool, amtool, Kustomize or Helm.</summary>
[Tier(Tier.Long)]
public sealed class CiInstallTests : CiJob
{
    private const string Manifest = """
        apiVersion: monitoring.coreos.com/v1
        kind: PrometheusRule
        metadata: {name: a}
        spec: {groups: [{name: a, rules: [{alert: Built, expr: up == 0}]}]}
        """;

    [Fact]
    public async Task Action_installs_its_programs_once_and_needs_only_a_Prometheus_URL()
    {
        Mirror = FindDownloads();
        Workspace = Directory.CreateDirectory(Repository.Folder("workspace")).FullName;
        Inputs.Keys.Where(name => name != "prometheus-url").ToList().ForEach(name => Inputs.Remove(name));
        Repository.Commit("Add a build", ("app/kustomization.yaml", "namespace: a\nresources: [rule.yaml]"), ("app/rule.yaml", Manifest));

        await RunJobAsync("github", expectedCode: 0);
        Assert.Contains("Built", Assert.Single(Comments).Body, StringComparison.Ordinal);
        Assert.Single(Directory.GetFiles(Repository.Folder("runner"), "helm", SearchOption.AllDirectories));

        Mirror = Repository.Folder("missing-mirror");
        Repository.Commit(
            "Break two files",
            (RuleFile, "groups: [{name: a, rules: [{record: a, expr: 'up >'}]}]"),
            ("alertmanager.yml", "route: {receiver: a}\nreceivers: [{name: a, webhook_config: []}]")
        );

        var log = await RunJobAsync("github", expectedCode: 4, isFork: true);
        Assert.Contains("parse error", log, StringComparison.Ordinal);
        Assert.Contains("webhook_config not found", log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Modified_archive_fails_the_job_and_leaves_nothing_to_cache()
    {
        Mirror = Directory.CreateDirectory(Repository.Folder("mirror")).FullName;
        foreach (var archive in new DirectoryInfo(FindDownloads()).GetFiles().Where(file => file.Extension != ".replacement"))
        {
            await File.WriteAllTextAsync(Path.Combine(Mirror, archive.Name), "modified", TestContext.Current.CancellationToken);
        }

        var log = await RunJobAsync("github", expectedCode: 65);

        Assert.Contains("Checksum mismatch", log, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(Repository.Folder("runner"), "*", SearchOption.AllDirectories));
    }

    private static string FindDownloads()
    {
        var folder = Path.Combine(Environment.GetEnvironmentVariable("PROJECT_CACHE") ?? Checkout.File(".cache"), "downloads");
        Assert.SkipUnless(Directory.Exists(folder), $"{folder} is missing. Run `make binaries`.");
        return folder;
    }
}
