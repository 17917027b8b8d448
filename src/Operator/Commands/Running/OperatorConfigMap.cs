using System.Net;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Writing;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>The ConfigMap by whose annotations an operator is told things. Who may write it may tell them.</summary>
internal sealed class OperatorConfigMap(IKubernetes client, string @namespace, string name)
{
    public override string ToString() => $"{@namespace}/{name}";

    /// <summary>Changes an annotation without losing what another command writes to it at the same time.</summary>
    /// <param name="change">Returns the new value for the present one, which is null if there is none.</param>
    /// <exception cref="CommandException">The API server refuses it; the message says why.</exception>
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

    /// <summary>Sets an annotation; null takes it away. The ConfigMap is made where there is none.</summary>
    /// <exception cref="CommandException">The API server refuses it; the message says why.</exception>
    public async Task AnnotateAsync(string annotation, string? value, CancellationToken cancellationToken)
    {
        var annotations = new Dictionary<string, string?> { [annotation] = value };
        try
        {
            if (await PatchAsync(annotations, cancellationToken) || value is null || await CreateAsync(annotations!, cancellationToken))
            {
                return;
            }

            // Somebody else has made it between the two.
            await PatchAsync(annotations, cancellationToken);
        }
        catch (HttpOperationException refused)
        {
            throw new CommandException(new KubernetesCallException($"annotate the ConfigMap {this}", refused).Message);
        }
    }

    /// <returns>False where somebody else has written between reading and writing.</returns>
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

    /// <returns>False where there is none.</returns>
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

    /// <returns>False where there is one.</returns>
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
