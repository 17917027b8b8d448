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
        var pod = next.Set.Spec.Template.Spec;
        var required = PodReference.List(pod).Where(reference => !next.IsGenerated(reference.Name)).ToList();

        // The kubelet ignores a missing pull Secret, so only a new one is suspect.
        var references = required.Concat(ListPullSecrets(pod).Except(ListPullSecrets(current?.Spec)));

        // The Secrets Store CSI driver creates a Secret only when a pod mounts its volume.
        var mayCreateSecrets = pod.Volumes?.Any(volume => volume.Csi is not null) == true;
        var problems = new List<PodProblem>();
        foreach (var sameObject in references.GroupBy(reference => (reference.Kind, reference.Name)))
        {
            var mayAppear = mayCreateSecrets && sameObject.Key.Kind == PodReference.Secret;
            var verdict = sameObject.Any(required.Contains) && !mayAppear ? PodVerdict.Fails : PodVerdict.MayFail;
            if (await CheckObjectAsync(next.Set.Namespace(), [.. sameObject], verdict) is { } problem)
            {
                problems.Add(problem);
            }
        }

        return problems;
    }

    private static IEnumerable<PodReference> ListPullSecrets(V1PodSpec? pod) =>
        from secret in pod?.ImagePullSecrets ?? []
        where !string.IsNullOrEmpty(secret.Name)
        select new PodReference(PodReference.Secret, secret.Name);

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
            return DescribeMissing(subject);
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
            default:
                await client.CoreV1.ReadNamespacedPersistentVolumeClaimAsync(name, namespaceName);
                return [];
        }
    }
}
