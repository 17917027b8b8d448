using GitOpsOperator.Reconcile.Modules;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Operator.Commands.Checking;

/// <summary>One verb on one resource, as a role gives it.</summary>
/// <param name="Resource">With its subresource, such as <c>pods/eviction</c>.</param>
/// <param name="Name">Null for any object.</param>
internal sealed record Right(string Group, string Resource, string Verb, string? Name)
{
    /// <summary>Null for all namespaces.</summary>
    public string? Namespace { get; init; }

    /// <summary>Whether no namespace has the resource.</summary>
    public bool IsOfCluster => Resource is "nodes" or "namespaces";

    /// <summary>As kubectl names the resource.</summary>
    public string FullResource => Group.Length > 0 ? $"{Resource}.{Group}" : Resource;
}

/// <summary>The files of deploy/ with roles, which the program contains.</summary>
internal static class RoleFiles
{
    public const string Common = "deploy/rbac.yaml";

    /// <summary>Lists the files that some domains need.</summary>
    public static List<string> List(IEnumerable<IDomainModule> modules) =>
        [
            .. modules
                .SelectMany(module =>
                    module.Options is { } options ? options.FurtherRoles().Prepend($"deploy/{options.Section}/rbac.yaml") : []
                )
                .Prepend(Common)
                .Where(file => typeof(RoleFiles).Assembly.GetManifestResourceInfo(file) is not null),
        ];

    /// <summary>Returns the rights that a file's ClusterRoles give.</summary>
    public static IEnumerable<Right> ReadClusterRoles(string file) =>
        Read(file).OfType<V1ClusterRole>().SelectMany(role => role.Rules).SelectMany(ListRights);

    /// <summary>Returns the rights that a file's Roles give.</summary>
    public static IEnumerable<Right> ReadRoles(string file) =>
        Read(file).OfType<V1Role>().SelectMany(role => role.Rules).SelectMany(ListRights);

    /// <summary>Returns the name of the file's first ClusterRole.</summary>
    public static string ReadName(string file) => Read(file).OfType<V1ClusterRole>().First().Metadata.Name;

    private static List<object> Read(string file)
    {
        using var reader = new StreamReader(typeof(RoleFiles).Assembly.GetManifestResourceStream(file)!);
        return KubernetesYaml.LoadAllFromString(reader.ReadToEnd());
    }

    private static IEnumerable<Right> ListRights(V1PolicyRule rule) =>
        from @group in rule.ApiGroups
        from resource in rule.Resources
        from verb in rule.Verbs
        from name in (rule.ResourceNames ?? []).DefaultIfEmpty()
        select new Right(@group, resource, verb, name);
}
