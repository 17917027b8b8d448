using System.Globalization;
using static GitOpsOperator.EndToEnd.Tests.RealCluster.RealKubernetes;

namespace GitOpsOperator.EndToEnd.Tests.RealCluster;

/// <summary>A pod that continuously writes to the etcd cluster <c>orders</c> through its Service, and records every response.</summary>
internal static partial class WriterPod
{
    private const string Name = "writer";
    private const int ViolationExitCode = 3;

    private static readonly string[] Arguments =
    [
        $"--endpoint=https://orders-client.{ClusterRun.DatabaseNamespace}.svc:2379",
        "--history=/data/history.jsonl",
        "--certificates=/certificates",
    ];

    public static async Task StartAsync(string node)
    {
        await ApplyAsync(
            $$"""
            apiVersion: v1
            kind: Pod
            metadata: {name: {{Name}}, namespace: {{ClusterRun.DatabaseNamespace}} }
            spec:
              nodeName: {{node}}
              restartPolicy: Never
              terminationGracePeriodSeconds: 1
              containers:
                - name: {{Name}}
                  image: "{{SandboxImage}}"
                  args: [write, --pause=800, "{{string.Join("\", \"", Arguments)}}"]
                  securityContext: {{ClusterManifests.RestrictedContainer.ReplaceLineEndings("")}}
                  volumeMounts: [{name: data, mountPath: /data}, {name: certificates, mountPath: /certificates}]
              volumes:
                - {name: data, emptyDir: {} }
                - {name: certificates, secret: {secretName: orders-client-tls} }
            """
        );
        await KubectlAsync("-n", ClusterRun.DatabaseNamespace, "wait", "--for=condition=Ready", $"pod/{Name}", WaitLimit);
        await AssertWritingAsync();
    }

    /// <summary>Waits until etcd acknowledges a new write, and fails if an acknowledged write is missing.</summary>
    public static async Task AssertWritingAsync()
    {
        int? first = null;
        var last = await Eventually.ReturnsAsync(
            VerifyAsync,
            result => CountAcknowledged(result) is { } count && count > (first ??= count),
            result => $"no new write was acknowledged: {result.Output}{result.Error}",
            TestContext.Current.CancellationToken
        );
        ClusterRun.Log(last.Output.Trim());
    }

    private static async Task<ProgramRun.Result> VerifyAsync()
    {
        var result = await ProgramRun.RunAsync(
            KubectlCommand([
                "-n",
                ClusterRun.DatabaseNamespace,
                "exec",
                Name,
                "-c",
                Name,
                "--",
                "/app/gitops-sandbox",
                "verify",
                .. Arguments,
            ]),
            null,
            TestContext.Current.CancellationToken
        );
        Assert.True(result.ExitCode != ViolationExitCode, result.Output);
        return result;
    }

    /// <summary>Returns null if the check could not run, for example because the Service had no reachable member.</summary>
    private static int? CountAcknowledged(ProgramRun.Result result) =>
        result.ExitCode == 0 ? int.Parse(Acknowledged.Match(result.Output).Groups[1].Value, CultureInfo.InvariantCulture) : null;

    [GeneratedRegex("acknowledged writes: ([0-9]+)")]
    private static partial Regex Acknowledged { get; }
}
