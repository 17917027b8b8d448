using System.Security.Cryptography;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Configuration.Reading;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Connecting;
using k8s;
using k8s.Exceptions;
using k8s.KubeConfigModels;
using YamlDotNet.Core;
using YamlDotNet.Serialization;

namespace GitOpsOperator.Operator.Hosting;

/// <summary>
/// Locates the API server in the same way as kubectl. It prefers an explicit kubeconfig, then the user's default kubeconfig, and then the
/// pod's service account.
/// </summary>
internal static class KubernetesAccess
{
    /// <summary>How long an interactive command waits for the API server.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <exception cref="CommandException">No usable configuration was found. The message includes the cause and the fix.</exception>
    /// <param name="context">The kubeconfig context, or null for the current context.</param>
    public static KubernetesClientConfiguration LoadConfiguration(string kubeconfigPath, string? context = null)
    {
        try
        {
            return context is null && LeaderElectionConfiguration.IsInPod(kubeconfigPath)
                ? KubernetesClientConfiguration.InClusterConfig()
                : BuildConfiguration(ReadAndMergeKubeconfigs(kubeconfigPath), context);
        }
        catch (Exception exception) when (IsLoadError(exception))
        {
            throw new CommandException(DescribeLoadError(kubeconfigPath, exception));
        }
    }

    /// <summary>Returns the namespace of a kubeconfig context, or null. Runs no credential plugin.</summary>
    public static string? FindContextNamespace(string kubeconfigPath, string? context)
    {
        try
        {
            return UserKubeconfig.FindDetails(ReadAndMergeKubeconfigs(kubeconfigPath), context)?.Namespace is { Length: > 0 } name
                ? name
                : null;
        }
        catch (Exception exception) when (IsLoadError(exception))
        {
            // A command needs no kubeconfig in a pod or with --server. Otherwise, it reports this error when it connects.
            return null;
        }
    }

    private static K8SConfiguration ReadAndMergeKubeconfigs(string kubeconfigPath)
    {
        IReadOnlyList<string> files = kubeconfigPath.Length > 0 ? [kubeconfigPath] : KubeconfigFiles.ExistingPaths;
        if (files.Count == 0)
        {
            throw new KubeConfigException("the file does not exist");
        }

        return UserKubeconfig.Merge([.. files.Select(ParseKubeconfigFile)]);
    }

    private static bool IsLoadError(Exception exception) =>
        exception
            is KubeConfigException
                or YamlException
                or FormatException
                or IOException
                or UnauthorizedAccessException
                or CryptographicException;

    private static string DescribeLoadError(string kubeconfigPath, Exception exception)
    {
        var searchedPaths = kubeconfigPath.Length > 0 ? kubeconfigPath : string.Join(Path.PathSeparator, KubeconfigFiles.CandidatePaths);
        var lineSuffix = exception is YamlException { Start.Line: > 0 } yamlError ? $":{yamlError.Start.Line}" : "";
        return $"Cannot load kubeconfig {searchedPaths}{lineSuffix}: {exception.Message.TrimEnd('.')}. "
            + "Specify a different file with --kubeconfig";
    }

    /// <summary>Creates the connector through which a command reaches pods, from inside or outside the Kubernetes cluster.</summary>
    /// <param name="client">A client for the same kubeconfig and context.</param>
    /// <param name="isLongRunning">
    /// True for a long-running process, which can wait for a ready pod before it chooses between direct connections and port forwarding.
    /// See <see cref="PodConnections"/>.
    /// </param>
    public static PodConnections CreatePodConnections(
        Kubernetes client,
        string kubeconfig,
        string? context,
        TimeProvider time,
        bool isLongRunning = false
    ) =>
        new(
            client,
            LoadConfiguration(kubeconfig, context).TlsServerName,
            LeaderElectionConfiguration.IsInPod(kubeconfig),
            time,
            isLongRunning
        );

    private static KubernetesClientConfiguration BuildConfiguration(K8SConfiguration kubeconfig, string? context)
    {
        var (endpoint, user) = UserKubeconfig.FindContext(kubeconfig, context);
        ThrowIfUnsupported(endpoint, user);
        var plugin = user?.ExternalExecution is { Command.Length: > 0, ApiVersion.Length: > 0 } ? RunPlugin(user) : null;
        var configuration = KubernetesClientConfiguration.BuildConfigFromConfigObject(kubeconfig, context);
        configuration.TokenProvider = plugin ?? configuration.TokenProvider;
        return configuration;
    }

    /// <summary>The client library ignores these fields, so it would use another user's permissions or bypass the proxy.</summary>
    private static void ThrowIfUnsupported(ProxiedEndpoint? endpoint, UserCredentials? user)
    {
        if (!string.IsNullOrEmpty(user?.Impersonate))
        {
            throw new KubeConfigException(
                "users[].user.as is not supported. Use a context with the impersonated account's own credentials"
            );
        }

        if (endpoint is { ProxyUrl.Length: > 0 } && !UsesProxy(new(endpoint.Server ?? ""), new(endpoint.ProxyUrl)))
        {
            throw new KubeConfigException(
                "clusters[].cluster.proxy-url is not supported. Set HTTPS_PROXY to the same URL, and omit the server from NO_PROXY"
            );
        }
    }

    private static bool UsesProxy(Uri server, Uri proxy) =>
        !HttpClient.DefaultProxy.IsBypassed(server) && HttpClient.DefaultProxy.GetProxy(server)?.Authority == proxy.Authority;

    private static CredentialPlugin? RunPlugin(UserCredentials user)
    {
        var plugin = user.ExternalExecution;
        try
        {
            return CredentialPlugin.Resolve(user);
        }
        catch (KubeConfigException exception) when (exception.Message.StartsWith("external exec failed", StringComparison.Ordinal))
        {
            // The library has no exception type for plugins, ignores their exit code, and puts a stack trace into its message.
            var installHint = string.IsNullOrWhiteSpace(plugin.InstallHint) ? "" : $"\n{plugin.InstallHint.Trim()}";
            throw new CommandException(
                $"Cannot get credentials from the kubeconfig's plugin {plugin.Command}. Check that the plugin is installed, and log in "
                    + $"again if your session has expired{installHint}"
            );
        }
    }

    /// <summary>
    /// Parses a kubeconfig file without the parser of the Kubernetes client library. The library's parser starts by scanning all of the
    /// library's types. In a short command, that scan would take most of the run time.
    /// </summary>
    private static K8SConfiguration ParseKubeconfigFile(string file)
    {
        var kubeconfig = new DeserializerBuilder()
            .IgnoreUnmatchedProperties()
            .WithTypeMapping<ClusterEndpoint, ProxiedEndpoint>()
            .Build()
            .Deserialize<K8SConfiguration?>(File.ReadAllText(file))
            ?? throw new KubeConfigException("the file is empty");

        // Relative paths in a kubeconfig are resolved against the file's directory.
        kubeconfig.FileName = Path.GetFullPath(file);
        return kubeconfig;
    }
}
