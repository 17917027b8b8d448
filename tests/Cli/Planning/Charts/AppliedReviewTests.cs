using GitOpsOperator.Domains.Valkey;
using GitOpsOperator.Operator.Hosting;
using GitOpsOperator.Operator.PullRequests;
using GitOpsOperator.OperatorKit.Applied;
using GitOpsOperator.OperatorKit.Charts;
using static GitOpsOperator.OperatorKit.Applied.AppliedWorld;

namespace GitOpsOperator.Cli.Tests.Planning.Charts;

/// <summary>Reviews branches that change the Helm release or the Kustomization of an applied cluster.</summary>
[Tier(Tier.Long)]
public sealed class AppliedReviewTests : IAsyncLifetime
{
    private const string Claim = ", annotations: {gitops-operator.dev/source: Applied}";

    private const string Template = """
        {{- if .Values.broken }}{{ fail "broken on purpose" }}{{ end }}
        {{- if not .Values.removed }}
        apiVersion: gitops-operator.dev/v1alpha1
        kind: EtcdCluster
        metadata: {name: {{ .Release.Name }}}
        spec: {size: {{ .Values.size | default 1 }}, version: 3.5.16, storage: {size: 1Gi}}
        {{- end }}
        """;

    private AppliedWorld _world = null!;
    private string _settings = ", helm: {}";

    public async ValueTask InitializeAsync()
    {
        _world = await CreateAsync();
        _world.Git.Commit("clusters/orders.yaml", _ => _world.Git.Document);
        _world.Git.Commit("orders.yaml", _ => "");
        await _world.StartAsync();
    }

    public ValueTask DisposeAsync() => _world.DisposeAsync();

    [Fact]
    [Tier(Tier.Test)]
    public async Task Changed_release_plans_its_cluster()
    {
        await InstallReleaseAsync();

        await ExpectAsync(["etcd/cache", "spec.size 1 → 3"], ("flux/cache.yaml", Define("cache", "size: 3")));
        await ExpectAsync(["etcd/other", "new cluster", "1 member to add"], ("flux/other.yaml", Define("other", "")));
        await ExpectAsync(["Invalid", "spec.size"], ("flux/cache.yaml", Define("cache", "size: many")));
        await ExpectAsync(["No clusters are affected"], ("flux/cache.yaml", Define("cache", "image: new")));
        await ExpectAsync(["Unknown", "broken on purpose"], ("flux/cache.yaml", Define("cache", "broken: true")));
        _settings = "";
        await ExpectAsync(["Unknown", "helm.locations"], ("flux/cache.yaml", Define("cache", "size: 3")));
    }

    [Theory]
    [InlineData("", "**Outage: ")]
    [InlineData(", deletionPolicy: Delete, deleteVolumes: true", "**Outage: ")]
    [InlineData(", deletionPolicy: Retain", "Stops managing 1")]
    public async Task Removed_object_follows_its_deletion_policy(string policy, string verdict)
    {
        await InstallReleaseAsync(Spec + policy);

        await ExpectAsync([verdict], ("flux/cache.yaml", Define("cache", "removed: true")));
        await ExpectAsync([verdict], ("flux/cache.yaml", ""));
    }

    [Theory]
    [InlineData("", "Unknown")]
    [InlineData(", deletionPolicy: Retain", "No clusters are affected")]
    public async Task Object_that_moves_to_another_Kustomization_may_be_deleted_first(string policy, string verdict)
    {
        _world.Git.Commit("flux/apps.yaml", _ => DefineKustomization("apps"));
        _world.Git.Commit("apps/cache.yaml", _ => Format("cache", Spec + policy));
        await _world.CreateClusterAsync("cache", Spec + policy);
        var renamed = ("flux/apps.yaml", DefineKustomization("apps").Replace("name: apps", "name: shop"));

        await ExpectAsync([verdict], renamed);
        Assert.Contains("1 of 2 clusters changed", await ReviewAsync(["--documents-only"], renamed));
    }

    [Theory]
    [InlineData("", "Stops managing 1")]
    [InlineData(", deletionPolicy: Delete", "Outage")]
    public async Task Pruned_object_stops_its_cluster_only_on_request(string policy, string verdict)
    {
        _world.Git.Commit("flux/apps.yaml", _ => DefineKustomization("apps"));
        _world.Git.Commit("apps/cache.yaml", _ => Format("cache", Spec + policy));
        await _world.CreateClusterAsync("cache", Spec + policy, FluxKustomization.Labels);

        await ExpectAsync([verdict], ("flux/apps.yaml", ""));
    }

    [Theory]
    [InlineData("", "No clusters are affected")]
    [InlineData(", deletionPolicy: Delete", "may be deleted first")]
    public async Task Renamed_Application_deletes_the_objects_of_its_release(string policy, string verdict)
    {
        CommitChart();
        _world.Git.Commit("argo/cache.yaml", _ => DefineApplication("shop"));
        const string Tracked = ", annotations: {argocd.argoproj.io/tracking-id: 'shop:gitops-operator.dev/EtcdCluster:default/cache'}";
        await _world.CreateClusterAsync("cache", Spec + policy, Tracked);

        await ExpectAsync([verdict], ("argo/cache.yaml", DefineApplication("store")));
    }

    [Fact]
    public async Task Adopted_object_does_not_delete_its_volumes()
    {
        const string Deleting = $"{Spec}, deletionPolicy: Delete, deleteVolumes: true";
        await InstallReleaseAsync(Deleting);
        await _world.ApplyAsync("cache", Deleting);
        await _world.EvaluateAsync();
        await _world.ApplyAsync("cache", Deleting, MarkRelease("cache"));

        await ExpectAsync(["Stops managing 1"], ("flux/cache.yaml", ""));
    }

    [Fact]
    public async Task Release_deletes_an_object_that_another_release_has_adopted()
    {
        await InstallReleaseAsync();
        await _world.ApplyAsync("cache", metadata: MarkRelease("other"));

        await ExpectAsync(["Stops managing 1"], ("flux/cache.yaml", Define("cache", "removed: true")));
    }

    [Theory]
    [InlineData("", "Stops managing 1", "may delete it after the adoption")]
    [InlineData(", helm.sh/resource-policy: keep", "No clusters are affected", "No clusters are affected")]
    public async Task Release_keeps_an_object_only_if_the_live_object_has_the_policy(string policy, string removal, string move)
    {
        const string Kept = "cache, annotations: {helm.sh/resource-policy: keep}";
        CommitChart();
        _world.Git.Commit("chart/templates/etcd.yaml", _ => Template.Replace("{{ .Release.Name }}", Kept));
        _world.Git.Commit("flux/cache.yaml", _ => Define("cache", ""));
        var metadata = $", annotations: {{meta.helm.sh/release-name: cache{policy}}}";
        await _world.CreateClusterAsync("cache", $"{Spec}, deletionPolicy: Retain", metadata);
        var removed = ("flux/cache.yaml", Define("cache", "removed: true"));

        await ExpectAsync([removal], removed);
        await ExpectAsync([move], removed, ("flux/other.yaml", Define("other", "")));
    }

    [Fact]
    public async Task Release_that_replaces_a_manifest_in_Git_may_keep_its_settings()
    {
        CommitChart();
        _world.Git.Commit("chart/templates/etcd.yaml", _ => Template.Replace("{{ .Release.Name }}", $"cache{Claim}"));
        _world.Git.Commit("clusters/cache.yaml", _ => Format("cache", $"{Spec}, keepHistory: true"));
        await _world.StopAsync();
        await _world.StartAsync(withGit: true);
        await _world.WaitForOwnerAsync("cache", _world.Git.RepositoryUrl);
        await _world.WaitForMirrorAsync("cache");

        var review = await ExpectAsync([], ("clusters/cache.yaml", ""), ("flux/cache.yaml", Define("cache", "")));

        Assert.Matches("Git's settings in .*keepHistory", review.Replace("&#39;", "'"));
    }

    [Fact]
    public async Task Application_that_tracks_by_label_prunes_an_object_that_has_the_marks_of_an_earlier_release()
    {
        const string Deleting = $"{Spec}, deletionPolicy: Delete";
        CommitChart();
        _world.Git.Commit("argo/cache.yaml", _ => DefineApplication("shop"));
        await _world.CreateClusterAsync("cache", Deleting, $", labels: {{app.kubernetes.io/instance: shop}}{MarkRelease("earlier")}");

        await ExpectAsync(["Outage"], ("argo/cache.yaml", ""));
    }

    [Fact]
    public async Task Release_adopts_an_object_only_if_its_failure_would_stop_no_pod()
    {
        CommitChart();
        await _world.CreateClusterAsync("cache");

        await ExpectAsync(["Unknown", "deletes it if the release fails"], ("flux/cache.yaml", Define("cache", "")));
        await ExpectAsync(["meta.helm.sh/release-name=cache"], ("flux/cache.yaml", Define("cache", "")));
        await _world.ApplyAsync("cache", metadata: MarkRelease("cache"));
        Assert.DoesNotContain("Unknown", await ExpectAsync([], ("flux/cache.yaml", Define("cache", ""))));
    }

    [Fact]
    public async Task Kustomization_prunes_an_object_that_has_the_marks_of_an_earlier_release()
    {
        const string Deleting = $"{Spec}, deletionPolicy: Delete";
        _world.Git.Commit("flux/apps.yaml", _ => DefineKustomization("apps"));
        _world.Git.Commit("apps/cache.yaml", _ => Format("cache", Deleting));
        await _world.CreateClusterAsync("cache", Deleting, FluxKustomization.Labels + MarkRelease("earlier"));

        await ExpectAsync(["Outage"], ("flux/apps.yaml", ""));
    }

    [Fact]
    public async Task One_pull_request_moves_a_cluster_to_Git()
    {
        _world.Git.Commit("flux/apps.yaml", _ => DefineKustomization("apps"));
        _world.Git.Commit("apps/cache.yaml", _ => Format("cache"));
        await _world.CreateClusterAsync("cache");
        var claimed = Format("cache", metadata: ", annotations: {gitops-operator.dev/source: Git}");

        await ExpectAsync(["Invalid", "source: Git"], ("flux/apps.yaml", ""), ("clusters/cache.yaml", Format("cache")));
        Assert.DoesNotMatch("Invalid|Outage", await ExpectAsync(["etcd/cache"], ("flux/apps.yaml", ""), ("clusters/cache.yaml", claimed)));
    }

    [Fact]
    public async Task One_pull_request_moves_a_cluster_from_Git()
    {
        _world.Git.Commit("clusters/cache.yaml", _ => Format("cache"));
        await _world.StopAsync();
        await _world.StartAsync(withGit: true);
        await _world.WaitForOwnerAsync("cache", _world.Git.RepositoryUrl);
        await _world.WaitForMirrorAsync("cache");
        (string, string)[] move = [("clusters/cache.yaml", ""), ("flux/apps.yaml", DefineKustomization("apps"))];
        var scaled = Spec.Replace("size: 1,", "size: 3,");

        await ExpectAsync(["Stops managing 1"], [.. move, ("apps/cache.yaml", Format("cache", scaled))]);
        var review = await ExpectAsync(
            ["2 members to add", "1 of 2 clusters"],
            [.. move, ("apps/cache.yaml", Format("cache", scaled, Claim))]
        );
        Assert.DoesNotContain("Stops managing", review);
    }

    [Fact]
    public async Task Kustomization_deletes_an_object_that_Helm_would_keep()
    {
        _world.Git.Commit("flux/apps.yaml", _ => DefineKustomization("apps"));
        _world.Git.Commit("apps/cache.yaml", _ => Format("cache", metadata: ", annotations: {helm.sh/resource-policy: keep}"));
        await _world.CreateClusterAsync("cache");

        await ExpectAsync(["Outage"], ("flux/apps.yaml", ""));
    }

    [Fact]
    public async Task Deletion_of_a_blocked_Valkey_is_an_outage()
    {
        const string Valkey =
            "apiVersion: gitops-operator.dev/v1alpha1\nkind: Valkey\nmetadata: {name: pages}\n"
            + "spec: {size: 1, version: 9.1.0, resources: {limits: {memory: 256Mi}}, storage: {size: 1Gi}}\n";
        _world.Git.Commit("flux/apps.yaml", _ => DefineKustomization("apps"));
        _world.Git.Commit("apps/pages.yaml", _ => Valkey);
        await _world.StopAsync();
        await _world.KubectlAsync("apply", "-f", Checkout.File("deploy", "valkey", "definitions.yaml"));
        await _world.StartAsync(configure: configuration =>
            configuration.Modules.Select(module => module.Options?.Values).OfType<ValkeyOptions>().Single().Enabled = true
        );
        await _world.KubectlAsync("apply", "-f", _world.Git.Write("pages.yaml", Valkey));
        await _world.WaitForOwnerAsync("pages", AppliedSource.Url);

        await ExpectAsync(["Outage: the object of valkey/pages is deleted"], ("flux/apps.yaml", ""));
    }

    [Fact]
    public async Task Each_failed_search_is_reported()
    {
        await InstallReleaseAsync();
        _world.Git.Commit("flux/apps.yaml", _ => DefineKustomization("apps"));
        foreach (var index in Enumerable.Range(0, 12))
        {
            _world.Git.Commit($"apps/{index}.yaml", _ => Format($"cluster{index}"));
        }

        _settings += ", limits: {maxFiles: 10}";

        await ExpectAsync(
            ["Partly checked", "Helm releases: ", "the applied clusters of Kustomizations and"],
            ("flux/cache.yaml", Define("cache", "removed: true"))
        );
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Repository_learns_nothing_about_a_namespace_that_it_may_not_use()
    {
        await InstallReleaseAsync();
        _settings += ", allow: {namespaces: [shop]}";

        Assert.DoesNotContain("etcd/cache", await ExpectAsync(["not planned"], ("flux/cache.yaml", Define("cache", "broken: true"))));
        Assert.DoesNotContain("etcd/cache", await ExpectAsync(["exclude its namespace"], ("flux/cache.yaml", "")));
    }

    [Fact]
    public async Task Changed_Kustomization_plans_its_cluster()
    {
        const string Resources = "namespace: default\nresources: [cache.yaml]";
        _world.Git.Commit("flux/apps.yaml", _ => DefineKustomization("apps"));
        _world.Git.Commit("apps/kustomization.yaml", _ => Resources);
        _world.Git.Commit("apps/cache.yaml", _ => Format("cache"));
        await _world.CreateClusterAsync("cache");
        var scaled = Format("cache").Replace("size: 1,", "size: 3,");

        await ExpectAsync(["etcd/cache", "spec.size 1 → 3"], ("apps/cache.yaml", scaled));
        await ExpectAsync(["Outage"], ("flux/apps.yaml", ""));
        await ExpectAsync(["Unknown", "typo.yaml"], ("apps/kustomization.yaml", "resources: [typo.yaml]"));
        await ExpectAsync(["new cluster"], ("apps/cache.yaml", $"{Format("cache")}---\n{Format("new", metadata: Claim)}"));
        await ExpectAsync(["new cluster"], ("apps/cache.yaml", $"{Format("cache")}---\n{Format("new")}"));
        await ExpectAsync(["No clusters are affected"], ("README.md", "unrelated"));
        await ExpectAsync(["several definitions"], ("flux/staging.yaml", DefineKustomization("staging")), ("staging/cache.yaml", scaled));
        Assert.Contains("not checked against the live state", await ReviewAsync(["--documents-only"], ("apps/cache.yaml", scaled)));
    }

    [Fact]
    public async Task Reviewer_of_the_operator_includes_applied_clusters()
    {
        await _world.StopAsync();
        var host = await _world.Git.StartOperatorAsync("second", configure: configuration => configuration.AppliedObjects.Enabled = true);

        var reviewer = host.Services.GetRequiredService<RepositoryServiceScopes>()["platform"].GetRequiredService<Reviewer>();

        Assert.True(reviewer.Charts!.Applied!.IsEnabled);
    }

    private string DefineApplication(string name) =>
        $"apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {{name: {name}, namespace: argocd}}\nspec:\n"
        + "  destination: {server: 'https://kubernetes.default.svc', namespace: default}\n"
        + $"  source: {{repoURL: '{_world.Git.RepositoryUrl}', targetRevision: HEAD, path: chart, helm: {{releaseName: cache}}}}\n";

    private static string DefineKustomization(string folder) =>
        $"apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {{name: {folder}, namespace: flux-system}}\n"
        + $"spec: {{sourceRef: {{kind: GitRepository, name: flux-system}}, path: ./{folder}}}\n";

    private static string Define(string name, string values) =>
        ReleaseCheckout
            .Release(name: name, chart: "./chart", more: $"values: {{{values}}}")
            .Replace("HelmRepository, name: charts", "GitRepository, name: flux-system")
            .Replace("namespace: shop", "namespace: default");

    private void CommitChart()
    {
        ReleaseCheckout.RequireHelm();
        _world.Git.Commit("chart/Chart.yaml", _ => "apiVersion: v2\nname: app\nversion: 0.1.0");
        _world.Git.Commit("chart/templates/etcd.yaml", _ => Template);
    }

    private async Task InstallReleaseAsync(string spec = Spec)
    {
        CommitChart();
        _world.Git.Commit("flux/cache.yaml", _ => Define("cache", ""));
        await _world.CreateClusterAsync("cache", spec, MarkRelease("cache"));
    }

    private async Task<string> ExpectAsync(string[] texts, params (string Path, string Text)[] edits)
    {
        var review = await ReviewAsync([], edits);
        TestContext.Current.TestOutputHelper!.WriteLine(review);
        Assert.True(texts.All(review.Contains), $"{string.Join(", ", texts)}: {review}");
        return review;
    }

    private async Task<string> ReviewAsync(string[] flags, params (string Path, string Text)[] edits)
    {
        var (git, clone) = (_world.Git, Path.Combine(_world.Git.Folder, $"{Guid.NewGuid()}"));
        using var repository = new LibGit2Sharp.Repository(
            LibGit2Sharp.Repository.Clone(git.RepositoryUrl, clone, new() { BranchName = "main" })
        );
        foreach (var (path, text) in edits)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(clone, path))!);
            await File.WriteAllTextAsync(Path.Combine(clone, path), text, TestContext.Current.CancellationToken);
            if (text.Length == 0)
            {
                File.Delete(Path.Combine(clone, path));
            }
        }

        LibGit2Sharp.Commands.Stage(repository, "*");
        var author = new LibGit2Sharp.Signature("bot", "bot@example.com", DateTimeOffset.UnixEpoch);
        repository.Commit("Change", author, author, new());
        repository.Network.Push(repository.Network.Remotes["origin"], "+refs/heads/main:refs/heads/change");
        var config = git.Write(
            "config.yaml",
            $"kubeconfig: {git.Kubeconfig}\nappliedObjects: {{enabled: true}}\nvalkey: {{enabled: true}}\n"
                + $"repositories: [{{name: platform, url: {git.RepositoryUrl}, path: clusters, writeBack: false{_settings}}}]\n"
        );
        using var output = new StringWriter();
        await CommandLine.RunAsync(
            ["plan", "-c", config, "--server", LoopbackPorts.RefusingUrl, "--revision", "refs/heads/change", "-o", "markdown", .. flags],
            Modules.Create,
            new() { Output = output, Error = output }
        );
        return output.ToString().Replace("\\", "");
    }
}
