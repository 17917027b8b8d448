using System.IO.Compression;
using System.Net;
using System.Text;
using System.Text.Json;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Objects.Writing;
using k8s.Autorest;

namespace GitOpsOperator.Monitoring.Migration;

/// <summary>Reads an installed release from the API server, without changing anything.</summary>
internal sealed class LiveRelease(IKubernetes client, ReleaseName release)
{
    private const int MaxAttempts = 6;

    private static readonly (string Group, string Version, string Plural, string Kind)[] Resources =
    [
        (ReleaseObject.MonitoringGroup, "v1", "prometheuses", ReleaseObject.Prometheus),
        (ReleaseObject.MonitoringGroup, "v1alpha1", "prometheusagents", ReleaseObject.PrometheusAgent),
        (ReleaseObject.MonitoringGroup, "v1", "alertmanagers", ReleaseObject.Alertmanager),
        (ReleaseObject.MonitoringGroup, "v1", "thanosrulers", ReleaseObject.ThanosRuler),
        ("apps", "v1", "deployments", ReleaseObject.Deployment),
        ("networking.k8s.io", "v1", "networkpolicies", ReleaseObject.NetworkPolicy),
        ("cilium.io", "v2", "ciliumnetworkpolicies", ReleaseObject.CiliumNetworkPolicy),
    ];

    /// <summary>Lists the release's objects, and every server in the cluster, because other servers may need prometheus-operator.</summary>
    public async Task<ImmutableArray<ReleaseObject>> ListObjectsAsync(CancellationToken cancellationToken)
    {
        var objects = ImmutableArray.CreateBuilder<ReleaseObject>();
        foreach (var (group, version, plural, kind) in Resources)
        {
            try
            {
                var list = await ListWithRetriesAsync(group, version, plural, cancellationToken);
                var items = new SpecNode(list)["items"].Items;
                objects.AddRange(items.Select(item => new ReleaseObject($"{group}/{version}", kind, item["metadata"], item["spec"])));
            }
            catch (HttpOperationException exception) when (exception.Response.StatusCode == HttpStatusCode.NotFound)
            {
                // The CRD is not installed, so the cluster has no such objects.
            }
            catch (HttpOperationException exception)
            {
                var isForbidden = exception.Response.StatusCode == HttpStatusCode.Forbidden;
                var advice = isForbidden ? "Use an account that has this permission" : "Try again";
                throw new CommandException(
                    $"{new KubernetesCallException($"list {plural} in all namespaces", exception).Message}. "
                        + $"{advice}, or convert the output of helm get manifest"
                );
            }
        }

        return objects.ToImmutable();
    }

    /// <summary>The API server responds with 429 while it initializes the storage of a custom resource.</summary>
    private async Task<JsonElement> ListWithRetriesAsync(string group, string version, string plural, CancellationToken cancellationToken)
    {
        var labelSelector = group == ReleaseObject.MonitoringGroup ? null : $"release={release.Name}";
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await client.CustomObjects.ListClusterCustomObjectAsync<JsonElement>(
                    group,
                    version,
                    plural,
                    labelSelector: labelSelector,
                    cancellationToken: cancellationToken
                );
            }
            catch (HttpOperationException exception)
                when (exception.Response.StatusCode == HttpStatusCode.TooManyRequests && attempt < MaxAttempts)
            {
                var exponentialBackoff = TimeSpan.FromMilliseconds(100 << attempt);
                await Task.Delay(exponentialBackoff, TimeProvider.System, cancellationToken);
            }
        }
    }

    /// <summary>Returns the same text as <c>helm get manifest</c>, or null if Helm's record is missing or cannot be read.</summary>
    public async Task<string?> ReadManifestAsync(CancellationToken cancellationToken)
    {
        try
        {
            var releaseSecrets = await client.CoreV1.ListNamespacedSecretAsync(
                release.Namespace,
                labelSelector: $"owner=helm,name={release.Name},status=deployed",
                cancellationToken: cancellationToken
            );
            var secretData = releaseSecrets.Items?.LastOrDefault()?.Data;
            if (secretData is null || !secretData.TryGetValue("release", out var encodedRelease))
            {
                return null;
            }

            // Helm compresses the release's JSON, and encodes the result in Base64 before Kubernetes encodes it again.
            var compressedRelease = new MemoryStream(Convert.FromBase64String(Encoding.ASCII.GetString(encodedRelease)));
            await using var json = new GZipStream(compressedRelease, CompressionMode.Decompress);
            using var record = await JsonDocument.ParseAsync(json, cancellationToken: cancellationToken);
            return new SpecNode(record.RootElement)["manifest"].Text;
        }
        catch (Exception exception) when (exception is HttpOperationException or FormatException or InvalidDataException or JsonException)
        {
            return null;
        }
    }
}
