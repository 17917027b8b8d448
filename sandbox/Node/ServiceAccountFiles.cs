using System.Text;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Sandbox.Node;

/// <summary>
/// Provides a pod's service account token and the API server's CA at the standard path. Like a kubelet, the node obtains the token with a
/// TokenRequest, which also works with a real API server.
/// </summary>
internal sealed class ServiceAccountFiles(IKubernetes client, byte[] authority)
{
    public const string Folder = "/var/run/secrets/kubernetes.io/serviceaccount";

    /// <summary>Returns the node directory for these files, given the pod's directory.</summary>
    public static string FolderIn(string pod) => Path.Combine(pod, "serviceaccount");

    /// <summary>Checks whether a volume projects a service account token, like the volume that Kubernetes adds automatically.</summary>
    public static bool IsIn(V1Volume volume) => volume.Projected?.Sources?.Any(source => source.ServiceAccountToken is not null) == true;

    /// <summary>
    /// Writes the files to a directory on the node and returns the directory. Returns null if the pod does not need a token.
    /// </summary>
    public async Task<string?> WriteAsync(V1Pod pod, string folder, CancellationToken cancellationToken)
    {
        // The default service account has no permissions, so pods that use it do not get a token.
        if (
            (pod.Spec.AutomountServiceAccountToken == false && pod.Spec.Volumes?.Any(IsIn) != true)
            || pod.Spec.ServiceAccountName is not { Length: > 0 } account
            || account == "default"
        )
        {
            return null;
        }

        var @namespace = pod.Metadata.NamespaceProperty;
        var issued = await client.CoreV1.CreateNamespacedServiceAccountTokenAsync(
            new Authenticationv1TokenRequest
            {
                Spec = new V1TokenRequestSpec { Audiences = [], ExpirationSeconds = 24 * 3600 },
            },
            account,
            @namespace,
            cancellationToken: cancellationToken
        );
        ProjectedFolder.Write(
            folder,
            new Dictionary<string, byte[]>
            {
                ["ca.crt"] = authority,
                ["namespace"] = Encoding.UTF8.GetBytes(@namespace),
                ["token"] = Encoding.UTF8.GetBytes(issued.Status.Token),
            }
        );
        return folder;
    }
}
