using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Reconcile.Preflight.Restarts;

namespace GitOpsOperator.Reconcile.Preflight.Admission;

/// <summary>Checks that the objects that a new pod references exist. The operator does not watch their content, so it reads each.</summary>
internal sealed class RequiredObjects(Surroundings surroundings)
{
    /// <param name="currentPod">The pod to replace, or null if there is none.</param>
    public async Task<List<PodProblem>> ListReferenceProblemsAsync(NewPod newPod, V1Pod? currentPod)
    {
        var podSpec = newPod.Set.Spec.Template.Spec;
        var requiredReferences = PodReference.List(podSpec).Where(reference => !newPod.IsGenerated(reference.Name)).ToList();

        // The kubelet ignores a missing pull Secret, so only a new one is suspect.
        var newPullSecrets = ListPullSecrets(podSpec).Except(ListPullSecrets(currentPod?.Spec));
        var referencesByObject = requiredReferences.Concat(newPullSecrets).GroupBy(reference => (reference.Kind, reference.Name));

        // The Secrets Store CSI driver creates a Secret only when a pod mounts its volume.
        var hasCsiVolume = (podSpec.Volumes ?? []).Any(volume => volume.Csi is not null);
        var problems = new List<PodProblem>();
        foreach (var objectReferences in referencesByObject)
        {
            var isRequired = objectReferences.Any(requiredReferences.Contains);
            var mayBeCreatedByCsiDriver = hasCsiVolume && objectReferences.Key.Kind == PodReference.Secret;
            var verdictIfMissing = isRequired && !mayBeCreatedByCsiDriver ? PodVerdict.Fails : PodVerdict.MayFail;
            if (await FindObjectProblemAsync(newPod.Set.Namespace(), [.. objectReferences], verdictIfMissing) is { } problem)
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

    public async Task<PodProblem?> FindObjectProblemAsync(
        string namespaceName,
        PodReference[] references,
        PodVerdict verdictIfMissing,
        string user = "the new pod"
    )
    {
        var (kind, name, _) = references[0];
        var subject = $"{kind} {name}";
        PodProblem CreateMissingProblem(string missing) =>
            new(verdictIfMissing, $"{user} needs the missing {missing}", $"Create {missing}, or correct the name in the manifest");

        var target = new ReferencedObject(IsSecret: kind == PodReference.Secret, namespaceName, name);
        if (
            references.All(reference => surroundings.Proposed.MayHaveKey(target, reference.Key))
            && surroundings.TryAssume(kind == PodReference.Claim ? V1PersistentVolumeClaim.KubeKind : kind, name)
        )
        {
            return null;
        }

        var (existingKeys, error) = await surroundings.ReadAsync(
            subject,
            $"read {kind}/{namespaceName}/{name}",
            () => RequireObjectAndListKeysAsync(namespaceName, kind, name),
            keys => keys.ToList()
        );
        existingKeys = surroundings.Proposed.DeclaredData.GetValueOrDefault(target)?.Keys.ToList() ?? existingKeys;
        if (existingKeys is null)
        {
            return error is null ? CreateMissingProblem(subject) : null;
        }

        var missingKey = references.Select(reference => reference.Key).OfType<string>().Except(existingKeys).FirstOrDefault();
        return missingKey is null ? null : CreateMissingProblem($"key {missingKey} of {subject}");
    }

    private async Task<IEnumerable<string>> RequireObjectAndListKeysAsync(string namespaceName, string kind, string name)
    {
        // The client inserts the name into the request's path without escaping it.
        var escapedName = Uri.EscapeDataString(name);
        var client = surroundings.Client;
        switch (kind)
        {
            case PodReference.Secret:
                var secret = await client.CoreV1.ReadNamespacedSecretAsync(escapedName, namespaceName);
                return secret.Data?.Keys ?? [];
            case PodReference.ConfigMap:
                var configMap = await client.CoreV1.ReadNamespacedConfigMapAsync(escapedName, namespaceName);
                return [.. configMap.Data?.Keys ?? [], .. configMap.BinaryData?.Keys ?? []];
            default:
                await client.CoreV1.ReadNamespacedPersistentVolumeClaimAsync(escapedName, namespaceName);
                return [];
        }
    }
}
