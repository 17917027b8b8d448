using System.Text.RegularExpressions;
using GitOpsOperator.Domains.Etcd.Live.Observing;
using GitOpsOperator.Reconcile.Members.Certificates;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary><content>Simulates how the kubelet pulls images and mounts Secrets before it starts a container.</content></summary>
internal sealed partial class SimulatedKubernetes
{
    /// <summary>
    /// A marker for missing resources. An image with this text in its name cannot be pulled, and no node has a label with this value.
    /// </summary>
    public const string Missing = "nosuch";

    /// <summary>The etcd version of an image whose name contains no version.</summary>
    private const string DefaultVersion = "3.5.33";

    /// <summary>
    /// Returns whether a missing image or Secret prevents the pod from starting, and writes the reason to the pod's status.
    /// </summary>
    private bool IsHeldUp(V1Pod pod)
    {
        var images = (pod.Spec.InitContainers ?? []).Concat(pod.Spec.Containers).Select(container => container.Image);
        var reason =
            images.Any(image => image.Contains(Missing, StringComparison.Ordinal)) ? "ErrImagePull"
            : ListSecrets(pod).Any(name => Secret(name) is null) ? "ContainerCreating"
            : null;
        if (reason is not null && pod.Status?.ContainerStatuses is not { Count: > 0 })
        {
            Put(
                pod,
                new V1PodStatus
                {
                    Phase = "Pending",
                    PodIP = reason == "ErrImagePull" ? PodAddress : null,
                    ContainerStatuses =
                    [
                        new V1ContainerStatus
                        {
                            Name = pod.Spec.Containers[0].Name,
                            State = new V1ContainerState { Waiting = new V1ContainerStateWaiting { Reason = reason } },
                        },
                    ],
                }
            );
        }

        return reason is not null;
    }

    private static IEnumerable<string> ListSecrets(V1Pod pod) =>
        (pod.Spec.Volumes ?? []).SelectMany(volume =>
            volume.Projected?.Sources.Select(source => source.Secret?.Name).OfType<string>()
            ?? (volume.Secret?.SecretName is { } name ? [name] : [])
        );

    private V1Secret? Secret(string name) => Store.Get(Secrets, Namespace, name) is { } stored ? Read<V1Secret>(stored) : null;

    private SimulatedTls GetTls(V1Pod pod)
    {
        var clients = Argument(pod, EtcdPod.ListenClientUrlsFlag) ?? "";
        return new(pod.Metadata.Annotations?.TryGetValue(EtcdNames.TrustAnnotation, out var trust) == true ? trust : null)
        {
            Certificate = FindCertificate(pod, before: null),
            TakesPlainClients = clients.Contains("http:", StringComparison.Ordinal),
            TakesEncryptedClients = clients.Contains("https:", StringComparison.Ordinal),
            HasPeerCertificate = Argument(pod, "--peer-cert-file") is not null,
        };
    }

    /// <param name="before">
    /// The previous certificate. If it is unchanged, the same instance is returned so that callers can compare by reference.
    /// </param>
    private string? FindCertificate(V1Pod pod, string? before)
    {
        var now = ListSecrets(pod).Select(Secret).OfType<V1Secret>().Select(CertificateIn).FirstOrDefault();
        return now == before ? before : now;
    }

    /// <summary>Returns the TLS settings of an application that mounts the Secret, or null if the Secret does not exist.</summary>
    public SimulatedTls? MountedBy(string secret) =>
        Secret(secret) is { } found
            ? new(CertificateSecret.ReadText(found, CertificateSecret.TrustKey)) { Certificate = CertificateIn(found) }
            : null;

    /// <summary>Creates a Secret with a user-provided CA, replacing any Secret of the same name.</summary>
    public void MakeIssuer(string secret)
    {
        var pair = CertificateAuthority.Create("etcd", secret, _time.GetUtcNow());
        Delete(Secrets, secret);
        _writes.Create(
            Secrets,
            Namespace,
            Node(
                new V1Secret
                {
                    ApiVersion = "v1",
                    Kind = "Secret",
                    Metadata = new V1ObjectMeta { Name = secret, NamespaceProperty = Namespace },
                    Type = CertificateSecret.Type,
                    Data = CertificateSecret.CreateData(pair, pair.Certificate),
                }
            ),
            new("kubectl")
        );
    }

    private static string? CertificateIn(V1Secret secret) => CertificateSecret.ReadText(secret, CertificateSecret.CertificateKey);

    private static string? Argument(V1Pod pod, string flag) =>
        pod
            .Spec.Containers[0]
            .Args?.LastOrDefault(argument => argument.StartsWith($"{flag}=", StringComparison.Ordinal))
            ?[(flag.Length + 1)..];

    private static string GetVersion(string image) => Release().Match(image) is { Success: true } release ? release.Value : DefaultVersion;

    [GeneratedRegex(@"3\.\d+\.\d+")]
    private static partial Regex Release();
}
