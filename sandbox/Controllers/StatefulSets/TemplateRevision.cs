using System.Security.Cryptography;
using System.Text;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Sandbox.Controllers.StatefulSets;

/// <summary>
/// Derives a revision name from the content of a pod template. The sandbox does not support rollbacks, so it creates no
/// ControllerRevisions. The name is stored only in the status and in pod labels.
/// </summary>
internal static class TemplateRevision
{
    public const string Label = "controller-revision-hash";

    public static string Of(V1StatefulSet set) => $"{set.Metadata.Name}-{Hash(set.Spec.Template)}";

    /// <summary>Returns the hash of the template, without the StatefulSet's name.</summary>
    public static string Hash(V1PodTemplateSpec template) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(KubernetesJson.Serialize(template))))[..10];
}
