using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Connecting;
using GitOpsOperator.Reconcile.Objects.Pods;
using k8s.Autorest;

namespace GitOpsOperator.Cli.Checking;

/// <summary>
/// Checks that one member of each cluster accepts connections from this machine. Inside the pod network, the check connects directly. From
/// outside, the check connects through the API server.
/// </summary>
internal sealed class MemberCheck(Kubernetes client, OperatorConfiguration configuration)
{
    private const string CheckName = "members";
    private const int MaxMembers = 10;

    public async Task<CheckResult> RunAsync(CancellationToken cancellationToken)
    {
        V1PodList pods;
        try
        {
            pods = await client.CoreV1.ListPodForAllNamespacesAsync(
                labelSelector: $"{ObjectLabels.Owner}={new OwnerId(configuration.OperatorId).Label},{ObjectLabels.Member}",
                cancellationToken: cancellationToken
            );
        }
        catch (HttpOperationException exception)
        {
            return CheckResult.Warning(
                CheckName,
                $"cannot list pods in all namespaces (HTTP {(int)exception.Response.StatusCode})",
                "The connectivity check was skipped"
            );
        }

        var sampledPods = pods
            .Items.Where(pod => pod.Status?.PodIP is { Length: > 0 } && FindPort(pod) is not null)
            .DistinctBy(pod => (pod.Metadata.NamespaceProperty, pod.GetLabel(ObjectLabels.Cluster)))
            .Take(MaxMembers)
            .ToList();
        if (sampledPods.Count == 0)
        {
            return CheckResult.Ok(CheckName, "there are no cluster members to connect to yet");
        }

        var failures = await ListConnectionFailuresAsync(sampledPods, cancellationToken);
        return CreateResult(sampledPods.Count, failures);
    }

    private async Task<List<string>> ListConnectionFailuresAsync(List<V1Pod> pods, CancellationToken cancellationToken)
    {
        var connections = KubernetesAccess.CreatePodConnections(
            client,
            configuration.Kubeconfig,
            configuration.Context,
            TimeProvider.System
        );
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false, ConnectCallback = connections.ConnectAsync })
        {
            Timeout = PodConnections.Deadline,
        };
        var failures = new List<string>();
        foreach (var pod in pods)
        {
            connections.AddHost(pod.Status.PodIP, new(pod.Metadata.NamespaceProperty, pod.Metadata.Name));
            if (await FindConnectionErrorAsync(http, pod, cancellationToken) is { } error)
            {
                failures.Add($"{pod.Metadata.NamespaceProperty}/{pod.Metadata.Name}: {error}");
            }
        }

        return failures;
    }

    private CheckResult CreateResult(int clusterCount, List<string> failures)
    {
        var clusterCountText = Plural.Format(clusterCount, "cluster");
        if (failures.Count == 0)
        {
            return CheckResult.Ok(CheckName, $"connected to one member per cluster ({clusterCountText} tested)");
        }

        var message = $"cannot connect to a member in {failures.Count} of {clusterCountText}: {string.Join("; ", failures)}";
        return LeaderElectionConfiguration.IsInPod(configuration.Kubeconfig)
            ? CheckResult.Error(CheckName, message, "Check that the pods are running and that network policies let the operator connect")
            : CheckResult.Warning(CheckName, message, "The operator may still be able to connect. Rerun this check in the operator's pod");
    }

    private static int? FindPort(V1Pod pod) =>
        (PodContainers.FindMain(pod) ?? pod.Spec.Containers[0]).Ports?.FirstOrDefault()?.ContainerPort;

    /// <returns>
    /// The connection error, or null if the member accepts the connection. Protocol errors count as success, because many members require
    /// TLS.
    /// </returns>
    private static async Task<string?> FindConnectionErrorAsync(HttpClient http, V1Pod pod, CancellationToken cancellationToken)
    {
        try
        {
            using var response = await http.GetAsync(
                new UriBuilder(Uri.UriSchemeHttp, pod.Status.PodIP, FindPort(pod)!.Value).Uri,
                HttpCompletionOption.ResponseHeadersRead,
                cancellationToken
            );
            return null;
        }
        catch (HttpRequestException exception)
            when (exception.HttpRequestError is HttpRequestError.ConnectionError or HttpRequestError.Unknown)
        {
            return (exception.InnerException ?? exception).Message;
        }
        catch (HttpRequestException)
        {
            return null;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return $"no response within {PodConnections.Deadline.TotalSeconds:0} s";
        }
    }
}
