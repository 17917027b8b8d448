using System.Net;
using GitOpsOperator.Sync.Charts;
using GitOpsOperator.Sync.Rendering.Helm;
using k8s;
using k8s.Autorest;

namespace GitOpsOperator.Operator.Planning.Charts;

/// <summary>Reads the version and the APIs of Kubernetes. Many charts render their monitors only if the CRDs are installed.</summary>
internal sealed class CapabilityReader(IKubernetes client, TimeProvider time)
{
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(5);

    private CachedCapabilities? _cached;

    /// <exception cref="ChartException">The API server does not respond.</exception>
    public async Task<KubeCapabilities> ReadAsync(CancellationToken cancellationToken)
    {
        if (_cached is { } cached && time.GetElapsedTime(cached.ReadAt) < Lifetime)
        {
            return cached.Capabilities;
        }

        try
        {
            var version = await client.Version.GetCodeAsync(cancellationToken);
            var groups = await client.Apis.GetAPIVersionsAsync(cancellationToken);
            List<string> apiVersions = [];
            foreach (var groupVersion in groups.Groups.SelectMany(group => group.Versions).Select(item => item.GroupVersion))
            {
                apiVersions.AddRange([groupVersion, .. await ListKindsAsync(groupVersion, cancellationToken)]);
            }

            _cached = new(new(version.GitVersion, [.. apiVersions.Distinct()]), time.GetTimestamp());
            return _cached.Capabilities;
        }
        catch (Exception error) when (error is HttpOperationException or HttpRequestException)
        {
            throw new ChartException($"cannot list the APIs of Kubernetes: {error.Message.TrimEnd('.')}") { IsTemporary = true };
        }
    }

    /// <summary>Like Helm, omits the kinds of an aggregated API that is unavailable, such as a stopped metrics server.</summary>
    private async Task<IEnumerable<string>> ListKindsAsync(string groupVersion, CancellationToken cancellationToken)
    {
        var parts = groupVersion.Split('/');
        try
        {
            var list = await client.CustomObjects.GetAPIResourcesAsync(parts[0], parts[^1], cancellationToken);
            return list.Resources?.Select(resource => $"{groupVersion}/{resource.Kind}") ?? [];
        }
        catch (HttpOperationException error)
            when (error.Response.StatusCode is HttpStatusCode.ServiceUnavailable or HttpStatusCode.NotFound)
        {
            return [];
        }
    }

    private sealed record CachedCapabilities(KubeCapabilities Capabilities, long ReadAt);
}
