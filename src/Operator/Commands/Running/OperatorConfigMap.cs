using System.Net;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Writing;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>
/// Sends requests to an operator by annotating its ConfigMap. Write permission on the ConfigMap authorizes these requests.
/// </summary>
internal sealed class OperatorConfigMap(IKubernetes client, string @namespace, string name)
{
    public override string ToString() => $"{@namespace}/{name}";

    /// <summary>Updates an annotation with optimistic concurrency, so that concurrent updates by other commands are not lost.</summary>
    /// <param name="change">Computes the new value from the current value. The current value is null if the annotation is absent.</param>
    /// <exception cref="CommandException">The API server rejected the request. The message includes the API server's reason.</exception>
    public async Task ChangeAsync(string annotation, Func<string?, string> change, CancellationToken cancellationToken)
    {
        try
        {
            var isWritten = false;
            while (!isWritten)
            {
                isWritten = await TryChangeAsync(annotation, change, cancellationToken);
            }
        }
        catch (HttpOperationException refused)
        {
            throw new CommandException(new KubernetesCallException($"annotate the ConfigMap {this}", refused).Message);
        }
    }

    /// <summary>Sets an annotation, creating the ConfigMap if necessary. A null value removes the annotation.</summary>
    /// <exception cref="CommandException">The API server rejected the request. The message includes the API server's reason.</exception>
    public async Task AnnotateAsync(string annotation, string? value, CancellationToken cancellationToken)
    {
        var annotations = new Dictionary<string, string?> { [annotation] = value };
        try
        {
            if (await PatchAsync(annotations, cancellationToken) || value is null || await CreateAsync(annotations!, cancellationToken))
            {
                return;
            }

            // Another client created the ConfigMap between the patch request and the create request.
            await PatchAsync(annotations, cancellationToken);
        }
        catch (HttpOperationException refused)
        {
            throw new CommandException(new KubernetesCallException($"annotate the ConfigMap {this}", refused).Message);
        }
    }

    /// <returns>False if another client modified the ConfigMap between the read and the write.</returns>
    private async Task<bool> TryChangeAsync(string annotation, Func<string?, string> change, CancellationToken cancellationToken)
    {
        try
        {
            var map = await client.CoreV1.ReadNamespacedConfigMapAsync(name, @namespace, cancellationToken: cancellationToken);
            var annotations = new Dictionary<string, string> { [annotation] = change(map.GetAnnotation(annotation)) };
            var patch = new { metadata = new { resourceVersion = map.Metadata.ResourceVersion, annotations } };
            await client.CoreV1.PatchNamespacedConfigMapAsync(
                new V1Patch(patch, V1Patch.PatchType.MergePatch),
                name,
                @namespace,
                cancellationToken: cancellationToken
            );
            return true;
        }
        catch (HttpOperationException missing) when (missing.Response.StatusCode == HttpStatusCode.NotFound)
        {
            return await CreateAsync(new() { [annotation] = change(null) }, cancellationToken);
        }
        catch (HttpOperationException conflict) when (conflict.Response.StatusCode == HttpStatusCode.Conflict)
        {
            return false;
        }
    }

    /// <returns>False if the ConfigMap does not exist.</returns>
    private async Task<bool> PatchAsync(Dictionary<string, string?> annotations, CancellationToken cancellationToken)
    {
        try
        {
            await client.CoreV1.PatchNamespacedConfigMapAsync(
                new V1Patch(new { metadata = new { annotations } }, V1Patch.PatchType.MergePatch),
                name,
                @namespace,
                cancellationToken: cancellationToken
            );
            return true;
        }
        catch (HttpOperationException missing) when (missing.Response.StatusCode == HttpStatusCode.NotFound)
        {
            return false;
        }
    }

    /// <returns>False if the ConfigMap already exists.</returns>
    private async Task<bool> CreateAsync(Dictionary<string, string> annotations, CancellationToken cancellationToken)
    {
        try
        {
            await client.CoreV1.CreateNamespacedConfigMapAsync(
                new()
                {
                    Metadata = new() { Name = name, Annotations = annotations },
                },
                @namespace,
                cancellationToken: cancellationToken
            );
            return true;
        }
        catch (HttpOperationException taken) when (taken.Response.StatusCode == HttpStatusCode.Conflict)
        {
            return false;
        }
    }
}
