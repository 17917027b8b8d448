using System.Net;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Cli.Running;

/// <summary>
/// Sends requests to an operator by annotating its ConfigMap, which is created if necessary. Write permission on the ConfigMap authorizes
/// these requests. If the API server rejects a request, the methods throw a <c>CommandException</c> with the API server's reason.
/// </summary>
internal sealed class OperatorConfigMap(IKubernetes client, string @namespace, string name)
{
    public override string ToString() => $"{@namespace}/{name}";

    /// <summary>Sets an annotation. A null value removes the annotation. This method needs no permission to read the ConfigMap.</summary>
    public Task AnnotateAsync(string annotation, string? value, CancellationToken cancellationToken) =>
        WriteAnnotationAsync(annotation, _ => value, readsFirst: false, cancellationToken);

    /// <summary>Updates an annotation with optimistic concurrency, so that concurrent updates by other commands are not lost.</summary>
    /// <param name="change">Computes the new value from the current value. The current value is null if the annotation is absent.</param>
    public Task UpdateAnnotationAsync(string annotation, Func<string?, string> change, CancellationToken cancellationToken) =>
        WriteAnnotationAsync(annotation, change, readsFirst: true, cancellationToken);

    private async Task WriteAnnotationAsync(
        string annotation,
        Func<string?, string?> change,
        bool readsFirst,
        CancellationToken cancellationToken
    )
    {
        // A conflict means that another client modified or created the ConfigMap in the meantime.
        V1ConfigMap? savedConfigMap = null;
        while (savedConfigMap is null)
        {
            savedConfigMap = await PatchOrCreateAsync()
                .IgnoreStatusAsync(HttpStatusCode.Conflict)
                .ExplainRefusalAsync($"annotate the ConfigMap {this}");
        }

        async Task<V1ConfigMap> PatchOrCreateAsync()
        {
            var coreApi = client.CoreV1;
            try
            {
                var configMap = readsFirst
                    ? await coreApi.ReadNamespacedConfigMapAsync(name, @namespace, cancellationToken: cancellationToken)
                    : null;
                var annotations = new Dictionary<string, string?> { [annotation] = change(configMap?.GetAnnotation(annotation)) };
                object metadata = configMap is null
                    ? new { annotations }
                    : new { annotations, resourceVersion = configMap.ResourceVersion() };
                var patch = new V1Patch(new { metadata }, V1Patch.PatchType.MergePatch);
                return await coreApi.PatchNamespacedConfigMapAsync(patch, name, @namespace, cancellationToken: cancellationToken);
            }
            catch (HttpOperationException exception) when (exception.Response.StatusCode == HttpStatusCode.NotFound)
            {
                var configMap = new V1ConfigMap { Metadata = new() { Name = name } };
                var value = change(null);
                configMap.SetAnnotation(annotation, value);
                return value is null
                    ? configMap
                    : await coreApi.CreateNamespacedConfigMapAsync(configMap, @namespace, cancellationToken: cancellationToken);
            }
        }
    }
}
