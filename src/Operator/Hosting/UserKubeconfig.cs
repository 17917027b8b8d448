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
            // Relative paths in a kubeconfig file are resolved against that file's directory.
            var folder = Path.GetDirectoryName(file.FileName)!;
            foreach (var cluster in (file.Clusters ?? []).Select(cluster => cluster.ClusterEndpoint).Where(cluster => cluster is not null))
            {
                cluster.CertificateAuthority = ResolvePath(folder, cluster.CertificateAuthority);
            }

            foreach (var user in (file.Users ?? []).Select(user => user.UserCredentials).Where(user => user is not null))
            {
                user.ClientCertificate = ResolvePath(folder, user.ClientCertificate);
                user.ClientKey = ResolvePath(folder, user.ClientKey);

                // A command without a folder is searched in PATH.
                if (user.ExternalExecution is { Command: { } command } plugin && Path.GetFileName(command) != command)
                {
                    plugin.Command = ResolvePath(folder, command);
                }
            }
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

    /// <summary>Returns the credential plugin of a context's user, or null if the user has none.</summary>
    public static ExternalExecution? FindPlugin(K8SConfiguration kubeconfig, string? context)
    {
        var userName = kubeconfig
            .Contexts.FirstOrDefault(entry => entry.Name == (context ?? kubeconfig.CurrentContext))
            ?.ContextDetails?.User;
        return kubeconfig.Users.FirstOrDefault(user => user.Name == userName)?.UserCredentials?.ExternalExecution;
    }

    private static string? ResolvePath(string folder, string? path) => string.IsNullOrEmpty(path) ? path : Path.Combine(folder, path);
}
