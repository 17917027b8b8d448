using System.Text.RegularExpressions;
using GitOpsOperator.Drift.Cache;
using k8s.Models;

namespace GitOpsOperator.Reconcile.Serving;

/// <summary>
/// The container whose server process is asked. How it is asked depends on the arguments of its own pod, since pods serve differently in
/// the middle of a change.
/// </summary>
public sealed partial record ServingContainer(string Name, int Port)
{
    /// <summary>Flag that makes a process listen only inside its pod, unless an address follows.</summary>
    public const string ListenFlag = "--web.listen-address=";

    private const string PrefixFlag = "--web.route-prefix=";

    /// <summary>
    /// Returns whether the server can be asked. It cannot if it listens only inside its pod, or if prometheus-operator has made the pod
    /// with TLS: its certificate is named in another Secret.
    /// </summary>
    public bool CanBeAsked(V1Pod pod) =>
        ArgumentsOf(pod)
            .LastOrDefault(argument => argument.StartsWith(ListenFlag, StringComparison.Ordinal))
            ?.StartsWith(ListenFlag + LocalServer.Host, StringComparison.Ordinal) != true
        && (pod.GetAnnotation(WebConfiguration.Annotation) is not null || Container(pod)?.ReadinessProbe?.HttpGet?.Scheme != "HTTPS");

    /// <summary>Returns the arguments of the server process.</summary>
    public IList<string> ArgumentsOf(V1Pod pod) => Container(pod)?.Args ?? [];

    /// <summary>Returns the server's address. Null while the pod has none, or if the server cannot be asked.</summary>
    public ServerAddress? AddressOf(V1Pod pod)
    {
        if (pod.Status?.PodIP is not { Length: > 0 } address || !CanBeAsked(pod))
        {
            return null;
        }

        var prefix = ArgumentsOf(pod)
            .LastOrDefault(argument => argument.StartsWith(PrefixFlag, StringComparison.Ordinal))
            ?[PrefixFlag.Length..];
        var path = (prefix ?? "").Trim('/');
        var certificate = CertificateLine().Match(pod.GetAnnotation(WebConfiguration.Annotation) ?? "");
        return new(
            new UriBuilder(
                certificate.Success ? Uri.UriSchemeHttps : Uri.UriSchemeHttp,
                address,
                Port,
                path.Length == 0 ? "/" : $"/{path}/"
            ).Uri,
            certificate.Success ? certificate.Groups["file"].Value : null
        )
        {
            Pod = ObjectKey.From(pod),
        };
    }

    private V1Container? Container(V1Pod pod) => pod.Spec?.Containers?.FirstOrDefault(container => container.Name == Name);

    [GeneratedRegex("^  cert_file: \"?(?<file>[^\"\n]+)", RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex CertificateLine();
}
