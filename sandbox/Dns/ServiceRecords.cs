using System.Globalization;
using System.Net;
using GitOpsOperator.Sandbox.Watches;
using k8s.Models;

namespace GitOpsOperator.Sandbox.Dns;

/// <summary>The host and port of an SRV record for one pod of a Service.</summary>
internal sealed record ServiceTarget(string Host, int Port);

/// <summary>
/// Computes the cluster's DNS records. The sandbox has no virtual IPs, so every Service name resolves to the addresses of its ready pods. A
/// pod with a hostname and subdomain also has its own name under its headless Service.
/// </summary>
internal sealed class ServiceRecords(ObjectCache<V1Service> services, ObjectCache<V1Pod> pods)
{
    public const string ClusterDomain = "cluster.local";

    private static readonly string[] Zone = ["svc", "cluster", "local"];

    /// <inheritdoc cref="SandboxOptions.NameDelay"/>
    public TimeSpan NameDelay { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Returns the addresses for a name, or null if the name does not exist.</summary>
    public IReadOnlyList<IPAddress>? Addresses(string name)
    {
        var labels = name.TrimEnd('.').ToLowerInvariant().Split('.');
        if (labels.Length < Zone.Length || !labels.AsSpan(labels.Length - Zone.Length).SequenceEqual(Zone))
        {
            return null;
        }

        switch (labels[..^Zone.Length])
        {
            case [var service, var @namespace]:
                return services.Get(@namespace, service) is { } found ? [.. Endpoints(found).Select(Address)] : null;
            case [var host, var service, var @namespace]:
                if (services.Get(@namespace, service) is not { } headless)
                {
                    return null;
                }

                var matching = Endpoints(headless).Where(pod => Host(pod, service) == host).Select(Address).ToList();
                return matching.Count > 0 ? matching : null;
            default:
                return null;
        }
    }

    /// <summary>
    /// Resolves a reverse name such as <c>4.3.2.1.in-addr.arpa</c> to the pod's name under its headless Service. Returns null if the name
    /// does not exist.
    /// </summary>
    public IReadOnlyList<string>? Names(string name)
    {
        if (
            name.TrimEnd('.').Split('.') is not [.. { Length: 4 } reversed, "in-addr", "arpa"]
            || !IPAddress.TryParse(string.Join('.', reversed.Reverse()), out var address)
        )
        {
            return null;
        }

        string[] names =
        [
            .. pods
                .All.Where(pod => pod.Status?.PodIP is not null && pod.Spec.Subdomain is not null && Address(pod).Equals(address))
                .Where(pod =>
                    services.Get(pod.Metadata.NamespaceProperty, pod.Spec.Subdomain) is { } headless && Endpoints(headless).Contains(pod)
                )
                .Select(pod =>
                    $"{Host(pod, pod.Spec.Subdomain)}.{pod.Spec.Subdomain}.{pod.Metadata.NamespaceProperty}.svc.{ClusterDomain}"
                ),
        ];
        return names.Length > 0 ? names : null;
    }

    /// <summary>
    /// Returns the SRV targets for <c>_port._protocol.service.namespace.svc.cluster.local</c>, or null if the name does not exist.
    /// </summary>
    public IReadOnlyList<ServiceTarget>? Targets(string name)
    {
        var labels = name.TrimEnd('.').ToLowerInvariant().Split('.');
        if (
            labels is not [['_', .. var port], ['_', .. var protocol], var service, var @namespace, "svc", "cluster", "local"]
            || services.Get(@namespace, service) is not { } found
            || found.Spec.Ports?.FirstOrDefault(p =>
                p.Name == port && (p.Protocol ?? "TCP").Equals(protocol, StringComparison.OrdinalIgnoreCase)
            )
                is not { } named
        )
        {
            return null;
        }

        return
        [
            .. Endpoints(found)
                .Select(pod => new ServiceTarget(
                    $"{Host(pod, service)}.{service}.{@namespace}.svc.{ClusterDomain}",
                    ContainerPort(pod, named)
                )),
        ];
    }

    /// <summary>Returns the pods that match a Service's selector and have an IP address, including pods that are not ready.</summary>
    internal static IEnumerable<V1Pod> Selected(V1Service service, IEnumerable<V1Pod> pods)
    {
        if (service.Spec.Selector is not { Count: > 0 } selector)
        {
            return [];
        }

        return pods.Where(pod =>
                pod.Metadata.NamespaceProperty == service.Metadata.NamespaceProperty
                && pod.Status?.PodIP is not null
                && pod.Status.Phase is not ("Failed" or "Succeeded")
                && selector.All(label => pod.Metadata.Labels?.TryGetValue(label.Key, out var value) == true && value == label.Value)
            )
            .OrderBy(pod => pod.Metadata.Name, StringComparer.Ordinal);
    }

    /// <summary>Checks whether the Service routes traffic to the pod.</summary>
    internal static bool Serves(V1Service service, V1Pod pod) =>
        service.Spec.PublishNotReadyAddresses == true || (pod.Metadata.DeletionTimestamp is null && IsReady(pod));

    internal static bool IsReady(V1Pod pod) => pod.Status?.Conditions?.Any(c => c.Type == "Ready" && c.Status == "True") == true;

    private IEnumerable<V1Pod> Endpoints(V1Service service) =>
        Selected(service, pods.All).Where(pod => Serves(service, pod) && !IsLate(pod));

    private bool IsLate(V1Pod pod) => NameDelay > TimeSpan.Zero && Time.GetUtcNow().UtcDateTime < pod.Status.StartTime + NameDelay;

    /// <summary>
    /// Returns a pod's DNS label under a Service. This is the pod's hostname if the Service is its subdomain. Otherwise, it is the IP
    /// address with hyphens.
    /// </summary>
    private static string Host(V1Pod pod, string service) =>
        pod.Spec.Subdomain == service ? pod.Spec.Hostname ?? pod.Metadata.Name : Address(pod).ToString().Replace('.', '-');

    private static IPAddress Address(V1Pod pod) => IPAddress.Parse(pod.Status.PodIP);

    internal static int ContainerPort(V1Pod pod, V1ServicePort port)
    {
        var target = port.TargetPort?.Value;
        if (string.IsNullOrEmpty(target))
        {
            return port.Port;
        }

        return int.TryParse(target, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : pod.Spec.Containers.SelectMany(c => c.Ports ?? []).FirstOrDefault(p => p.Name == target)?.ContainerPort ?? port.Port;
    }
}
