using GitOpsOperator.Operator.Configuration;
using k8s.Autorest;

namespace GitOpsOperator.Operator.Commands.Checking;

/// <summary>Checks that the operator's account has every permission that the roles in <c>deploy/</c> grant.</summary>
/// <param name="home">The namespace and name of the operator's Lease.</param>
internal sealed class PermissionsCheck(AccessReviews reviews, OperatorConfiguration configuration, (string Namespace, string Name) home)
{
    private const string Check = "rights";

    public async Task<List<CheckResult>> RunAsync(CancellationToken cancellationToken)
    {
        var files = RoleFiles.List(configuration.Modules.Where(module => module.IsEnabled));
        var asked = files.SelectMany(ListPermissions).ToList();
        try
        {
            var denied = await reviews.FindDeniedAsync(asked, cancellationToken);
            var groups = denied.GroupBy(right => (right.File, right.Group, right.Resource, right.Namespace)).OrderBy(group => group.Key);
            return denied.Count == 0
                ? [CheckResult.Ok(Check, $"{reviews.Who} has all {asked.Count} permissions listed in {string.Join(" and ", files)}")]
                : [.. groups.Select(group => Report([.. group]))];
        }
        catch (HttpOperationException e) when (AccessReviews.IsUnanswered(e))
        {
            return [reviews.Unanswered(Check, e)];
        }
    }

    /// <param name="denied">The missing permissions for one resource in one namespace.</param>
    private CheckResult Report(List<RbacPermission> denied)
    {
        var right = denied[0];
        return new(
            IsOptional(right) ? CheckSeverity.Warning : CheckSeverity.Error,
            Check,
            $"{reviews.Who} cannot {AccessReviews.Format(denied, right.FullResource)} in {right.Namespace ?? "all namespaces"}",
            RemedyFor(right.File, right.Namespace)
        );
    }

    /// <summary>
    /// Returns whether the operator can work without a permission. Permissions for cluster-scoped resources and for the operator's custom
    /// resources are optional.
    /// </summary>
    private static bool IsOptional(RbacPermission right) => right is { IsOfCluster: true } or { Group: "gitops-operator.dev" };

    /// <summary>
    /// Returns the fix for a missing permission. A namespace-scoped operator needs the rules of the RBAC file in each namespace that it
    /// watches.
    /// </summary>
    private string RemedyFor(string file, string? @namespace)
    {
        var remedy = $"Apply {file}, which grants and documents the required permissions";
        if (@namespace is null || !configuration.Namespaces.Contains(@namespace))
        {
            return remedy;
        }

        var part = file.Split('/') is [_, var folder, _] ? $"-{folder}" : "";
        return $"{remedy}. Also apply deploy/namespaced/access{part}.yaml in namespace {@namespace}";
    }

    /// <summary>
    /// Lists the permissions in an RBAC file. ClusterRole rules apply to the watched namespaces, and Role rules apply to the operator's own
    /// namespace.
    /// </summary>
    private IEnumerable<RbacPermission> ListPermissions(string file)
    {
        var everywhere =
            from right in RoleFiles.ReadClusterRoles(file)
            from space in configuration.Namespaces.DefaultIfEmpty()
            where space is null || !right.IsOfCluster
            select right with
            {
                Namespace = space,
            };
        return everywhere.Concat(RoleFiles.ReadRoles(file).SelectMany(AtHome));
    }

    /// <summary>
    /// The name of the Lease depends on the operator ID, so the name from the RBAC file is replaced with the actual name. A shard needs its
    /// own Lease in addition to the Lease that all shards share.
    /// </summary>
    private IEnumerable<RbacPermission> AtHome(RbacPermission right)
    {
        string?[] names = right is { Group: "coordination.k8s.io", Name: not null }
            ? [home.Name, configuration.Shard.Shard.InstanceOf(home.Name)]
            : [right.Name];
        return names.Distinct().Select(name => right with { Namespace = home.Namespace, Name = name });
    }
}
