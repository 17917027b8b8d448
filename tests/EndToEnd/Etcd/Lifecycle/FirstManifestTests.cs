namespace GitOpsOperator.EndToEnd.Tests.Etcd.Lifecycle;

/// <summary>A cluster's first manifest often contains a mistake. The next commit must be able to fix it without manual cleanup.</summary>
public sealed class FirstManifestTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Failed_bootstrap_reports_its_cause_and_recovers_with_the_next_commit()
    {
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), Token);

        await run.CommitAsync(3, Binaries.Etcd(Binaries.Newer), Token, "  nodeSelector: {disk: none-has-this}");
        await UntilItWaitsForAsync(run, "its pod cannot be scheduled");
        await run.CommitAsync(3, "3.5.99", Token);
        await UntilItWaitsForAsync(
            run,
            "its container has not started: ErrImagePull: cannot pull image gcr.io/etcd-development/etcd:v3.5.99"
        );

        await run.ResizeAsync(3, Token);
        Assert.Equal(3, (await run.MembersAsync(Token)).Count);
        await run.KeptItsPlansAsync(Token);
    }

    [Fact]
    public async Task Missing_namespace_is_reported_in_Git_and_bootstrap_resumes_once_it_exists()
    {
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), Token);
        const string Status = "status/payments/ledger.yaml";

        await run.CommitFileAsync(
            "ledger.yaml",
            $$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: ledger, namespace: payments}
            spec: {size: 1, storage: {size: 1Gi}, version: {{Binaries.Etcd(Binaries.Newer)}} }
            """,
            Token
        );
        var blocked = await run.FileUntilAsync(Status, "the namespace's lack", yaml => yaml.Contains("namespace-missing"), Token);
        Assert.Contains("namespace payments does not exist", blocked, StringComparison.Ordinal);
        Assert.DoesNotContain(run.Lines, line => line.Contains("   at ", StringComparison.Ordinal));

        await run.KubectlAsync(["create", "namespace", "payments"], Token);
        await run.FileUntilAsync(Status, "a cluster", yaml => yaml.Contains("phase: Converged"), Token);
        await run.KeptItsPlansAsync(Token);
    }

    private static async Task UntilItWaitsForAsync(EtcdRun run, string trouble) =>
        await run.UntilAsync(
            trouble,
            status => status.CurrentStep is { } step && step.Contains($"orders-0, to respond: {trouble}", StringComparison.Ordinal),
            Token
        );
}
