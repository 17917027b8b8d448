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

    public async Task<PodProblem?> CheckAsync(V1StatefulSet next, V1PodSpec current)
    {
        var names = ListNewClasses(next, current);
        if (names.Count == 0)
        {
            return null;
        }

        try
        {
            var classes = (await client.StorageV1.ListStorageClassAsync()).Items;
            return names.Select(name => FindProblem(name, classes)).FirstOrDefault(problem => problem is not null);
        }
        catch (HttpOperationException response)
            when (response.Response.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.NotImplemented)
        {
            return new(PodVerdict.Skipped, $"{Subject} was not checked: the API server does not serve StorageClasses");
        }
        catch (HttpOperationException response)
        {
            return PodProblem.FromFailedRequest(Subject, new KubernetesCallException("list StorageClasses", response));
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
        {
            return PodProblem.FromFailedRequest(Subject, error);
        }
    }

    /// <summary>Null stands for the default class. An empty name requests a volume without a class.</summary>
    private static List<string?> ListNewClasses(V1StatefulSet next, V1PodSpec current)
    {
        var boundVolumes = (current.Volumes ?? []).Where(volume => volume.PersistentVolumeClaim is not null).Select(volume => volume.Name);
        var newClaims = (next.Spec.VolumeClaimTemplates ?? []).ExceptBy(boundVolumes, claim => claim.Name());
        var ephemeralClasses = ListEphemeralClasses(next.Spec.Template.Spec).Except(ListEphemeralClasses(current));
        return [.. newClaims.Select(claim => claim.Spec?.StorageClassName).Union(ephemeralClasses).Except([""])];

        static IEnumerable<string?> ListEphemeralClasses(V1PodSpec pod) =>
            from volume in pod.Volumes ?? []
            where volume.Ephemeral is not null
            select volume.Ephemeral.VolumeClaimTemplate?.Spec?.StorageClassName;
    }

    private static PodProblem? FindProblem(string? name, IList<V1StorageClass> classes)
    {
        if (classes.Any(candidate => name is null ? IsDefault(candidate) : candidate.Name() == name))
        {
            return null;
        }

        var requirement = name is null ? "a default StorageClass, but there is none" : $"the missing StorageClass {name}";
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
