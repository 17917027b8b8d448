using System.Net;
using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Reconcile.Writing;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Reconcile.Restarts;

/// <summary>Checks that the objects that a new pod references exist. The operator does not watch their content, so it reads each.</summary>
internal sealed class RequiredObjects(IKubernetes client, ProposedObjects proposed)
{
    /// <param name="current">The pod to replace, or null if there is none.</param>
    public async Task<List<PodProblem>> CheckAsync(NewPod next, V1Pod? current)
    {
        var required = PodReference.List(next.Set.Spec.Template.Spec).Where(reference => !next.IsGenerated(reference.Name)).ToList();
        var references = required.Concat(current is null ? [] : ListDispensableAdditions(next.Set, current.Spec));
        var problems = new List<PodProblem>();
        foreach (var sameObject in references.GroupBy(reference => (reference.Kind, reference.Name)))
        {
            var verdict = sameObject.Any(required.Contains) ? PodVerdict.Fails : PodVerdict.MayFail;
            if (await CheckObjectAsync(next.Set.Namespace(), [.. sameObject], verdict) is { } problem)
            {
                problems.Add(problem);
            }
        }

        return problems;
    }

    /// <summary>
    /// The kubelet ignores a missing pull Secret, and a static volume needs no StorageClass object. Such a name is therefore suspect only
    /// if the current pod does not use it.
    /// </summary>
    private static IEnumerable<PodReference> ListDispensableAdditions(V1StatefulSet next, V1PodSpec current)
    {
        var pod = next.Spec.Template.Spec;
        var boundVolumes = (current.Volumes ?? []).Where(volume => volume.PersistentVolumeClaim is not null).Select(volume => volume.Name);
        var newClaims = (next.Spec.VolumeClaimTemplates ?? []).ExceptBy(boundVolumes, claim => claim.Name());
        var classes = ListClasses(pod).Except(ListClasses(current)).Concat(newClaims.Select(claim => claim.Spec?.StorageClassName));
        var pullSecrets = ListPullSecrets(pod).Except(ListPullSecrets(current));
        return [.. ToReferences(PodReference.StorageClass, classes), .. ToReferences(PodReference.Secret, pullSecrets)];

        static IEnumerable<string?> ListPullSecrets(V1PodSpec spec) => (spec.ImagePullSecrets ?? []).Select(secret => secret.Name);
        static IEnumerable<string?> ListClasses(V1PodSpec spec) =>
            (spec.Volumes ?? []).Select(volume => volume.Ephemeral?.VolumeClaimTemplate?.Spec?.StorageClassName);
        static IEnumerable<PodReference> ToReferences(string kind, IEnumerable<string?> names) =>
            names.Where(name => !string.IsNullOrEmpty(name)).Select(name => new PodReference(kind, name!));
    }

    private async Task<PodProblem?> CheckObjectAsync(string namespaceName, PodReference[] references, PodVerdict verdictIfMissing)
    {
        var (kind, name, _) = references[0];
        var subject = $"{kind} {name}";
        try
        {
            var keys = await ReadKeysAsync(namespaceName, kind, name);
            var missingKey = references.Select(reference => reference.Key).OfType<string>().Except(keys).FirstOrDefault();
            return missingKey is null ? null : DescribeMissing($"key {missingKey} of {subject}");
        }
        catch (HttpOperationException response) when (response.Response.StatusCode == HttpStatusCode.NotFound)
        {
            // An API server that does not serve the kind responds without the object's name.
            return response.Response.Content?.Contains($"\"{name}", StringComparison.Ordinal) == true
                ? DescribeMissing(subject)
                : new(PodVerdict.Skipped, $"{subject} was not checked: the API server does not serve its kind");
        }
        catch (HttpOperationException response)
        {
            return PodProblem.FromFailedRequest(subject, new KubernetesCallException("read it", response));
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
        {
            return PodProblem.FromFailedRequest(subject, error);
        }

        PodProblem DescribeMissing(string item) =>
            new(verdictIfMissing, $"the new pod needs the missing {item}", $"Create {item}, or correct the name in the manifest");
    }

    private async Task<IEnumerable<string>> ReadKeysAsync(string namespaceName, string kind, string name)
    {
        var hasData = kind is PodReference.Secret or PodReference.ConfigMap;
        if (hasData && proposed.Contents.TryGetValue(new(kind == PodReference.Secret, namespaceName, name), out var rendered))
        {
            return rendered.Keys;
        }

        // The client inserts the name into the request's path without escaping it.
        name = Uri.EscapeDataString(name);
        switch (kind)
        {
            case PodReference.Secret:
                return (await client.CoreV1.ReadNamespacedSecretAsync(name, namespaceName)).Data?.Keys ?? [];
            case PodReference.ConfigMap:
                var configMap = await client.CoreV1.ReadNamespacedConfigMapAsync(name, namespaceName);
                return [.. configMap.Data?.Keys ?? [], .. configMap.BinaryData?.Keys ?? []];
            case PodReference.Claim:
                await client.CoreV1.ReadNamespacedPersistentVolumeClaimAsync(name, namespaceName);
                return [];
            default:
                await client.StorageV1.ReadStorageClassAsync(name);
                return [];
        }
    }
}
