using static GitOpsOperator.EndToEnd.Tests.Prometheus.PrometheusManifests;

namespace GitOpsOperator.EndToEnd.Tests.Prometheus;

/// <summary>
/// Adds volumes to a Prometheus that started without them. The change deletes the existing samples, so it requires approval.
/// </summary>
public sealed partial class PrometheusVolumeTests
{
    [Fact]
    public async Task Volumes_are_added_to_each_replica_after_approval()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await PrometheusRun.StartAsync(cancellationToken);
        var onVolumes = WritePrometheus(Binaries.Prometheus(Binaries.Newest), replicas: 2);
        await run.CommitAsync("main.yaml", onVolumes[..onVolumes.IndexOf("  storage:", StringComparison.Ordinal)], cancellationToken);
        await run.CommitAsync("itself.yaml", OwnMonitor, cancellationToken);
        await run.ConvergedAsync(2, cancellationToken);
        Assert.Equal("", (await run.KubectlAsync(["get", "pvc", "-o", "name"], cancellationToken)).Trim());

        await run.CommitAsync("main.yaml", onVolumes, cancellationToken);
        var approvalStatus = await run.UntilStatusAsync(
            "a question",
            status => status.Contains("moving to persistent volumes deletes", StringComparison.Ordinal),
            cancellationToken
        );
        var approval =
            $"  name: main\n  annotations: {{gitops-operator.dev/approve: \"{Digest().Match(approvalStatus).Groups[1].Value}\"}}";
        await run.CommitAsync("main.yaml", onVolumes.Replace("  name: main", approval, StringComparison.Ordinal), cancellationToken);

        await run.UntilAsync(
            "two volumes",
            async token =>
                (await run.KubectlAsync(["get", "pvc", "-o", "name"], token)).Split('\n', StringSplitOptions.RemoveEmptyEntries).Length
                == 2,
            cancellationToken
        );
        await run.ConvergedAsync(2, cancellationToken);
        var volumes = await run.KubectlAsync(
            ["get", "pods", "-o", "jsonpath={.items[*].spec.volumes[*].persistentVolumeClaim.claimName}"],
            cancellationToken
        );
        Assert.Equal(2, volumes.Split(' ', StringSplitOptions.RemoveEmptyEntries).Length);
    }

    [GeneratedRegex("approve: \\\\?\"([0-9a-f]{16})")]
    private static partial Regex Digest();
}
