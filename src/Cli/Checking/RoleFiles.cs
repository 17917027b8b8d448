namespace GitOpsOperator.Cli.Checking;

/// <param name="Resource">The resource, including any subresource, such as <c>pods/eviction</c>.</param>
/// <param name="Name">The name of the object, or null for any object.</param>
internal sealed record RbacPermission(string Group, string Resource, string Verb, string? Name)
{
    /// <summary>The namespace, or null for all namespaces.</summary>
    public string? Namespace { get; init; }

    /// <summary>The RBAC file that grants the permission.</summary>
    public string File { get; init; } = "";

    public bool IsClusterScoped => Resource is "nodes" or "namespaces" or "persistentvolumes" or "storageclasses";

    /// <summary>Without such a permission, the operator still works, and its plans name the check that did not run.</summary>
    public bool IsForQuotaCheck => Resource is "resourcequotas" or "limitranges";

    /// <summary>The resource name with its API group, in the format that kubectl uses.</summary>
    public string FullResource => Group.Length > 0 ? $"{Resource}.{Group}" : Resource;
}

/// <summary>Reads the program's embedded copies of the RBAC files in <c>deploy/</c>.</summary>
internal static class RoleFiles
{
    public const string CommonFile = "deploy/rbac.yaml";

    public static List<string> ListFilesForModules(IEnumerable<IDomainModule> modules)
    {
        List<string> files = [CommonFile];
        foreach (var module in modules)
        {
            if (module.Options is { } options)
            {
                files.Add($"deploy/{options.Section}/rbac.yaml");
                files.AddRange(options.ListAdditionalRoles());
            }
        }

        return files.FindAll(IsEmbedded);
    }

    private static bool IsEmbedded(string file) => typeof(RoleFiles).Assembly.GetManifestResourceInfo(file) is not null;

    public static IEnumerable<RbacPermission> ReadClusterRolePermissions(string file) =>
        ListPermissions(file, ReadObjects(file).OfType<V1ClusterRole>().SelectMany(role => role.Rules));

    public static IEnumerable<RbacPermission> ReadRolePermissions(string file) =>
        ListPermissions(file, ReadObjects(file).OfType<V1Role>().SelectMany(role => role.Rules));

    /// <summary>Returns the name of the file's first ClusterRole.</summary>
    public static string ReadClusterRoleName(string file) => ReadObjects(file).OfType<V1ClusterRole>().First().Metadata.Name;

    private static List<object> ReadObjects(string file)
    {
        using var reader = new StreamReader(typeof(RoleFiles).Assembly.GetManifestResourceStream(file)!);
        return KubernetesYaml.LoadAllFromString(reader.ReadToEnd());
    }

    private static IEnumerable<RbacPermission> ListPermissions(string file, IEnumerable<V1PolicyRule> rules) =>
        from rule in rules
        from @group in rule.ApiGroups
        from resource in rule.Resources
        from verb in rule.Verbs
        from name in (rule.ResourceNames ?? []).DefaultIfEmpty()
        select new RbacPermission(@group, resource, verb, name) { File = file };
}
