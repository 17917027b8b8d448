using GitOpsOperator.Operator.Configuration;
using k8s.Autorest;

namespace GitOpsOperator.Operator.Commands.Checking;

/// <summary>Checks that the operator's account has every permission that the roles in <c>deploy/</c> grant.</summary>
/// <param name="home">The namespace and name of the operator's Lease.</param>
internal sealed class PermissionsCheck(AccessReviews reviews, OperatorConfiguration configuration, (string Namespace, string Name) home)
{
    private const string Check = "rights";

    public async Task<IReadOnlyList<CheckResult>> RunAsync(CancellationToken cancellationToken)
    {
        var files = RoleFiles.List(configuration.Modules.Where(module => module.IsEnabled));
        var asked = files.SelectMany(file => ListPermissions(file).Select(right => (File: file, RbacPermission: right))).ToList();
        IReadOnlySet<RbacPermission> denied;
        try
        {
            denied = await reviews.FindDeniedAsync(asked.Select(one => one.RbacPermission), cancellationToken);
        }
        catch (HttpOperationException e) when (AccessReviews.IsUnanswered(e))
        {
            return [reviews.Unanswered(Check, e)];
        }

        if (denied.Count == 0)
        {
            return [CheckResult.Ok(Check, $"{reviews.Who} has all {asked.Count} permissions listed in {string.Join(" and ", files)}")];
        }

        return
        [
            .. asked
                .Where(one => denied.Contains(one.RbacPermission))
                .GroupBy(
                    one => (one.File, one.RbacPermission.Group, one.RbacPermission.Resource, one.RbacPermission.Namespace),
                    one => one.RbacPermission
                )
                .OrderBy(group => group.Key)
                .Select(group => Report(group.Key.File, [.. group])),
        ];
    }

    /// <param name="denied">The missing permissions for one resource in one namespace.</param>
    private CheckResult Report(string file, List<RbacPermission> denied)
    {
        var right = denied[0];
        return new(
            IsOptional(right) ? CheckSeverity.Warning : CheckSeverity.Error,
            Check,
            $"{reviews.Who} cannot {AccessReviews.Format(denied, right.FullResource)} in {right.Namespace ?? "all namespaces"}",
            RemedyFor(file, right.Namespace)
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
        return everywhere.Concat(RoleFiles.ReadRoles(file).Select(AtHome));
    }

    private RbacPermission AtHome(RbacPermission right) =>
        right with
        {
            Namespace = home.Namespace,

            // The name of the Lease depends on the operator ID, so replace the name from the RBAC file with the actual name.
            Name = right is { Group: "coordination.k8s.io", Name: not null } ? home.Name : right.Name,
        };
}
