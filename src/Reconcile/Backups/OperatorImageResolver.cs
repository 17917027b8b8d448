using System.Net;
using GitOpsOperator.Reconcile.Objects.Pods;
using k8s.Autorest;

namespace GitOpsOperator.Reconcile.Backups;

/// <summary>Determines the operator's own container image, which is also used by the pods that upload and download snapshots.</summary>
/// <param name="configuredImage">The image from the configuration, or null to read the image from the operator's pod.</param>
public sealed class OperatorImageResolver(IKubernetes client, string? configuredImage)
{
    private const string NamespaceFile = "/var/run/secrets/kubernetes.io/serviceaccount/namespace";

    /// <summary>The name of the operator's container in the Helm chart and in the Kustomize manifests.</summary>
    private const string ContainerName = "operator";

    private string? _image = configuredImage;

    /// <summary>
    /// Returns the configured image, or else the image of the operator's pod. Returns null if no image is configured and the operator
    /// cannot read its own pod, for example because it runs outside Kubernetes.
    /// </summary>
    public async Task<string?> ResolveImageAsync(CancellationToken cancellationToken)
    {
        if (_image is not null || !File.Exists(NamespaceFile))
        {
            return _image;
        }

        try
        {
            var namespaceName = (await File.ReadAllTextAsync(NamespaceFile, cancellationToken)).Trim();

            // Kubernetes sets a container's host name to the pod name.
            var pod = await client.CoreV1.ReadNamespacedPodAsync(
                Environment.MachineName,
                namespaceName,
                cancellationToken: cancellationToken
            );
            _image = FindImage(pod);
            return _image;
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.Forbidden)
        {
            return null;
        }
    }

    /// <summary>Returns the operator's image, or null if the pod does not show which of its containers runs the operator.</summary>
    public static string? FindImage(V1Pod pod) => (PodContainers.Find(pod, ContainerName) ?? PodContainers.FindMain(pod))?.Image;
}
