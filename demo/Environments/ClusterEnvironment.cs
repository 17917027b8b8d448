using System.Globalization;
using System.Text.RegularExpressions;
using GitOpsOperator.Sandbox.Git;

namespace GitOpsOperator.Demo.Environments;

/// <summary>The settings for running a demo on any Kubernetes cluster through kubectl.</summary>
/// <param name="Kubectl">The path of kubectl.</param>
/// <param name="Kubeconfig">The path of an administrator's kubeconfig.</param>
/// <param name="Image">The operator's image, which the cluster must be able to pull or must already have on its nodes.</param>
/// <param name="SandboxImage">The sandbox's image, with the same requirement.</param>
/// <param name="KillAsync">
/// Kills the pod <c>namespace/name</c> with SIGKILL. If null, the demo force-deletes the pod with kubectl, and Kubernetes creates a new
/// pod.
/// </param>
internal sealed record ClusterAccess(
    string Kubectl,
    string Kubeconfig,
    string Image,
    string SandboxImage,
    Func<string, CancellationToken, Task>? KillAsync
)
{
    /// <summary>The etcd release that the example cluster must use, or null if the nodes can pull any release.</summary>
    public string? Etcd { get; init; }
}

/// <summary>
/// Provides an etcd client pod and a Git server for a demo on any Kubernetes cluster. The Git server runs locally, and the client pod
/// relays connections to it. The cluster therefore needs only the sandbox's image for both.
/// </summary>
internal sealed partial class ClusterEnvironment : IAsyncDisposable
{
    /// <summary>The namespace of the client pod. The operator has its own namespace, and the etcd cluster is in <c>default</c>.</summary>
    public const string Namespace = "gitops-operator-demo";

    public const int GitPort = 3000;

    private const string Program = "/app/gitops-sandbox";
    private const string Endpoint = "https://orders-client.default.svc:2379";
    private const string History = "/data/history.jsonl";
    private const string Certificates = "/certificates";
    private const string ClientSecret = "orders-client-tls";
    private const string OfCluster = "gitops-operator.dev/cluster=orders";

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(180);

    private readonly ClusterAccess _access;
    private readonly string _folder;
    private readonly GitHttpServer _git;
    private PodRelay? _relay;

    private ClusterEnvironment(ClusterAccess access, string folder, GitHttpServer git) => (_access, _folder, _git) = (access, folder, git);

    /// <summary>The local URL of the repository.</summary>
    public Uri Git => new(_git.Address, "clusters.git");

    /// <summary>The URL of the repository for pods.</summary>
    public static string GitInside => $"http://git.{Namespace}.svc:{GitPort}/clusters.git";

    /// <summary>The folder of the bare repository.</summary>
    public string Repository => Path.Combine(_folder, "git", "clusters.git");

    /// <summary>A description of the effect of <see cref="KillAsync"/> for the demo's output.</summary>
    public string Killing => _access.KillAsync is null ? "force-deleted" : "killed with SIGKILL";

    /// <exception cref="DemoFailedException">
    /// The cluster already has an operator or an etcd cluster with the demo's name. The demo would modify and delete it.
    /// </exception>
    public static async Task<ClusterEnvironment> StartAsync(ClusterAccess access, string folder, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(folder);
        var repositories = Path.Combine(folder, "git");
        await BareRepository.CreateAsync(Path.Combine(repositories, "clusters.git"), cancellationToken);
        var environment = new ClusterEnvironment(
            access,
            folder,
            await GitHttpServer.StartAsync(new() { Root = repositories }, cancellationToken)
        );
        try
        {
            await environment.ThrowIfTakenAsync(cancellationToken);
            await environment.StartClientAsync(cancellationToken);
            return environment;
        }
        catch
        {
            await environment.DisposeAsync();
            throw;
        }
    }

    public Task<string> KubectlAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        KubectlRun.OutputAsync([_access.Kubectl, "--kubeconfig", _access.Kubeconfig], arguments, cancellationToken);

    /// <param name="pod">The pod, as <c>namespace/name</c>.</param>
    public async Task KillAsync(string pod, CancellationToken cancellationToken)
    {
        if (_access.KillAsync is { } kill)
        {
            await kill(pod, cancellationToken);
            return;
        }

        var (@namespace, name) = pod.Split('/') is [var first, var second]
            ? (first, second)
            : throw new ArgumentException(pod, nameof(pod));
        await KubectlAsync(["-n", @namespace, "delete", "pod", name, "--grace-period=0", "--force", "--wait=false"], cancellationToken);
    }

    /// <summary>Returns the names and IDs of the members, as reported by etcd.</summary>
    public async Task<IReadOnlyList<string>> MembersAsync(CancellationToken cancellationToken)
    {
        var pod = (
            await KubectlAsync(
                ["-n", "default", "get", "pods", "-l", OfCluster, "-o", "jsonpath={.items[0].metadata.name}"],
                cancellationToken
            )
        ).Trim();
        return
        [
            .. (await KubectlAsync(["-n", "default", "exec", pod, "--", "etcdctl", "member", "list"], cancellationToken))
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => line.Split(", "))
                .Select(fields => $"{fields[2]}={fields[0]}")
                .Order(StringComparer.Ordinal),
        ];
    }

    /// <summary>Returns whether etcd has every acknowledged write, and a summary line. The client keeps writing during the check.</summary>
    public async Task<(bool NothingLost, string Line)> VerifyAsync(CancellationToken cancellationToken)
    {
        var result = await QueryClientAsync(cancellationToken);
        return result.ExitCode is 0 or 3
            ? (result.ExitCode == 0, result.Output.Trim())
            : throw new DemoFailedException($"Cannot verify the client's writes: {result.Error}{result.Output}");
    }

    /// <summary>Copies the client certificate Secret from the etcd cluster's namespace to the client's namespace.</summary>
    public async Task GiveCertificatesAsync(CancellationToken cancellationToken)
    {
        var data = await KubectlAsync(["-n", "default", "get", "secret", ClientSecret, "-o", "jsonpath={.data}"], cancellationToken);
        var manifest = Path.Combine(_folder, "certificates.yaml");
        await File.WriteAllTextAsync(
            manifest,
            $"""
            apiVersion: v1
            kind: Secret
            metadata: {"{"}name: {ClientSecret}, namespace: {Namespace}{"}"}
            data: {data}

            """,
            cancellationToken
        );
        await KubectlAsync(["apply", "-f", manifest], cancellationToken);
        File.Delete(manifest);
    }

    /// <summary>Waits until etcd acknowledges a new write from the client.</summary>
    public async Task VerifyWritesContinueAsync(CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(Deadline);
        var first = (int?)null;
        var result = new ProgramRun.Result(0, "", "");
        try
        {
            while (true)
            {
                result = await QueryClientAsync(deadline.Token);
                if (Acknowledged().Match(result.Output) is { Success: true } found)
                {
                    var now = int.Parse(found.Groups[1].Value, CultureInfo.InvariantCulture);
                    if (now > (first ??= now))
                    {
                        return;
                    }
                }

                await Task.Delay(100, deadline.Token);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new DemoFailedException(
                $"Timed out after {Deadline.TotalSeconds} s waiting for a new write from the client. "
                    + $"Last output: {result.Output}{result.Error}"
            );
        }
    }

    /// <summary>Deletes the client and the demo's etcd cluster, including its volumes. The operator is removed separately.</summary>
    public async Task ClearAsync(CancellationToken cancellationToken)
    {
        await KubectlAsync(
            ["-n", "default", "delete", "statefulsets,services,configmaps,secrets,poddisruptionbudgets", "-l", OfCluster],
            cancellationToken
        );
        await KubectlAsync(
            ["-n", "default", "wait", "--for=delete", "pod", "-l", OfCluster, $"--timeout={Deadline.TotalSeconds}s"],
            cancellationToken
        );
        await KubectlAsync(["-n", "default", "delete", "persistentvolumeclaims", "-l", OfCluster], cancellationToken);
        await KubectlAsync(["delete", "namespace", Namespace], cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        if (_relay is not null)
        {
            await _relay.DisposeAsync();
        }

        await _git.DisposeAsync();
    }

    private async Task ThrowIfTakenAsync(CancellationToken cancellationToken)
    {
        var found =
            await KubectlAsync(
                ["get", "namespace", OperatorAccess.Namespace, Namespace, "--ignore-not-found", "-o", "name"],
                cancellationToken
            )
            + await KubectlAsync(
                ["-n", "default", "get", "statefulsets,persistentvolumeclaims", "-l", OfCluster, "-o", "name"],
                cancellationToken
            )
            + await KubectlAsync(
                ["get", "customresourcedefinition", "etcdclusters.gitops-operator.dev", "--ignore-not-found", "-o", "name"],
                cancellationToken
            );
        if (found.Trim().Length > 0)
        {
            throw new DemoFailedException(
                $"Cannot run the demo, because these resources already exist: {found.Trim().ReplaceLineEndings(", ")}. "
                    + "The demo would modify and delete them. Use a different Kubernetes cluster."
            );
        }
    }

    private async Task StartClientAsync(CancellationToken cancellationToken)
    {
        var manifest = Path.Combine(_folder, "client.yaml");
        await File.WriteAllTextAsync(manifest, Manifest(_access.SandboxImage), cancellationToken);
        await KubectlAsync(["apply", "-f", manifest], cancellationToken);
        await KubectlAsync(
            ["-n", Namespace, "wait", "--for=condition=Ready", "pod/client", $"--timeout={Deadline.TotalSeconds}s"],
            cancellationToken
        );
        _relay = PodRelay.Start(
            [_access.Kubectl, "--kubeconfig", _access.Kubeconfig, "-n", Namespace],
            "client",
            GitPort,
            _git.Address.Port,
            Path.Combine(_folder, "relay.log")
        );
    }

    private Task<ProgramRun.Result> QueryClientAsync(CancellationToken cancellationToken) =>
        ProgramRun.RunAsync(
            [
                _access.Kubectl,
                "--kubeconfig",
                _access.Kubeconfig,
                "-n",
                Namespace,
                "exec",
                "client",
                "--",
                Program,
                "verify",
                "--endpoint",
                Endpoint,
                "--history",
                History,
                "--certificates",
                Certificates,
            ],
            null,
            cancellationToken
        );

    private static string Manifest(string image) =>
        $$"""
            apiVersion: v1
            kind: Namespace
            metadata:
              name: {{Namespace}}
              labels:
                pod-security.kubernetes.io/enforce: restricted
            ---
            apiVersion: v1
            kind: Pod
            metadata:
              name: client
              namespace: {{Namespace}}
              labels:
                app.kubernetes.io/name: gitops-operator-demo
            spec:
              automountServiceAccountToken: false
              terminationGracePeriodSeconds: 5
              securityContext:
                runAsNonRoot: true
                runAsUser: 1654
                runAsGroup: 1654
                fsGroup: 1654
                seccompProfile:
                  type: RuntimeDefault
              containers:
                - name: client
                  image: "{{image}}"
                  imagePullPolicy: IfNotPresent
                  args: [write, --endpoint, "{{Endpoint}}", --history, {{History}}, --certificates, {{Certificates}}]
                  env:
                    - {name: DOTNET_EnableDiagnostics, value: "0"}
                  securityContext:
                    allowPrivilegeEscalation: false
                    readOnlyRootFilesystem: true
                    capabilities:
                      drop: [ALL]
                  volumeMounts:
                    - {name: data, mountPath: /data}
                    - {name: certificates, mountPath: {{Certificates}}, readOnly: true}
              volumes:
                - name: data
                  emptyDir: {}
                - name: certificates
                  secret: {secretName: {{ClientSecret}}, optional: true}
            ---
            apiVersion: v1
            kind: Service
            metadata:
              name: git
              namespace: {{Namespace}}
            spec:
              selector:
                app.kubernetes.io/name: gitops-operator-demo
              ports:
                - {name: http, port: {{GitPort}}, targetPort: {{GitPort}} }

            """;

    [GeneratedRegex("acknowledged writes: ([0-9]+)")]
    private static partial Regex Acknowledged();
}
