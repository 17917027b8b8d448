using System.Text.RegularExpressions;
using k8s.Models;

namespace GitOpsOperator.TestKit.Manifests;

/// <summary>
/// Checks rendered objects against the name and size limits of Kubernetes. If an object exceeds a limit, the API server rejects it or its
/// pods cannot be created.
/// </summary>
internal static partial class KubernetesLimits
{
    private const int MaxDataBytes = 1 << 20;
    private const int MaxAnnotationBytes = 256 << 10;

    /// <summary>The maximum length of a StatefulSet name. Each pod has a label that contains this name and a hash.</summary>
    private const int MaxSetName = 52;

    /// <returns>The first violation, or null if the object is valid.</returns>
    public static string? FindError(V1StatefulSet set) =>
        Faults(set).Concat(Faults(set.Metadata)).Concat(Faults(set.Spec.Template.Metadata)).FirstOrDefault();

    /// <inheritdoc cref="FindError(V1StatefulSet)"/>
    public static string? FindError(V1Secret secret) =>
        FindError(secret.Metadata, secret.Data.ToDictionary(entry => entry.Key, entry => entry.Value.Length));

    /// <inheritdoc cref="FindError(V1StatefulSet)"/>
    public static string? FindError(V1ConfigMap map) =>
        FindError(map.Metadata, map.Data.ToDictionary(entry => entry.Key, entry => System.Text.Encoding.UTF8.GetByteCount(entry.Value)));

    private static string? FindError(V1ObjectMeta metadata, Dictionary<string, int> data)
    {
        if (data.Values.Sum() > MaxDataBytes)
        {
            return $"{metadata.Name} has {data.Values.Sum()} bytes";
        }

        return data.Keys.FirstOrDefault(key => key.Length > 253 || !DataKey().IsMatch(key)) is { } key
            ? $"{metadata.Name} has the key {key}"
            : Faults(metadata).FirstOrDefault();
    }

    private static IEnumerable<string> Faults(V1StatefulSet set)
    {
        if (set.Metadata.Name.Length > MaxSetName)
        {
            yield return $"no pods for a StatefulSet of the name {set.Metadata.Name}";
        }

        if (!IsLabel(set.Spec.ServiceName))
        {
            yield return $"the Service {set.Spec.ServiceName} names no pods";
        }

        var pod = set.Spec.Template.Spec;
        var containers = pod.Containers.Concat(pod.InitContainers ?? []).ToList();
        foreach (var name in Twice(containers.Select(container => container.Name)))
        {
            yield return $"two containers are called {name}";
        }

        var volumes = (pod.Volumes ?? []).Select(volume => volume.Name).ToList();
        foreach (var name in Twice(volumes).Concat(volumes.Where(name => !IsLabel(name))))
        {
            yield return $"volume {name}";
        }

        var claims = (set.Spec.VolumeClaimTemplates ?? []).Select(claim => claim.Metadata.Name);
        foreach (var error in containers.SelectMany(container => Faults(container, [.. volumes, .. claims])))
        {
            yield return error;
        }
    }

    private static IEnumerable<string> Faults(V1Container container, HashSet<string> volumes)
    {
        if (!IsLabel(container.Name) || string.IsNullOrWhiteSpace(container.Image))
        {
            yield return $"container {container.Name} with image {container.Image}";
        }

        var ports = (container.Ports ?? []).Select(port => port.Name).OfType<string>().ToList();
        foreach (var name in Twice(ports).Concat(ports.Where(name => name.Length > 15 || !PortName().IsMatch(name))))
        {
            yield return $"port {name}";
        }

        var mounts = container.VolumeMounts ?? [];
        foreach (var path in Twice(mounts.Select(mount => mount.MountPath)))
        {
            yield return $"two volumes at {path}";
        }

        foreach (var mount in mounts.Where(mount => !volumes.Contains(mount.Name) || mount.MountPath.Length == 0))
        {
            yield return $"a mount of volume {mount.Name} at \"{mount.MountPath}\", where there are {string.Join(", ", volumes)}";
        }
    }

    private static IEnumerable<string> Faults(V1ObjectMeta metadata)
    {
        if (metadata.Name is { } name && (name.Length > 253 || !Subdomain().IsMatch(name)))
        {
            yield return $"an object of the name {name}";
        }

        foreach (var (key, value) in metadata.Labels ?? new Dictionary<string, string>())
        {
            if (!IsKey(key) || !LabelValue().IsMatch(value))
            {
                yield return $"label {key}: {value}";
            }
        }

        foreach (var key in (metadata.Annotations ?? new Dictionary<string, string>()).Keys.Where(key => !IsKey(key)))
        {
            yield return $"annotation {key}";
        }

        if (metadata.Annotations?.Sum(entry => entry.Key.Length + entry.Value.Length) > MaxAnnotationBytes)
        {
            yield return "annotations of more than 256 KiB";
        }
    }

    private static IEnumerable<string> Twice(IEnumerable<string> names) =>
        names.GroupBy(name => name).Where(same => same.Count() > 1).Select(same => same.Key);

    private static bool IsLabel(string? name) => name is { Length: <= 63 } && Label().IsMatch(name);

    private static bool IsKey(string key) =>
        key.Split('/') is var parts
        && parts.Length <= 2
        && parts[^1].Length > 0
        && LabelValue().IsMatch(parts[^1])
        && (parts.Length == 1 || (parts[0].Length <= 253 && Subdomain().IsMatch(parts[0])));

    [GeneratedRegex(@"\A[a-z0-9](?:[-a-z0-9]*[a-z0-9])?\z")]
    private static partial Regex Label();

    [GeneratedRegex(@"\A[a-z0-9](?:[-a-z0-9]*[a-z0-9])?(?:\.[a-z0-9](?:[-a-z0-9]*[a-z0-9])?)*\z")]
    private static partial Regex Subdomain();

    [GeneratedRegex(@"\A(?:[A-Za-z0-9](?:[-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?)?\z")]
    private static partial Regex LabelValue();

    [GeneratedRegex(@"\A(?=.*[a-z])[a-z0-9]+(?:-[a-z0-9]+)*\z")]
    private static partial Regex PortName();

    [GeneratedRegex(@"\A[-._a-zA-Z0-9]+\z")]
    private static partial Regex DataKey();
}
