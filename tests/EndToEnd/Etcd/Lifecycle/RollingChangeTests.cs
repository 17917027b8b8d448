namespace GitOpsOperator.EndToEnd.Tests.Etcd.Lifecycle;

/// <summary>Tests rolling restarts for reasons other than an upgrade, and a commit that combines several changes.</summary>
public sealed class RollingChangeTests
{
    [Fact]
    public async Task Combined_commit_updates_existing_members_before_adding_new_ones()
    {
        const string Further = """
              resources:
                requests: {cpu: 10m}
              options:
                quotaBackendBytes: 64Mi
                extraFlags: {max-request-bytes: 2097152}
              podLabels: {team: orders}
              podAnnotations: {example.com/note: "yes"}
            """;
        var cancellationToken = TestContext.Current.CancellationToken;
        var old = Binaries.Etcd(Binaries.Newer);
        var @new = Binaries.Etcd(Binaries.Newest);
        await using var run = await EtcdRun.StartAsync(old, cancellationToken);
        await run.ResizeAsync(3, cancellationToken);
        await run.StartWriterAsync(cancellationToken);

        var status = await run.ConvergedAsync(await run.CommitAsync(4, @new, cancellationToken, Further), 4, cancellationToken);

        var names = status.Members.Select(member => member.Name).ToArray();
        Assert.All(await run.VersionsAsync(names, cancellationToken), version => Assert.Equal(@new, version));
        Assert.All((await run.MetricsAsync(names, cancellationToken)).Values, metrics =>
            Assert.Contains("etcd_server_quota_backend_bytes 6.7108864e+07", metrics, StringComparison.Ordinal)
        );
        Assert.Equal(
            4,
            (await run.KubectlAsync(["get", "pods", "-l", "team=orders", "-o", "name"], cancellationToken))
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Length
        );
        var lines = run.Lines.ToList();
        Assert.True(
            lines.FindLastIndex(line => line.Contains(": restart orders-", StringComparison.Ordinal))
                < lines.FindIndex(line => line.Contains(": add member orders-3", StringComparison.Ordinal)),
            "the size was changed before the version"
        );
        var account = await run.AccountAsync(cancellationToken);
        Assert.Empty(account.History.Lost(account.Stored));
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"acknowledged {account.History.Acknowledged}, all at once: longest pause {account.History.MaxPause()} ms"
        );
    }

    [Fact]
    public async Task Requested_restart_restarts_each_member_once()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), cancellationToken, listen: "127.0.0.1:8080");
        await run.ResizeAsync(3, cancellationToken);
        await run.StartWriterAsync(cancellationToken);
        var before = await PodsAsync();
        Assert.Equal(3, before.Length);

        await run.QueryOperatorAsync(["restart", "etcd/orders"], cancellationToken);

        await run.UntilAsync(
            "three members, each restarted once",
            status => status is { Phase: "Converged", HealthyVoters: 3 } && Restarts() >= 3,
            cancellationToken
        );
        Assert.Empty((await PodsAsync()).Intersect(before));
        Assert.Equal(3, Restarts());
        var account = await run.AccountAsync(cancellationToken);
        Assert.Empty(account.History.Lost(account.Stored));

        int Restarts() =>
            run.Lines.Count(line =>
                line.Contains("etcd/orders: restart orders-", StringComparison.Ordinal)
                && !line.Contains(": not complete yet: ", StringComparison.Ordinal)
            );

        async Task<string[]> PodsAsync() =>
            (
                await run.KubectlAsync(
                    ["get", "pods", "-l", "gitops-operator.dev/member", "-o", "jsonpath={.items[*].metadata.uid}"],
                    cancellationToken
                )
            ).Split(' ', StringSplitOptions.RemoveEmptyEntries);
    }
}
