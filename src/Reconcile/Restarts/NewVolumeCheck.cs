using System.Net;
using GitOpsOperator.Reconcile.Writing;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Reconcile.Restarts;

/// <summary>
/// Checks that each volume that a replacement adds has a StorageClass. A static volume binds without one, so the result is not final.
/// </summary>
internal sealed class NewVolumeCheck(IKubernetes client)
{
    private const string Subject = "the StorageClass of the new volume";

    public async Task<PodProblem?> FindStorageClassProblemAsync(V1StatefulSet newSet, V1PodSpec currentPodSpec)
    {
        var newClassNames = ListNewStorageClassNames(newSet, currentPodSpec);
        if (newClassNames.Count == 0)
        {
            return null;
        }

        try
        {
            var storageClasses = (await client.StorageV1.ListStorageClassAsync()).Items;
            return newClassNames
                .Select(className => FindMissingClassProblem(className, storageClasses))
                .FirstOrDefault(problem => problem is not null);
        }
        catch (HttpOperationException exception)
            when (exception.Response.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.NotImplemented)
        {
            return new(PodVerdict.Skipped, $"{Subject} was not checked: the API server does not serve StorageClasses");
        }
        catch (HttpOperationException exception)
        {
            return PodProblem.FromFailedRequest(Subject, new KubernetesCallException("list StorageClasses", exception));
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
        {
            return PodProblem.FromFailedRequest(Subject, error);
        }
    }

    /// <summary>Null stands for the default class. An empty name requests a volume without a class.</summary>
    private static List<string?> ListNewStorageClassNames(V1StatefulSet newSet, V1PodSpec currentPodSpec)
    {
        const string NoStorageClass = "";
        var boundVolumeNames = (currentPodSpec.Volumes ?? [])
            .Where(volume => volume.PersistentVolumeClaim is not null)
            .Select(volume => volume.Name);
        var newClaims = (newSet.Spec.VolumeClaimTemplates ?? []).ExceptBy(boundVolumeNames, claim => claim.Name());
        var newClaimClasses = newClaims.Select(claim => claim.Spec?.StorageClassName);
        var newEphemeralClasses = ListEphemeralClasses(newSet.Spec.Template.Spec).Except(ListEphemeralClasses(currentPodSpec));
        return [.. newClaimClasses.Union(newEphemeralClasses).Where(className => className != NoStorageClass)];
    }

    private static IEnumerable<string?> ListEphemeralClasses(V1PodSpec pod) =>
        (pod.Volumes ?? [])
            .Where(volume => volume.Ephemeral is not null)
            .Select(volume => volume.Ephemeral.VolumeClaimTemplate?.Spec?.StorageClassName);

    private static PodProblem? FindMissingClassProblem(string? className, IList<V1StorageClass> storageClasses)
    {
        var classExists = className is null
            ? storageClasses.Any(IsDefault)
            : storageClasses.Any(storageClass => storageClass.Name() == className);
        if (classExists)
        {
            return null;
        }

        var requirement = className is null ? "a default StorageClass, but there is none" : $"the missing StorageClass {className}";
        return new(
            PodVerdict.MayFail,
            $"the new volume needs {requirement}",
            "Set storageClassName to a name that `kubectl get storageclasses` lists"
        );
    }

    /// <summary>Kubernetes also accepts the annotation with the prefix storageclass.beta.</summary>
    private static bool IsDefault(V1StorageClass storageClass) =>
        storageClass.Annotations()?.Any(entry => entry.Key.EndsWith("/is-default-class", StringComparison.Ordinal) && entry.Value == "true")
        == true;
}
