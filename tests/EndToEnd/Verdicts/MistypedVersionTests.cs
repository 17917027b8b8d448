using GitOpsOperator.EndToEnd.Tests.Charts;
using GitOpsOperator.TestKit.GitHub;
using k8s;
using k8s.Models;

namespace GitOpsOperator.EndToEnd.Tests.Verdicts;

/// <summary>Reviews and merges an image that a real registry does not have, for clusters with several replicas.</summary>
public sealed partial class MistypedVersionTests
{
    private const string Namespace = "shop";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>etcd tests a new version on a snapshot, so its case mistypes the tag, which bypasses that test.</summary>
    [GitHubTheory]
    [InlineData("etcd", 3, "etcd-development/etcd")]
    [InlineData("valkey", 3, "valkey/valkey")]
    [InlineData("prometheus", 2, "prometheus/prometheus")]
    [InlineData("agent", 2, "prometheus/prometheus")]
    [InlineData("alertmanager", 2, "prometheus/alertmanager")]
    public async Task Missing_image_is_at_risk_and_its_merge_stops_no_pod(string kind, int size, string repository)
    {
        await using var forge = await FakeGitHub.StartAsync();
        await using var registry = ChartRegistry.Start();
        await using var run = await VerdictRun.StartAsync(forge, registry.Port);
        var shape = new ClusterShape(kind, size, Memory: 512, Volume: 1);
        var manifest = shape.WriteManifest(Namespace).TrimEnd();
        var version = VersionField().Match(manifest).Value;
        RepositoryFile[] Write(string text) => [new($"{Namespace}/{kind}.yaml", $"{text}\n")];
        string WithTag(string tag) => $"{manifest}\n  image: " + (shape.StoresKeys ? $"{{tag: {tag}}}" : $"quay.io/{repository}:{tag}");
        var namespaceText = $"apiVersion: v1\nkind: Namespace\nmetadata: {{name: {Namespace}}}\n---\n";
        var namespaceFile = new RepositoryFile("shop/namespace.yaml", namespaceText + VerdictCase.WriteDiscoveryAccess(Namespace), true);
        await run.PrepareAsync([namespaceFile, .. Write(manifest)]);
        await WaitForStatusAsync(run, shape, status => status.Phase == "Converged");
        var runningPods = (await ListPodsAsync(run)).ConvertAll(pod => pod.Uid());
        Assert.Equal(size, runningPods.Count);

        var mistypedVersion = $"{version}9";
        var mistyped = kind == "etcd" ? WithTag("latset") : VersionField().Replace(manifest, kind == "valkey" ? "9.1.99" : mistypedVersion);
        var typo = await run.ReviewAndMergeAsync(Namespace, Write(mistyped), PlanCommands.RevisionAndFolder);
        var blocked = await WaitForStatusAsync(run, shape, status => status.Blocked is not null);

        Assert.Equal(runningPods, (await ListPodsAsync(run)).ConvertAll(pod => pod.Uid()));
        Assert.Contains("was not restarted: cannot pull image", blocked.Blocked!.Reason, StringComparison.Ordinal);
        string[] verdicts = [typo.Review.Headline, .. typo.Plans.Select(plan => $"{plan.Json["verdict"]}")];
        Assert.All(verdicts, verdict => Assert.Contains("At risk: cannot pull image", verdict, StringComparison.Ordinal));

        // The sandbox ignores the suffix of a tag.
        var correctTag = $"{version}-0";
        await registry.PushImageAsync(repository, correctTag, Token);
        var fix = await run.ReviewAndMergeAsync(Namespace, Write(WithTag(correctTag)), PlanCommands.None);
        Assert.StartsWith("Safe:", fix.Review.Headline, StringComparison.Ordinal);
        await WaitForStatusAsync(run, shape, status => status.Phase == "Converged" && status.Revision == fix.Head);
        var images = (await ListPodsAsync(run)).Select(pod => pod.Spec.Containers[0].Image.Split(':')[^1]);
        Assert.Equal(Enumerable.Repeat(correctTag, size), images);
    }

    /// <summary>A trial without requests fits a quota on CPU and memory. A quota on pods leaves no room for any trial.</summary>
    [GitHubTheory]
    [InlineData("limits.memory", "Partly checked", "cannot pull image")]
    [InlineData("pods", "Needs approval", "cannot create a trial pod")]
    public async Task Full_quota_lets_no_mistyped_version_stop_a_pod(string resource, string verdict, string cause)
    {
        await using var forge = await FakeGitHub.StartAsync();
        await using var run = await VerdictRun.StartAsync(forge);
        var shape = new ClusterShape("valkey", Size: 3, Memory: 512, Volume: 1);
        var manifest = shape.WriteManifest(Namespace);
        var quota = $$"""
            apiVersion: v1
            kind: Namespace
            metadata: {name: {{Namespace}} }
            ---
            apiVersion: v1
            kind: ResourceQuota
            metadata: {name: budget, namespace: {{Namespace}} }
            spec: {hard: { {{resource}}: "{{shape.ComputeUsage()[resource]}}" } }
            """;
        await run.PrepareAsync([new RepositoryFile("shop/namespace.yaml", quota, IsPrerequisite: true), new("shop/valkey.yaml", manifest)]);
        await WaitForStatusAsync(run, shape, status => status.Phase == "Converged");
        var runningPods = (await ListPodsAsync(run)).ConvertAll(pod => pod.Uid());

        RepositoryFile[] mistyped = [new("shop/valkey.yaml", VersionField().Replace(manifest, "9.1.99"))];
        var typo = await run.ReviewAndMergeAsync(Namespace, mistyped, PlanCommands.None);
        var blocked = await WaitForStatusAsync(run, shape, status => status.Blocked is not null);

        Assert.Equal(runningPods, (await ListPodsAsync(run)).ConvertAll(pod => pod.Uid()));
        Assert.Contains(cause, blocked.Blocked!.Reason, StringComparison.Ordinal);
        Assert.StartsWith(verdict, typo.Review.Headline, StringComparison.Ordinal);
    }

    private static Task<StatusFile> WaitForStatusAsync(VerdictRun run, ClusterShape shape, Func<StatusFile, bool> holds) =>
        run.Sandbox.Watchdog.PollAsync(
            $"the status of {shape.Kind}",
            token => run.ReadStatusAsync($"{Namespace}/{shape.StatusFileName}", token),
            holds,
            Token
        );

    /// <summary>Lists the servers whose containers all run.</summary>
    private static async Task<List<V1Pod>> ListPodsAsync(VerdictRun run) =>
        [
            .. from pod in (await run.Client.CoreV1.ListNamespacedPodAsync(Namespace, cancellationToken: Token)).Items
            where pod.Spec.RestartPolicy != "Never" && pod.Metadata.DeletionTimestamp is null
            where pod.Status.ContainerStatuses?.All(container => container.State.Running is not null) == true
            select pod,
        ];

    [GeneratedRegex(@"(?<=  version: )\S+")]
    private static partial Regex VersionField();
}
