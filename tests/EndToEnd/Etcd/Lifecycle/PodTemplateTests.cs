namespace GitOpsOperator.EndToEnd.Tests.Etcd.Lifecycle;

/// <summary>Tests running members with third-party images and with pod fields that only <c>podTemplate</c> can set.</summary>
public sealed class PodTemplateTests
{
    [Fact]
    public async Task Upgrade_works_with_a_custom_registry_and_pod_template_overrides()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var old = Binaries.Etcd(Binaries.Newer);
        var @new = Binaries.Etcd(Binaries.Newest);
        await using var run = await EtcdRun.StartAsync(old, cancellationToken);
        var approval = $"gitops-operator.dev/approve: '{PublicationApproval.Compute(new("etcd", "default", "orders"), "NodePort")}'";
        await run.ConvergedAsync(await run.CommitAsync(1, old, cancellationToken, Pods($"{old}-0"), approval), 1, cancellationToken);
        await run.StartWriterAsync(cancellationToken);

        var status = await run.ConvergedAsync(await run.CommitAsync(3, @new, cancellationToken, Pods($"{@new}-0")), 3, cancellationToken);

        var members = status.Members.Select(member => member.Name).ToArray();
        Assert.All(await run.VersionsAsync(members, cancellationToken), version => Assert.Equal(@new, version));
        var pod = JsonNode.Parse(await run.KubectlAsync(["get", "pod", $"{members[0]}-0", "-o", "json"], cancellationToken))!["spec"]!;
        Assert.Equal(["etcd", "watcher"], pod["containers"]!.AsArray().Select(container => (string?)container!["name"]));
        Assert.Equal(10, (int?)pod["terminationGracePeriodSeconds"]);
        Assert.Equal(
            "NodePort",
            await run.KubectlAsync(["get", "service", "orders-client", "-o", "jsonpath={.spec.type}"], cancellationToken)
        );
        var account = await run.AccountAsync(cancellationToken);
        Assert.Empty(account.History.Lost(account.Stored));
    }

    private static string Pods(string tag) =>
        $$"""
              image: {repository: registry.k8s.io/etcd, tag: {{tag}}}
              clientService: {type: NodePort}
              podTemplate:
                spec:
                  terminationGracePeriodSeconds: 10
                  containers:
                    - name: etcd
                      env: [{name: GODEBUG, value: madvdontneed=1}]
                    - name: watcher
                      image: registry.example.com/debian:12
                      command: [sh, -c, "while :; do sleep 1; done"]
            """;
}
