using GitOpsOperator.EndToEnd.Tests.Etcd;

namespace GitOpsOperator.EndToEnd.Tests.Installation;

/// <summary>
/// Resizes a cluster with a real kube-apiserver and real controllers. This confirms the results that other tests obtain with the sandbox's
/// API server.
/// </summary>
public sealed class KubeApiServerTests
{
    [Fact]
    public async Task Resizing_on_a_real_API_server_loses_no_acknowledged_write()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), cancellationToken, RealApiServer.Assets());
        using var version = JsonDocument.Parse(await run.KubectlAsync(["get", "--raw", "/version"], cancellationToken));

        await run.ResizeAsync(1, cancellationToken);
        await run.StartBusyWriterAsync(cancellationToken);
        var three = await run.ResizeAsync(3, cancellationToken);
        Assert.All(three.Members, member => Assert.True(member.Healthy, $"{member.Name} is not healthy at size 3"));
        await UntilListedAsync(
            run,
            "pods",
            "{.metadata.name} {.status.phase}",
            "orders-0-0 Running\norders-1-0 Running\norders-2-0 Running",
            cancellationToken
        );

        // Only the real StatefulSet controller creates ControllerRevisions, so their presence proves that it created the pods.
        await UntilListedAsync(
            run,
            "controllerrevisions",
            "{.metadata.ownerReferences[0].name}",
            "orders-0\norders-1\norders-2",
            cancellationToken
        );
        Assert.Contains(
            "kube-controller-manager",
            await run.KubectlAsync(["get", "statefulset", "orders-0", "-o", "yaml", "--show-managed-fields"], cancellationToken),
            StringComparison.Ordinal
        );

        // Controllers that the operator does not need also look up the pods on each node. They must not report errors for the sandbox's
        // nodes.
        Assert.DoesNotContain(
            "not found",
            await run.KubectlAsync(["get", "events", "-o", "jsonpath={.items[*].message}"], cancellationToken),
            StringComparison.Ordinal
        );
        await UntilListedAsync(
            run,
            "nodes",
            "{.metadata.name} {.status.conditions[?(@.type==\"Ready\")].status}",
            "sandbox-1 True\nsandbox-2 True\nsandbox-3 True",
            cancellationToken
        );

        await run.ShrinkAwayFromLeaderAsync(3, 1, cancellationToken);

        await run.WritesAsync(200, cancellationToken);
        var account = await run.AccountAsync(cancellationToken);
        Assert.Empty(account.History.Lost(account.Stored));
        await UntilListedAsync(run, "pods", "{.metadata.name} {.status.phase}", "orders-0-0 Running", cancellationToken);
        await UntilListedAsync(
            run,
            "persistentvolumeclaims",
            "{.metadata.name} {.status.phase}",
            "data-orders-0-0 Bound",
            cancellationToken
        );
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"acknowledged {account.History.Acknowledged}, unknown {account.History.Unknown}, longest pause "
                + $"{account.History.MaxPause()} ms, lost 0, on Kubernetes "
                + $"{version.RootElement.GetProperty("gitVersion").GetString()}"
        );
    }

    /// <summary>The controllers and the kubelet act on cached state, so their objects can lag behind the operator's status.</summary>
    private static Task<string> UntilListedAsync(
        EtcdRun run,
        string kind,
        string line,
        string expected,
        CancellationToken cancellationToken
    ) =>
        Eventually.ReturnsAsync(
            () => NamesAsync(run, kind, line, cancellationToken),
            names => names == expected,
            names => $"expected {kind}:\n{expected}\nfound:\n{names}",
            cancellationToken
        );

    /// <summary>Returns one line for each object, sorted by name.</summary>
    private static async Task<string> NamesAsync(EtcdRun run, string kind, string line, CancellationToken cancellationToken)
    {
        var all = await run.KubectlAsync(["get", kind, "-o", $"jsonpath={{range .items[*]}}{line}{{\"\\n\"}}{{end}}"], cancellationToken);
        return string.Join('\n', all.Split('\n', StringSplitOptions.RemoveEmptyEntries).Distinct().Order(StringComparer.Ordinal));
    }
}
