using k8s.Autorest;

namespace GitOpsOperator.Cli.Client;

/// <summary>
/// Sends requests to an operator by annotating its ConfigMap, which is created if necessary. Write permission on the ConfigMap authorizes
/// these requests. If the API server rejects a request, the methods throw a <c>CommandException</c> with the API server's reason.
/// </summary>
internal sealed class OperatorConfigMap(IKubernetes client, string @namespace, string name)
{
    public override string ToString() => $"{@namespace}/{name}";

    /// <summary>Sets an annotation. A null value removes the annotation. This method needs no permission to read the ConfigMap.</summary>
    public Task AnnotateAsync(string annotation, string? value, CancellationToken cancellationToken) =>
        WriteAnnotationAsync(annotation, _ => value, dependsOnCurrentValue: false, cancellationToken);

    /// <summary>Updates an annotation with optimistic concurrency, so that concurrent updates by other commands are not lost.</summary>
    /// <param name="computeValue">Computes the new value from the current value, which is null if the annotation is absent.</param>
    public Task UpdateAnnotationAsync(string annotation, Func<string?, string> computeValue, CancellationToken cancellationToken) =>
        WriteAnnotationAsync(annotation, computeValue, dependsOnCurrentValue: true, cancellationToken);

    private async Task WriteAnnotationAsync(
        string annotation,
        Func<string?, string?> computeValue,
        bool dependsOnCurrentValue,
        CancellationToken cancellationToken
    )
    {
        // A conflict means that another client modified or created the ConfigMap in the meantime.
        V1ConfigMap? savedConfigMap = null;
        while (savedConfigMap is null)
        {
            savedConfigMap = await PatchOrCreateAsync(annotation, computeValue, dependsOnCurrentValue, cancellationToken)
                .ReturnNullOnStatusAsync(HttpStatusCode.Conflict)
                .WrapApiErrorAsync($"annotate the ConfigMap {this}");
        }
    }

    private async Task<V1ConfigMap> PatchOrCreateAsync(
        string annotation,
        Func<string?, string?> computeValue,
        bool dependsOnCurrentValue,
        CancellationToken cancellationToken
    )
    {
        var coreApi = client.CoreV1;
        try
        {
            var configMap = dependsOnCurrentValue
                ? await coreApi.ReadNamespacedConfigMapAsync(name, @namespace, cancellationToken: cancellationToken)
                : null;
            var annotations = new Dictionary<string, string?> { [annotation] = computeValue(configMap?.GetAnnotation(annotation)) };
            object metadata = configMap is null ? new { annotations } : new { annotations, resourceVersion = configMap.ResourceVersion() };
            var patch = new V1Patch(new { metadata }, V1Patch.PatchType.MergePatch);
            return await coreApi.PatchNamespacedConfigMapAsync(patch, name, @namespace, cancellationToken: cancellationToken);
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode == HttpStatusCode.NotFound)
        {
            var newConfigMap = new V1ConfigMap { Metadata = new() { Name = name } };
            var initialValue = computeValue(null);
            newConfigMap.SetAnnotation(annotation, initialValue);
            var isRemoval = initialValue is null;
            if (isRemoval)
            {
                return newConfigMap;
            }

            return await coreApi.CreateNamespacedConfigMapAsync(newConfigMap, @namespace, cancellationToken: cancellationToken);
        }
    }
}
