using System.Net;
using System.Runtime.CompilerServices;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Writing;
using GitOpsOperator.Servers.Live;
using GitOpsOperator.Specs;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Servers.Upstream;

/// <summary>
/// Reads the specs of manifests that follow a Kubernetes object. Each pass reads the object by name instead of watching it, so that the
/// request has only the permissions of the repository's service account.
/// </summary>
internal sealed class SpecFollower(IKubernetes client, DocumentKind kind)
{
    private readonly ConditionalWeakTable<ServersDesired, Result> _results = [];

    /// <param name="readAcceptedSpec">Returns the JSON of the spec that the operator last stored, or null.</param>
    /// <exception cref="MissingSpecException">Neither the object nor the stored spec is usable.</exception>
    public async Task<ServersDesired> CompleteAsync(
        ServersDesired declared,
        Func<string?> readAcceptedSpec,
        CancellationToken cancellationToken
    )
    {
        var (item, error) = await ReadAsync(declared, cancellationToken);
        var version = $"{item?.Uid()} {item?.Generation()} {item?.GetLabel("chart")} {error}";
        if (_results.TryGetValue(declared, out var known) && known.Version == version)
        {
            return known.Desired;
        }

        var spec = item is null ? null : ObjectSpec.Read(kind, declared.Source, item.Spec?.ToJsonString());
        var complete = spec?.Manifest is { } manifest
            ? declared.WithManifest(manifest)
            : KeepAccepted(declared, readAcceptedSpec(), error ?? spec!.Describe(FindingSeverity.Error).First());

        // A review of the manifest in Git says nothing about later changes of the object.
        complete = complete with
        {
            Reviewed = null,
            SpecOrigin = new(item?.GetLabel("chart"), item?.Generation(), [.. spec?.Describe(FindingSeverity.Warning) ?? []]),
        };
        _results.AddOrUpdate(declared, new(version, complete));
        return complete;
    }

    private ServersDesired KeepAccepted(ServersDesired declared, string? acceptedSpec, string error)
    {
        var rejection = new Blocker(
            ReconcileBlockers.DocumentUnusable,
            $"cannot use the spec of {kind.Name} {declared.Cluster.Namespace}/{declared.Cluster.Name} in Kubernetes: {error}",
            "Correct the object, or the values of the chart that renders it. Running pods keep their last accepted spec"
        )
        {
            RefusesDocument = true,
        };
        return acceptedSpec is not null && ObjectSpec.Read(kind, declared.Source, acceptedSpec).Manifest is { } accepted
            ? declared.WithManifest(accepted) with
            {
                SpecRejection = rejection,
            }
            : throw new MissingSpecException(rejection);
    }

    private async Task<(CustomObject? Item, string? Error)> ReadAsync(ServersDesired declared, CancellationToken cancellationToken)
    {
        var (upstream, cluster) = (declared.Names.Upstream, declared.Cluster);
        try
        {
            var item = await upstream.ReadResourceAsync(client, cluster.Namespace, cluster.Name, cancellationToken);
            return (item, item is null ? "the object does not exist" : null);
        }
        catch (HttpOperationException error) when (error.Response.StatusCode == HttpStatusCode.Forbidden)
        {
            return (null, $"missing permission to get {upstream.Plural} in API group {upstream.Group}");
        }
        catch (HttpOperationException error)
        {
            throw new KubernetesCallException($"read {kind.Name} {cluster.Namespace}/{cluster.Name}", error);
        }
    }

    private sealed record Result(string Version, ServersDesired Desired);
}
