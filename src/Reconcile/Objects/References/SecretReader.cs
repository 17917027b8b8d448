using System.Net;
using k8s.Autorest;

namespace GitOpsOperator.Reconcile.Objects.References;

/// <summary>Reads the user-managed Secrets that manifests reference by name. Never lists or watches Secrets.</summary>
/// <param name="role">The ClusterRole that grants access to the Secrets. Error messages suggest it.</param>
public sealed class SecretReader(IKubernetes client, string role)
{
    /// <param name="lastSecret">The previously read Secret, which is returned if the API server is unavailable.</param>
    /// <returns>The Secret, or the reason why it could not be read, as a sentence without a period.</returns>
    public async Task<(V1Secret? Secret, string? Error)> ReadAsync(
        string @namespace,
        string name,
        CancellationToken cancellationToken,
        V1Secret? lastSecret = null
    )
    {
        try
        {
            return (await client.CoreV1.ReadNamespacedSecretAsync(name, @namespace, cancellationToken: cancellationToken), null);
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode == HttpStatusCode.NotFound)
        {
            return (null, $"Secret {name} does not exist");
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode == HttpStatusCode.Forbidden)
        {
            return (null, DeniedRead.Describe(new(IsSecret: true, @namespace, name), role));
        }
        catch (Exception exception) when (exception is HttpOperationException or HttpRequestException)
        {
            return lastSecret?.Metadata.Name == name ? (lastSecret, null) : (null, $"cannot read Secret {name}: {exception.Message}");
        }
    }
}
