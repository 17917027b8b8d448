using System.Net;
using System.Runtime.CompilerServices;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Monitoring.Live;
using GitOpsOperator.Monitoring.References;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Writing;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Monitoring.Upstream;

/// <summary>
/// Reads the specs of manifests that follow a Kubernetes object. Each pass reads the object by name instead of watching it, so that the
/// request has only the permissions of the repository's service account.
/// </summary>
internal sealed class SpecFollower(IKubernetes client, ManifestKind kind)
{
    private readonly ConditionalWeakTable<ServersDesired, Result> _results = [];

    /// <param name="readAccepted">Returns the manifest that the operator last stored, or null.</param>
    /// <exception cref="MissingSpecException">Neither the object nor the stored spec is usable.</exception>
    public async Task<ServersDesired> ResolveSpecAsync(
        ServersDesired declared,
        Func<StoredManifest?> readAccepted,
        CancellationToken cancellationToken
    )
    {
        var (resource, error) = await ReadObjectAsync(declared, cancellationToken);
        var version = $"{resource?.Uid()} {resource?.Generation()} {resource?.GetLabel("chart")} {error}";
        if (_results.TryGetValue(declared, out var cacheEntry) && cacheEntry.Version == version)
        {
            return cacheEntry.Desired;
        }

        var spec = resource is null ? null : ObjectSpec.ReadFollowed(kind, declared.Source, resource.Spec?.ToJsonString());
        var desired = spec?.Manifest is { } manifest
            ? declared.WithManifest(manifest)
            : UseAcceptedSpec(declared, readAccepted(), error ?? spec!.DescribeFindings(FindingSeverity.Error).First());

        // A review of the manifest in Git says nothing about later changes of the object.
        desired = desired with
        {
            Reviewed = null,
            SpecOrigin = new(
                resource?.GetLabel("chart"),
                resource?.Generation(),
                [.. spec?.DescribeFindings(FindingSeverity.Warning) ?? []]
            ),
        };
        _results.AddOrUpdate(declared, new(version, desired));
        return desired;
    }

    private ServersDesired UseAcceptedSpec(ServersDesired declared, StoredManifest? accepted, string error)
    {
        var rejection = new Blocker(
            ReconcileBlockers.ManifestUnusable,
            $"cannot use the spec of {kind.Name} {declared.Cluster.Namespace}/{declared.Cluster.Name} in Kubernetes: {error}",
            "Correct the object, or the values of the chart that renders it. Running pods keep their last accepted spec"
        )
        {
            RefusesManifest = true,
        };
        return AcceptedSpec.Restore(kind, declared, accepted, rejection);
    }

    private async Task<(CustomObject? Item, string? Error)> ReadObjectAsync(ServersDesired declared, CancellationToken cancellationToken)
    {
        var (upstream, cluster) = (declared.Names.Upstream, declared.Cluster);
        try
        {
            var resource = await upstream.ReadResourceAsync(client, cluster.Namespace, cluster.Name, cancellationToken);
            return (resource, resource is null ? "the object does not exist" : null);
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode == HttpStatusCode.Forbidden)
        {
            return (null, $"missing permission to get {upstream.Plural} in API group {upstream.Group}");
        }
        catch (HttpOperationException exception)
        {
            throw new KubernetesCallException($"read {kind.Name} {cluster.Namespace}/{cluster.Name}", exception);
        }
    }

    private sealed record Result(string Version, ServersDesired Desired);
}
