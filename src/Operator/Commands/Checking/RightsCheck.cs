using GitOpsOperator.Operator.Configuration;
using k8s.Autorest;

namespace GitOpsOperator.Operator.Commands.Checking;

/// <summary>Checks that the operator's account has each right that the roles of deploy/ give.</summary>
/// <param name="home">Namespace and name of the operator's Lease.</param>
internal sealed class RightsCheck(AccessReviews reviews, OperatorConfiguration configuration, (string Namespace, string Name) home)
{
    private const string Check = "rights";

    public async Task<IReadOnlyList<CheckResult>> RunAsync(CancellationToken cancellationToken)
    {
        var files = RoleFiles.List(configuration.Modules.Where(module => module.IsEnabled));
        var asked = files.SelectMany(file => ListRights(file).Select(right => (File: file, Right: right))).ToList();
        IReadOnlySet<Right> denied;
        try
        {
            denied = await reviews.FindDeniedAsync(asked.Select(one => one.Right), cancellationToken);
        }
        catch (HttpOperationException e) when (AccessReviews.IsUnanswered(e))
        {
            return [reviews.Unanswered(Check, e)];
        }

        if (denied.Count == 0)
        {
            return [CheckResult.Ok(Check, $"{reviews.Who} has all {asked.Count} of {string.Join(" and ", files)}")];
        }

        return
        [
            .. asked
                .Where(one => denied.Contains(one.Right))
                .GroupBy(one => (one.File, one.Right.Group, one.Right.Resource, one.Right.Namespace), one => one.Right)
                .OrderBy(group => group.Key)
                .Select(group => Report(group.Key.File, [.. group])),
        ];
    }

    /// <param name="denied">Rights to one resource in one namespace.</param>
    private CheckResult Report(string file, List<Right> denied)
    {
        var right = denied[0];
        return new(
            IsOptional(right) ? CheckSeverity.Warning : CheckSeverity.Error,
            Check,
            $"{reviews.Who} may not {AccessReviews.Format(denied, right.FullResource)} in {right.Namespace ?? "all namespaces"}",
            RemedyFor(file, right.Namespace)
        );
    }

    /// <summary>
    /// Returns whether the operator works without a right: those outside namespaces, and those for the objects that show clusters.
    /// </summary>
    private static bool IsOptional(Right right) => right is { IsOfCluster: true } or { Group: "gitops-operator.dev" };

    /// <summary>An operator that is kept to namespaces is given the rules of a file in each of them.</summary>
    private string RemedyFor(string file, string? @namespace)
    {
        var remedy = $"Apply {file}, which says what for";
        if (@namespace is null || !configuration.Namespaces.Contains(@namespace))
        {
            return remedy;
        }

        var part = file.Split('/') is [_, var folder, _] ? $"-{folder}" : "";
        return $"{remedy}, and deploy/namespaced/access{part}.yaml in {@namespace}";
    }

    /// <summary>Lists what a file of roles gives: a cluster's role where the operator looks, a namespace's in its own.</summary>
    private IEnumerable<Right> ListRights(string file)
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

    private Right AtHome(Right right) =>
        right with
        {
            Namespace = home.Namespace,

            // The Lease's name ends in the operator's id.
            Name = right is { Group: "coordination.k8s.io", Name: not null } ? home.Name : right.Name,
        };
}
