using k8s.KubeConfigModels;

namespace GitOpsOperator.Operator.Hosting;

/// <summary>
/// Merges kubeconfig files in the same way as kubectl. If several entries have the same name, the first entry wins. The first file that
/// sets <c>current-context</c> determines the current context.
/// </summary>
internal static class UserKubeconfig
{
    public static K8SConfiguration Merge(IReadOnlyList<K8SConfiguration> files)
    {
        foreach (var file in files)
        {
            MakePathsAbsolute(file);
        }

        return new()
        {
            ApiVersion = "v1",
            Kind = "Config",
            CurrentContext = files.Select(file => file.CurrentContext).FirstOrDefault(context => !string.IsNullOrEmpty(context)),
            Contexts = [.. files.SelectMany(file => file.Contexts ?? []).DistinctBy(context => context.Name)],
            Clusters = [.. files.SelectMany(file => file.Clusters ?? []).DistinctBy(cluster => cluster.Name)],
            Users = [.. files.SelectMany(file => file.Users ?? []).DistinctBy(user => user.Name)],
            FileName = files[0].FileName,
        };
    }

    /// <summary>Relative paths in a kubeconfig file are resolved against that file's directory.</summary>
    private static void MakePathsAbsolute(K8SConfiguration file)
    {
        var folder = Path.GetDirectoryName(file.FileName)!;
        foreach (var cluster in file.Clusters ?? [])
        {
            if (cluster.ClusterEndpoint is { } endpoint)
            {
                endpoint.CertificateAuthority = ResolvePath(folder, endpoint.CertificateAuthority);
            }
        }

        foreach (var user in file.Users ?? [])
        {
            if (user.UserCredentials is not { } credentials)
            {
                continue;
            }

            credentials.ClientCertificate = ResolvePath(folder, credentials.ClientCertificate);
            credentials.ClientKey = ResolvePath(folder, credentials.ClientKey);

            // A command without a folder is searched in PATH.
            if (credentials.ExternalExecution is { Command: { } command } plugin && Path.GetFileName(command) != command)
            {
                plugin.Command = ResolvePath(folder, command);
            }
        }
    }

    /// <summary>Returns the credential plugin of a context's user, or null if the user has none.</summary>
    public static ExternalExecution? FindPlugin(K8SConfiguration kubeconfig, string? context)
    {
        var contextName = context ?? kubeconfig.CurrentContext;
        var selectedContext = kubeconfig.Contexts.FirstOrDefault(candidate => candidate.Name == contextName);
        var userName = selectedContext?.ContextDetails?.User;
        return kubeconfig.Users.FirstOrDefault(user => user.Name == userName)?.UserCredentials?.ExternalExecution;
    }

    private static string? ResolvePath(string folder, string? path) => string.IsNullOrEmpty(path) ? path : Path.Combine(folder, path);
}
