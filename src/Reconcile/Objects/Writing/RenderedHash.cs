using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace GitOpsOperator.Reconcile.Objects.Writing;

/// <summary>
/// Hashes the Kubernetes objects that the operator renders. The hash shows whether a live object matches the object that the operator would
/// render now.
/// </summary>
public static class RenderedHash
{
    private const int HashBytes = 8;

    public static T AddHashAnnotation<T>(T rendered)
        where T : IKubernetesObject<V1ObjectMeta>
    {
        rendered.Metadata.Annotations[ObjectLabels.SpecHashAnnotation] = ComputeHash(rendered);
        return rendered;
    }

    /// <summary>
    /// Computes an object's hash. Excludes annotations because they contain the manifest's path in Git, and moving a file must not restart
    /// pods.
    /// </summary>
    public static string ComputeHash<T>(T rendered)
        where T : IKubernetesObject<V1ObjectMeta>
    {
        using var json = JsonDocument.Parse(KubernetesJson.Serialize(rendered));
        return Hash(CanonicalJson.ToBytes(json.RootElement, skippedKey: "annotations"));
    }

    public static string Hash(string text) => Hash(Encoding.UTF8.GetBytes(text));

    private static string Hash(ReadOnlySpan<byte> text) => Convert.ToHexStringLower(SHA256.HashData(text).AsSpan(0, HashBytes));
}
