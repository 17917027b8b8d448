using k8s;

namespace GitOpsOperator.Operator.Configuration.Reading;

/// <summary>
/// Locates the user's kubeconfig files in the same way as kubectl. It uses the files listed in <c>KUBECONFIG</c>, or <c>~/.kube/config</c>
/// if that variable is unset. Missing files are skipped.
/// </summary>
internal static class KubeconfigFiles
{
    /// <summary>The paths at which a kubeconfig file may exist, in order of precedence.</summary>
    public static ImmutableArray<string> CandidatePaths =>
        EnvironmentSetting.Read("KUBECONFIG")?.Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries) is { Length: > 0 } paths
            ? [.. paths]
            : [KubernetesClientConfiguration.KubeConfigDefaultLocation];

    public static ImmutableArray<string> ExistingPaths => [.. CandidatePaths.Where(File.Exists)];
}
