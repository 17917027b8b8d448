using System.Globalization;
using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using GitOpsOperator.Sandbox.Binaries;
using GitOpsOperator.Sandbox.Watches;
using k8s.Models;

namespace GitOpsOperator.Sandbox.Node;

/// <summary>A container cannot start with its configuration. The reason is the same as the kubelet would report.</summary>
internal sealed class ContainerConfigException(string reason, string message) : Exception(message)
{
    public string Reason { get; } = reason;
}

/// <summary>
/// Builds a container's environment variables on every start, so that a restarted container sees the current values of its ConfigMaps.
/// </summary>
internal sealed partial class ContainerEnvironment(ClusterView view)
{
    private const string ConfigError = "CreateContainerConfigError";

    private static readonly Dictionary<string, string> Base = new(StringComparer.Ordinal)
    {
        ["PATH"] = ImageContent.DefaultPath,
        ["HOME"] = "/root",
    };

    /// <param name="image">The variables that the image sets.</param>
    /// <param name="api">The API server's endpoint, or null if the pod has no service account.</param>
    public IReadOnlyDictionary<string, string> Of(
        V1Pod pod,
        V1Container container,
        IReadOnlyDictionary<string, string> image,
        string podIp,
        IPEndPoint? api = null
    )
    {
        var @namespace = pod.Metadata.NamespaceProperty;
        var result = new Dictionary<string, string>(Base, StringComparer.Ordinal) { ["HOSTNAME"] = pod.Spec.Hostname ?? pod.Metadata.Name };
        foreach (var (key, value) in image)
        {
            result[key] = value;
        }

        if (api is not null)
        {
            result["KUBERNETES_SERVICE_HOST"] = api.Address.ToString();
            result["KUBERNETES_SERVICE_PORT"] = api.Port.ToString(CultureInfo.InvariantCulture);
        }

        foreach (var source in container.EnvFrom ?? [])
        {
            foreach (var (key, value) in ReadAllVariables(@namespace, source))
            {
                result[source.Prefix + key] = value;
            }
        }

        foreach (var variable in container.Env ?? [])
        {
            if (variable.ValueFrom is not { } from)
            {
                result[variable.Name] = Expand(variable.Value ?? "", result);
            }
            else if (From(pod, from, podIp) is { } value)
            {
                result[variable.Name] = value;
            }
        }

        return result;
    }

    /// <summary>
    /// Expands $(NAME) references. As in Kubernetes, an unknown reference is left unchanged and $$ produces a single dollar sign.
    /// </summary>
    public static string Expand(string text, IReadOnlyDictionary<string, string> variables) =>
        Reference()
            .Replace(text, match => match.Value == "$$" ? "$"
                : variables.TryGetValue(match.Groups[1].Value, out var value) ? value
                : match.Value);

    private IEnumerable<KeyValuePair<string, string>> ReadAllVariables(string @namespace, V1EnvFromSource source)
    {
        if (source.ConfigMapRef is { } configMap)
        {
            var found = view.ConfigMaps.Get(@namespace, configMap.Name);
            if (found is not null)
            {
                return found.Data ?? new Dictionary<string, string>();
            }

            return configMap.Optional == true ? [] : throw Missing("configmap", configMap.Name);
        }

        if (source.SecretRef is { } secret)
        {
            var found = view.Secrets.Get(@namespace, secret.Name);
            if (found is not null)
            {
                return (found.Data ?? new Dictionary<string, byte[]>()).Select(entry =>
                    KeyValuePair.Create(entry.Key, Encoding.UTF8.GetString(entry.Value))
                );
            }

            return secret.Optional == true ? [] : throw Missing("secret", secret.Name);
        }

        return [];
    }

    private string? From(V1Pod pod, V1EnvVarSource from, string podIp)
    {
        var @namespace = pod.Metadata.NamespaceProperty;
        if (from.FieldRef is { } field)
        {
            return Field(pod, field.FieldPath, podIp);
        }

        if (from.ConfigMapKeyRef is { } configMap)
        {
            if (view.ConfigMaps.Get(@namespace, configMap.Name)?.Data?.TryGetValue(configMap.Key, out var value) == true)
            {
                return value;
            }

            return configMap.Optional == true ? null : throw Missing("configmap", $"{configMap.Name}, key {configMap.Key},");
        }

        if (from.SecretKeyRef is { } secret)
        {
            if (view.Secrets.Get(@namespace, secret.Name)?.Data?.TryGetValue(secret.Key, out var value) == true)
            {
                return Encoding.UTF8.GetString(value);
            }

            return secret.Optional == true ? null : throw Missing("secret", $"{secret.Name}, key {secret.Key},");
        }

        throw new ContainerConfigException(ConfigError, "the sandbox supports only fieldRef, configMapKeyRef and secretKeyRef in env");
    }

    private static string Field(V1Pod pod, string path, string podIp) =>
        path switch
        {
            "metadata.name" => pod.Metadata.Name,
            "metadata.namespace" => pod.Metadata.NamespaceProperty,
            "metadata.uid" => pod.Metadata.Uid,
            "status.podIP" => podIp,
            "spec.nodeName" => pod.Spec.NodeName ?? "",
            "spec.serviceAccountName" => pod.Spec.ServiceAccountName ?? "",
            _ when KeyedField().Match(path) is { Success: true } keyed => (
                keyed.Groups[1].Value == "labels" ? pod.Metadata.Labels : pod.Metadata.Annotations
            )?.TryGetValue(keyed.Groups[2].Value, out var value) == true
                ? value
                : "",
            _ => throw new ContainerConfigException(ConfigError, $"the sandbox does not support fieldRef {path}"),
        };

    private static ContainerConfigException Missing(string kind, string name) => new(ConfigError, $"{kind} \"{name}\" not found");

    [GeneratedRegex(@"\$\$|\$\(([^()]+)\)")]
    private static partial Regex Reference();

    [GeneratedRegex(@"^metadata\.(labels|annotations)\['([^']+)'\]$")]
    private static partial Regex KeyedField();
}
