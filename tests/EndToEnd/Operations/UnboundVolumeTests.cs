using GitOpsOperator.EndToEnd.Tests.Prometheus;
using GitOpsOperator.EndToEnd.Tests.Valkey;

namespace GitOpsOperator.EndToEnd.Tests.Operations;

public sealed class UnboundVolumeTests
{
    [Fact]
    public async Task Status_names_the_PVC_that_a_pod_waits_for()
    {
        await using var run = await ValkeyRun.StartAsync();
        await PrometheusAccess.GrantAsync(run.Sandbox.Environment, ValkeyRun.Token);
        foreach (var node in (await run.KubectlAsync("get", "nodes", "-o", "jsonpath={.items[*].metadata.name}")).Split(' '))
        {
            await run.Sandbox.Environment.DelayAsync("slow-storage", node, seconds: 3600, ValkeyRun.Token);
        }

        var prometheus = PrometheusManifests.WritePrometheus(AgentRunHelpers.Newest, replicas: 1);
        await run.PushAsync(string.Join("\n---\n", prometheus, run.Carts.WriteManifest(1)));

        foreach (var cluster in (string[])["prometheus-main", "valkey-carts"])
        {
            await run.WaitForTextAsync($"status/default/{cluster}.yaml", "is not bound to a volume yet");
        }
    }
}
