namespace GitOpsOperator.Demo.Environments;

/// <summary>An existing Kubernetes cluster to run a demo on, such as kind or minikube.</summary>
/// <param name="Kubectl">The path of kubectl.</param>
/// <param name="Kubeconfig">The path of a kubeconfig with permission to install the operator.</param>
/// <param name="Image">The operator's image, which the cluster must be able to pull or must already have on its nodes.</param>
/// <param name="SandboxImage">The sandbox's image, with the same requirement.</param>
public sealed record ForeignCluster(string Kubectl, string Kubeconfig, string Image, string SandboxImage)
{
    /// <param name="sandboxImage">If null, uses <c>gitops-sandbox</c> with the registry path and tag of the operator's image.</param>
    public static ForeignCluster With(string kubectl, string kubeconfig, string image, string? sandboxImage) =>
        new(kubectl, kubeconfig, image, sandboxImage ?? Beside(image));

    /// <summary>Derives the sandbox's image from the operator's image. Keeps the registry path and the tag, and drops the digest.</summary>
    internal static string Beside(string image)
    {
        var undigested = image.Split('@')[0];
        var name = undigested.LastIndexOf('/') + 1;
        var tag = undigested.IndexOf(':', name);
        return undigested[..name] + DemoPrograms.SandboxName + (tag < 0 ? "" : undigested[tag..]);
    }
}
