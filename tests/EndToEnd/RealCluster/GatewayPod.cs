using static GitOpsOperator.EndToEnd.Tests.RealCluster.RealKubernetes;

namespace GitOpsOperator.EndToEnd.Tests.RealCluster;

/// <summary>
/// A pod that receives alerts, and relays connections from the cluster to servers in the test process. The cluster therefore needs no
/// route to the machine that runs the tests.
/// </summary>
internal static class GatewayPod
{
    public const string Namespace = "gitops-operator-test";
    public const string Name = "gateway";
    public const string Host = $"{Name}.{Namespace}.svc";

    /// <summary>The Git server uses this port because the operator's default NetworkPolicy allows it.</summary>
    public const int GitPort = 8443;

    public const int WebhookPort = 9443;
    public const int AlertPort = 8080;

    public static async Task StartAsync(string node)
    {
        await ApplyAsync(
            $$$"""
            apiVersion: v1
            kind: Pod
            metadata: {name: {{{Name}}}, namespace: {{{Namespace}}}, labels: {app: {{{Name}}} }}
            spec:
              nodeName: {{{node}}}
              terminationGracePeriodSeconds: 1
              containers:
                - {name: gateway, image: "{{{SandboxImage}}}", args: [alerts, --port, "{{{AlertPort}}}"]}
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: {{{Name}}}, namespace: {{{Namespace}}} }
            spec:
              selector: {app: {{{Name}}} }
              ports:
                - {name: git, port: {{{GitPort}}} }
                - {name: webhook, port: {{{WebhookPort}}} }
                - {name: alerts, port: {{{AlertPort}}} }
            """
        );
        await KubectlAsync("-n", Namespace, "wait", "--for=condition=Ready", $"pod/{Name}", WaitLimit);
    }

    /// <summary>Forwards a port of the pod to a loopback port of the test process.</summary>
    public static PodRelay Relay(int podPort, int localPort, string folder) =>
        PodRelay.Start(KubectlCommand("-n", Namespace), Name, podPort, localPort, Path.Combine(folder, $"relay-{podPort}.log"));

    /// <summary>Returns one line for each alert notification so far.</summary>
    public static Task<string> ReadAlertsAsync() => KubectlAsync("-n", Namespace, "logs", Name);
}
