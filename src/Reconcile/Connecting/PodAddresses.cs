using System.Collections.Concurrent;
using System.Net;
using k8s.Autorest;

namespace GitOpsOperator.Reconcile.Connecting;

internal readonly record struct PodPort(ObjectKey Pod, int Port);

internal sealed class PodAddresses(IKubernetes client)
{
    private readonly ConcurrentDictionary<string, ObjectKey> _podsByHost = new(StringComparer.Ordinal);

    public void Add(string host, ObjectKey pod) => _podsByHost[host] = pod;

    /// <returns>The pod and its port. Null if the address belongs to no known pod or Service.</returns>
    public async Task<PodPort?> FindPodPortAsync(DnsEndPoint address, CancellationToken cancellationToken)
    {
        if (_podsByHost.TryGetValue(address.Host, out var mappedPod))
        {
            return new PodPort(mappedPod, address.Port);
        }

        return address.Host.Split('.') switch
        {
            [var pod, _, var @namespace, "svc", ..] => new PodPort(new(@namespace, pod), address.Port),
            [var service, var @namespace, "svc", ..] => await FindReadyPodAsync(new(@namespace, service), address.Port, cancellationToken),
            _ => null,
        };
    }

    /// <summary>
    /// Returns true if the pod's DNS name resolves on this machine to the pod's IP address. The name resolves this way only inside the
    /// network of the pod's Kubernetes cluster.
    /// </summary>
    /// <returns>Null if the check is inconclusive. For example, a pod that is terminating or not ready may have no DNS record.</returns>
    /// <remarks>
    /// Connecting to the pod's IP address would not be a reliable check, because many networks use the same private address ranges.
    /// </remarks>
    public async Task<bool?> CanResolveLocallyAsync(
        ObjectKey podKey,
        TimeSpan timeout,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var pod = await TryReadPodAsync(podKey, cancellationToken);

        if (pod is not { Spec: { Hostname: { Length: > 0 } host, Subdomain: { Length: > 0 } service }, Status.PodIP: { } podIp })
        {
            return null;
        }

        try
        {
            var resolvedAddresses = await Dns.GetHostAddressesAsync($"{host}.{service}.{podKey.Namespace}.svc", cancellationToken)
                .WaitAsync(timeout, time, cancellationToken);
            return resolvedAddresses.Contains(IPAddress.Parse(podIp));
        }
        catch (Exception exception) when (exception is System.Net.Sockets.SocketException or TimeoutException)
        {
            var shouldHaveDnsRecord = IsReady(pod) && pod.Metadata?.DeletionTimestamp is null;
            return shouldHaveDnsRecord ? false : null;
        }
    }

    private async Task<V1Pod?> TryReadPodAsync(ObjectKey podKey, CancellationToken cancellationToken)
    {
        try
        {
            return await client.CoreV1.ReadNamespacedPodAsync(podKey.Name, podKey.Namespace, cancellationToken: cancellationToken);
        }
        catch (Exception exception) when (exception is HttpOperationException or HttpRequestException)
        {
            return null;
        }
    }

    private async Task<PodPort?> FindReadyPodAsync(ObjectKey serviceKey, int port, CancellationToken cancellationToken)
    {
        try
        {
            var service = await client.CoreV1.ReadNamespacedServiceAsync(
                serviceKey.Name,
                serviceKey.Namespace,
                cancellationToken: cancellationToken
            );
            if (service.Spec.Selector is not { Count: > 0 } selector)
            {
                return null;
            }

            var pods = await client.CoreV1.ListNamespacedPodAsync(
                serviceKey.Namespace,
                labelSelector: string.Join(',', selector.Select(label => $"{label.Key}={label.Value}")),
                cancellationToken: cancellationToken
            );
            var readyPod = pods.Items.FirstOrDefault(IsReady);
            var servicePort = service.Spec.Ports?.FirstOrDefault(candidatePort => candidatePort.Port == port);
            if (readyPod is null)
            {
                return null;
            }

            var targetPort = FindTargetPort(readyPod, servicePort) ?? port;
            return new PodPort(ObjectKey.From(readyPod), targetPort);
        }
        catch (Exception exception) when (exception is HttpOperationException or HttpRequestException)
        {
            return null;
        }
    }

    private static bool IsReady(V1Pod pod) =>
        pod.Status?.Conditions?.Any(condition => condition is { Type: "Ready", Status: "True" }) == true;

    private static int? FindTargetPort(V1Pod pod, V1ServicePort? servicePort)
    {
        if (servicePort?.TargetPort?.Value is not { } portNumberOrName)
        {
            return null;
        }

        if (int.TryParse(portNumberOrName, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
        {
            return number;
        }

        return pod
            .Spec.Containers.SelectMany(container => container.Ports ?? [])
            .FirstOrDefault(candidatePort => candidatePort.Name == portNumberOrName)
            ?.ContainerPort;
    }
}
