namespace GitOpsOperator.Sandbox.Tests.Node;

[Tier(Tier.Long)]
public sealed class ConfigMapVolumeTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    /// <summary>The ConfigMap is created shortly before it changes. That earlier event must not shorten the delay of the change.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(10)]
    public async Task Change_reaches_the_running_pod_after_the_projection_delay(int seconds)
    {
        await using var sandbox = new SandboxFixture { ProjectionDelay = TimeSpan.FromSeconds(seconds) };
        await sandbox.InitializeAsync();
        var api = sandbox.Client.CoreV1;
        var ns = await sandbox.NamespaceAsync("projection", Cancelled);
        await api.CreateNamespacedConfigMapAsync(CreateSettings("first"), ns, cancellationToken: Cancelled);
        await api.CreateNamespacedPodAsync(CreateReader(), ns, cancellationToken: Cancelled);
        await WaitForLogAsync("first");

        var sinceChange = Stopwatch.StartNew();
        await api.ReplaceNamespacedConfigMapAsync(CreateSettings("second"), "settings", ns, cancellationToken: Cancelled);
        await WaitForLogAsync("second");

        Assert.True(sinceChange.Elapsed >= sandbox.ProjectionDelay, $"the change arrived after only {sinceChange.Elapsed}");
        var pod = await SandboxFixture.UntilAsync(
            () => api.ReadNamespacedPodAsync("reader", ns, cancellationToken: Cancelled),
            pod => pod.Status?.Phase == "Running",
            Cancelled
        );
        Assert.Equal(0, pod.Status.ContainerStatuses[0].RestartCount);

        Task WaitForLogAsync(string text) =>
            SandboxFixture.UntilAsync(
                () => Task.FromResult(sandbox.Log(ns, "reader", "shell")),
                log => log.Contains(text, StringComparison.Ordinal),
                Cancelled
            );
    }

    private static V1ConfigMap CreateSettings(string text) =>
        new()
        {
            Metadata = new() { Name = "settings" },
            Data = new Dictionary<string, string> { ["a.txt"] = text },
        };

    private static V1Pod CreateReader() =>
        KubernetesYaml.Deserialize<V1Pod>(
            """
            metadata:
              name: reader
            spec:
              volumes:
                - {name: settings, configMap: {name: settings}}
              containers:
                - name: shell
                  image: docker.io/library/debian:bookworm
                  command: [/bin/sh, -c, "while true; do cat /settings/a.txt; echo; sleep 0.2; done"]
                  volumeMounts:
                    - {name: settings, mountPath: /settings, readOnly: true}
            """
        );
}
