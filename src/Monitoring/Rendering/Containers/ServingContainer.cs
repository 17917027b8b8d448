namespace GitOpsOperator.Monitoring.Rendering.Containers;

/// <summary>
/// The container that runs the server process. Connection settings are read from each pod's own arguments, because pods can have different
/// settings during a rollout.
/// </summary>
public sealed partial record ServingContainer(string Name, int Port)
{
    /// <summary>
    /// The flag that sets the server's listen address. A loopback address makes the server reachable only inside its pod.
    /// </summary>
    public const string ListenFlag = "--web.listen-address=";

    private const string PrefixFlag = "--web.route-prefix=";

    /// <summary>
    /// Returns true if the operator can query the server. The operator cannot query a server that listens only on the loopback address. It
    /// also cannot query a pod that prometheus-operator created with TLS enabled, because that pod's certificate is configured in a
    /// separate Secret.
    /// </summary>
    public bool CanBeQueried(V1Pod pod)
    {
        var listenArgument = GetArguments(pod).LastOrDefault(argument => argument.StartsWith(ListenFlag, StringComparison.Ordinal));
        if (listenArgument is not null && listenArgument.StartsWith(ListenFlag + LocalServer.Host, StringComparison.Ordinal))
        {
            return false;
        }

        var hasKnownWebConfiguration = pod.GetAnnotation(WebConfiguration.Annotation) is not null;
        return hasKnownWebConfiguration || FindContainer(pod)?.ReadinessProbe?.HttpGet?.Scheme != "HTTPS";
    }

    public IList<string> GetArguments(V1Pod pod) => FindContainer(pod)?.Args ?? [];

    /// <summary>Returns the server's address, or null if the pod has no IP address or the server cannot be queried.</summary>
    public ServerAddress? FindAddress(V1Pod pod)
    {
        var podIp = pod.Status?.PodIP;
        if (string.IsNullOrEmpty(podIp) || !CanBeQueried(pod))
        {
            return null;
        }

        var prefixArgument = GetArguments(pod).LastOrDefault(argument => argument.StartsWith(PrefixFlag, StringComparison.Ordinal));
        var routePrefix = prefixArgument?[PrefixFlag.Length..].Trim('/') ?? "";
        var rootPath = routePrefix.Length == 0 ? "/" : $"/{routePrefix}/";
        var certificateMatch = CertificateLineRegex().Match(pod.GetAnnotation(WebConfiguration.Annotation) ?? "");
        var certificateFile = certificateMatch.Success ? certificateMatch.Groups["file"].Value : null;
        var scheme = certificateFile is null ? Uri.UriSchemeHttp : Uri.UriSchemeHttps;
        var root = new UriBuilder(scheme, podIp, Port, rootPath).Uri;
        return new(root, certificateFile) { Pod = ObjectKey.From(pod), Mesh = ServiceMesh.Find(pod) };
    }

    private V1Container? FindContainer(V1Pod pod) => pod.Spec?.Containers?.FirstOrDefault(container => container.Name == Name);

    [GeneratedRegex("^  cert_file: \"?(?<file>[^\"\n]+)", RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex CertificateLineRegex();
}
