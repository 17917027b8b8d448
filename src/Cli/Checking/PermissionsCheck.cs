using k8s.Autorest;

namespace GitOpsOperator.Cli.Checking;

internal sealed class PermissionsCheck(AccessReviews reviews, OperatorConfiguration configuration, (string Namespace, string Name) lease)
{
    private const string CheckName = "rights";

    public async Task<List<CheckResult>> RunAsync(CancellationToken cancellationToken)
    {
        var files = RoleFiles.ListFilesForModules(configuration.Modules.Where(module => module.IsEnabled));
        var permissions = files.SelectMany(ListPermissions).Union(configuration.AppliedKinds.SelectMany(ListAppliedPermissions)).ToList();
        files = [.. permissions.Select(permission => permission.File).Distinct()];
        try
        {
            var deniedPermissions = await reviews.ListDeniedPermissionsAsync(permissions, cancellationToken);
            if (deniedPermissions.Count == 0)
            {
                var message = $"{reviews.Subject} has all {permissions.Count} permissions listed in {string.Join(" and ", files)}";
                return [CheckResult.Ok(CheckName, message)];
            }

            var groups = deniedPermissions
                .GroupBy(permission => (permission.File, permission.Group, permission.Resource, permission.Namespace))
                .OrderBy(group => group.Key);
            return [.. groups.Select(group => CreateDenialResult([.. group]))];
        }
        catch (HttpOperationException exception) when (AccessReviews.IsReviewRejected(exception))
        {
            return [reviews.CreateRejectionWarning(CheckName, exception)];
        }
    }

    /// <param name="deniedPermissions">The missing permissions for one resource in one namespace.</param>
    private CheckResult CreateDenialResult(List<RbacPermission> deniedPermissions)
    {
        var firstPermission = deniedPermissions[0];
        var severity = IsOptional(firstPermission) ? CheckSeverity.Warning : CheckSeverity.Error;
        var deniedActions = AccessReviews.FormatVerbsAndResource(deniedPermissions, firstPermission.FullResource);
        var message = $"{reviews.Subject} cannot {deniedActions} in {firstPermission.Namespace ?? "all namespaces"}";
        return new(severity, CheckName, message, DescribeFix(firstPermission.File, firstPermission.Namespace));
    }

    /// <summary>Even a namespace-scoped operator reads the CRD before it stops the cluster of a deleted object.</summary>
    private IEnumerable<RbacPermission> ListAppliedPermissions(ManifestKind kind)
    {
        var readDefinition = new RbacPermission(
            "apiextensions.k8s.io",
            "customresourcedefinitions",
            "get",
            $"{kind.AppliedResource}.{kind.ApiGroup}"
        );
        var watches =
            from namespaceName in configuration.Namespaces.DefaultIfEmpty()
            from verb in kind.ApiGroup == ManifestKind.Group ? [] : (string[])["list", "watch"]
            select new RbacPermission(kind.ApiGroup, kind.AppliedResource!, verb, Name: null) { Namespace = namespaceName };
        return watches.Append(readDefinition).Select(permission => permission with { File = "deploy/applied-objects/rbac.yaml" });
    }

    private bool IsOptional(RbacPermission permission) =>
        permission.IsForQuotaCheck
        || permission is { IsClusterScoped: true } or { Resource: "controllerrevisions" }
        || (
            permission.Group == ManifestKind.Group
            && !configuration.AppliedKinds.Any(kind => kind.AppliedResource == permission.Resource.Split('/')[0])
        );

    /// <summary>
    /// Returns the fix for a missing permission. A namespace-scoped operator needs the rules of the RBAC file in each namespace that it
    /// watches.
    /// </summary>
    private string DescribeFix(string file, string? @namespace)
    {
        var remedy = $"Apply {file}, which grants and documents the required permissions";
        if (@namespace is null || !configuration.Namespaces.Contains(@namespace))
        {
            return remedy;
        }

        var moduleSuffix = file.Split('/') is [_, var moduleFolder, _] ? $"-{moduleFolder}" : "";
        return $"{remedy}. Also apply deploy/namespaced/access{moduleSuffix}.yaml in namespace {@namespace}";
    }

    /// <summary>
    /// Lists the permissions in an RBAC file. ClusterRole rules apply to the watched namespaces, and Role rules apply to the operator's own
    /// namespace.
    /// </summary>
    private IEnumerable<RbacPermission> ListPermissions(string file)
    {
        var clusterRolePermissions =
            from permission in RoleFiles.ReadClusterRolePermissions(file)
            from namespaceName in configuration.Namespaces.DefaultIfEmpty()
            where namespaceName is null || !permission.IsClusterScoped
            select permission with
            {
                Namespace = namespaceName,
            };
        return clusterRolePermissions.Concat(RoleFiles.ReadRolePermissions(file).SelectMany(ScopeToOperatorNamespaceAndLease));
    }

    /// <summary>
    /// The name of the Lease depends on the operator ID, so the name from the RBAC file is replaced with the actual name. A shard needs its
    /// own Lease in addition to the Lease that all shards share.
    /// </summary>
    private IEnumerable<RbacPermission> ScopeToOperatorNamespaceAndLease(RbacPermission permission)
    {
        string?[] objectNames = permission is { Group: "coordination.k8s.io", Name: not null }
            ? [lease.Name, configuration.Shard.Shard.GetInstanceName(lease.Name)]
            : [permission.Name];
        return objectNames.Distinct().Select(name => permission with { Namespace = lease.Namespace, Name = name });
    }
}
