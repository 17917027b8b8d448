using GitOpsOperator.Demo.Environments;

namespace GitOpsOperator.Demo;

/// <summary>The Git access and Kubernetes queries that the steps of the in-cluster demo share.</summary>
internal sealed class InClusterContext(GitContext git, ClusterEnvironment environment, string overlay)
{
    public const string Namespace = OperatorAccess.Namespace;

    private const string Deployment = "deployment/gitops-operator";

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(120);

    public GitContext Git => git;

    public Terminal Terminal => git.Terminal;

    public ClusterEnvironment Environment => environment;

    public string Overlay => overlay;

    /// <summary>
    /// Returns the pod name from a lease holder's identity. The identity's suffix distinguishes processes in the same pod.
    /// </summary>
    public static string GetPodName(string holder) => holder.Split('_')[0];

    public async Task<string> KubectlAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        (await Environment.KubectlAsync(arguments, cancellationToken)).Trim();

    /// <summary>Runs kubectl in the namespace of the demo's etcd cluster, regardless of the kubeconfig's namespace.</summary>
    private Task<string> InDefaultAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        KubectlAsync(["-n", "default", .. arguments], cancellationToken);

    /// <summary>Uninstalls the operator and waits until its pods and CRDs are deleted.</summary>
    public async Task<string> RemoveOperatorAsync(CancellationToken cancellationToken)
    {
        var output = await KubectlAsync(["delete", "--ignore-not-found", "-k", overlay], cancellationToken);
        await UntilAsync(
            async () =>
                (
                    await KubectlAsync(
                        [
                            "get",
                            "pods,customresourcedefinitions",
                            "--all-namespaces",
                            "-o",
                            "jsonpath={range .items[*]}{.metadata.namespace} {.metadata.name}{\"\\n\"}{end}",
                        ],
                        cancellationToken
                    )
                )
                    .Split('\n')
                    .All(name =>
                        !name.StartsWith(OperatorAccess.Namespace + " ", StringComparison.Ordinal)
                        && !name.EndsWith(".gitops-operator.dev", StringComparison.Ordinal)
                    ),
            "the operator's pods and CRDs to be deleted",
            cancellationToken
        );
        return output;
    }

    public static async Task UntilAsync(Func<Task<bool>> condition, string description, CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(Deadline);
        while (!await condition())
        {
            if (deadline.IsCancellationRequested)
            {
                throw new DemoFailedException($"Timed out after {Deadline.TotalSeconds} s waiting for {description}");
            }

            await Task.Delay(100, cancellationToken);
        }
    }

    public async Task RolledOutAsync(CancellationToken cancellationToken) =>
        Terminal.Quote(
            await KubectlAsync(["-n", Namespace, "rollout", "status", Deployment, $"--timeout={Deadline.TotalSeconds}s"], cancellationToken)
        );

    public async Task<string> LeaderAsync(Func<string, bool> holds, string description, CancellationToken cancellationToken)
    {
        var holder = "";
        await UntilAsync(
            async () =>
            {
                holder = await KubectlAsync(
                    [
                        "-n",
                        Namespace,
                        "get",
                        "lease",
                        "gitops-operator-default",
                        "--ignore-not-found",
                        "-o",
                        "jsonpath={.spec.holderIdentity}",
                    ],
                    cancellationToken
                );
                return holder.Length > 0 && holds(holder);
            },
            description,
            cancellationToken
        );
        return holder;
    }

    public async Task<int> CountEventsAsync(string reason, CancellationToken cancellationToken) =>
        (await InDefaultAsync(["get", "events", "-o", "jsonpath={range .items[*]}{.reason}{\"\\n\"}{end}"], cancellationToken))
            .Split('\n')
            .Count(eventReason => eventReason == reason);

    public async Task ShowClustersAsync(CancellationToken cancellationToken)
    {
        Terminal.Print("$ kubectl get etcdclusters");
        Terminal.Quote(await InDefaultAsync(["get", "etcdclusters"], cancellationToken));
    }

    public Task<string> PhaseAsync(CancellationToken cancellationToken) =>
        InDefaultAsync(["get", "etcdclusters", "orders", "--ignore-not-found", "-o", "jsonpath={.status.phase}"], cancellationToken);

    /// <summary>Returns a value that changes whenever the pod's container restarts. The value is empty if the pod does not exist.</summary>
    public Task<string> LifeAsync(string pod, CancellationToken cancellationToken) =>
        InDefaultAsync(
            ["get", "pod", pod, "--ignore-not-found", "-o", "jsonpath={.metadata.uid}/{.status.containerStatuses[0].restartCount}"],
            cancellationToken
        );

    public async Task<bool> IsReadyAsync(string pod, CancellationToken cancellationToken) =>
        await InDefaultAsync(
            ["get", "pod", pod, "--ignore-not-found", "-o", "jsonpath={.status.conditions[?(@.type==\"Ready\")].status}"],
            cancellationToken
        ) == "True";

    public async Task<ClusterData> DataAsync(CancellationToken cancellationToken) =>
        new(
            await LinesAsync(
                [
                    "get",
                    "pods",
                    "-l",
                    "gitops-operator.dev/cluster=orders",
                    "-o",
                    "jsonpath={range .items[*]}{.metadata.name}{\"\\n\"}{end}",
                ],
                cancellationToken
            ),
            await LinesAsync(
                ["get", "pvc", "-o", "jsonpath={range .items[*]}{.metadata.name}={.metadata.uid}{\"\\n\"}{end}"],
                cancellationToken
            ),
            await Environment.MembersAsync(cancellationToken)
        );

    /// <summary>Lists the etcd cluster's Kubernetes objects with their resource versions.</summary>
    public Task<string> VersionsAsync(CancellationToken cancellationToken) =>
        InDefaultAsync(
            [
                "get",
                "statefulsets,services,configmaps,persistentvolumeclaims,poddisruptionbudgets,pods",
                "-l",
                "gitops-operator.dev/cluster=orders",
                "-o",
                "jsonpath={range .items[*]}{.kind}/{.metadata.name} {.metadata.resourceVersion}{\"\\n\"}{end}",
            ],
            cancellationToken
        );

    private async Task<IReadOnlyList<string>> LinesAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        [
            .. (await InDefaultAsync(arguments, cancellationToken))
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Order(StringComparer.Ordinal),
        ];
}
