using System.Net;
using GitOpsOperator.Operator.Commands.Running;
using GitOpsOperator.Operator.Configuration;
using k8s;
using k8s.Autorest;

namespace GitOpsOperator.Operator.Commands.Checking;

/// <summary>
/// Checks a team's service account, which is set in a repository's <c>impersonate</c> option. The operator must be allowed to impersonate
/// the account. The account must be able to manage every kind of cluster that the repository may define, in every allowed namespace.
/// </summary>
/// <param name="operatorAccount">The operator's service account as <c>NAMESPACE/NAME</c>, or null for the current user.</param>
internal sealed class TeamAccountCheck(
    IKubernetes client,
    OperatorConfiguration configuration,
    RepositoryConfiguration repository,
    string? operatorAccount,
    string operatorNamespace
)
{
    private readonly string _check = $"account of {repository.Name}";
    private readonly string _home = repository.Impersonate.Split('/')[0];
    private readonly string _name = repository.Impersonate.Split('/')[1];
    private readonly string _operatorSubject = operatorAccount?.Replace('/', ':') ?? $"{operatorNamespace}:gitops-operator";
    private readonly AccessReviews _operator = new(client, operatorAccount);

    // The operator is not allowed to query the permissions of other accounts, so it impersonates the team's account for the access review.
    private readonly AccessReviews _team = new(client, repository.Impersonate, isImpersonated: operatorAccount is null);

    public async Task<List<CheckResult>> RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            var impersonate = new RbacPermission("", "serviceaccounts", "impersonate", _name) { Namespace = _home };
            var mayImpersonate = (await _operator.FindDeniedAsync([impersonate], cancellationToken)).Count == 0;
            var namespaces = await ListNamespacesAsync(cancellationToken);
            var results = await FindMissingAsync(namespaces, cancellationToken);
            if (!mayImpersonate)
            {
                results.Add(NotImpersonated());
            }

            // Without --service-account, checking the team's permissions requires impersonation.
            if (!mayImpersonate && operatorAccount is null)
            {
                return results;
            }

            results.AddRange(await CheckPermissionsAsync(namespaces, cancellationToken));
            return results.Count == 0 ? [AllIsGiven(namespaces)] : results;
        }
        catch (HttpOperationException e) when (AccessReviews.IsUnanswered(e))
        {
            return [_team.Unanswered(_check, e)];
        }
    }

    /// <summary>
    /// Reports that the permission to impersonate the team's account is missing. Without <c>--service-account</c>, the result is only a
    /// warning, because the current user might not be the operator.
    /// </summary>
    private CheckResult NotImpersonated() =>
        new(
            operatorAccount is null ? CheckSeverity.Warning : CheckSeverity.Error,
            _check,
            $"{_operator.Who} lacks permission to impersonate {_team.Who}",
            $"Grant the operator this permission: kubectl -n {_home} create role impersonate-{_name} --verb=impersonate "
                + $"--resource=serviceaccounts --resource-name={_name} && kubectl -n {_home} create rolebinding impersonate-{_name} "
                + $"--role=impersonate-{_name} --serviceaccount={_operatorSubject}"
        );

    /// <summary>
    /// Reports success and names the account that is allowed to impersonate the team's service account. Without <c>--service-account</c>,
    /// the command checks the current user. The current user is the operator only if the command runs in the operator's pod.
    /// </summary>
    private CheckResult AllIsGiven(List<string> namespaces) =>
        CheckResult.Ok(
            _check,
            $"{_operator.Who} can impersonate {_team.Who}, which has all required permissions in {string.Join(", ", namespaces)}"
        );

    /// <summary>
    /// Returns a warning for each missing namespace of the team, and then a warning if the service account is missing. The warnings are in
    /// the order in which the user must create the objects.
    /// </summary>
    private async Task<List<CheckResult>> FindMissingAsync(List<string> namespaces, CancellationToken cancellationToken)
    {
        var missing = new List<CheckResult>();
        foreach (var space in namespaces.Prepend(_home).Distinct())
        {
            if (await IsMissingAsync(client.CoreV1.ReadNamespaceAsync(space, cancellationToken: cancellationToken)))
            {
                missing.Add(CheckResult.Warning(_check, $"missing namespace {space}", $"Create it: kubectl create namespace {space}"));
            }
        }

        if (await IsMissingAsync(client.CoreV1.ReadNamespacedServiceAccountAsync(_name, _home, cancellationToken: cancellationToken)))
        {
            missing.Add(
                CheckResult.Warning(
                    _check,
                    $"{_team.Who} does not exist. Role bindings that refer to this account still take effect",
                    $"Create the account: kubectl -n {_home} create serviceaccount {_name}"
                )
            );
        }

        return missing;
    }

    /// <summary>
    /// Returns true only if the API server reports that the object does not exist. Returns false if the request is forbidden. A forbidden
    /// request is normal, because the operator has no permission to read service accounts.
    /// </summary>
    private static async Task<bool> IsMissingAsync(Task reading)
    {
        try
        {
            await reading;
            return false;
        }
        catch (HttpOperationException e) when (AccessReviews.IsUnanswered(e))
        {
            return e.Response.StatusCode == HttpStatusCode.NotFound;
        }
    }

    private async Task<IEnumerable<CheckResult>> CheckPermissionsAsync(List<string> namespaces, CancellationToken cancellationToken)
    {
        if (namespaces.Count == 0)
        {
            const string Fix =
                "Add the team's namespaces to allow.namespaces, or create the namespaces and rerun as a user who can list them";
            var reason = $"cannot check the permissions of {_team.Who}, because no namespace was found for the team";
            return [CheckResult.Warning(_check, reason, Fix)];
        }

        var policy = configuration.PolicyOf(repository);
        var asked =
            from space in namespaces
            from file in RoleFiles.List(
                configuration.Modules.Where(module =>
                    module.IsEnabled && module.Kinds.Any(kind => kind.DefinesCluster && policy.Allows(kind.Name, space))
                )
            )
            from right in RoleFiles.ReadClusterRoles(file).Where(IsUsedByClusters)
            select right with
            {
                Namespace = space,
            };
        var denied = await _team.FindDeniedAsync(asked, cancellationToken);
        return denied.GroupBy(right => (right.Namespace, right.File)).Select(group => Report(group.Key.Namespace!, group.Key.File, group));
    }

    /// <summary>
    /// Reports missing permissions. If only one workload type, such as Prometheus, needs a permission, the result is a warning, because the
    /// team might not use that workload type.
    /// </summary>
    private CheckResult Report(string space, string file, IEnumerable<RbacPermission> denied)
    {
        var role = RoleFiles.ReadName(file);
        var rights = denied.GroupBy(right => right.FullResource).Select(same => AccessReviews.Format(same, same.Key));
        return new(
            file == RoleFiles.Common ? CheckSeverity.Error : CheckSeverity.Warning,
            _check,
            $"{_team.Who} lacks these permissions in namespace {space}: {string.Join("; ", rights)}",
            $"Grant the permissions listed in {file}: kubectl -n {space} create rolebinding {_name}-{role} --clusterrole={role} "
                + $"--serviceaccount={_home}:{_name}"
        );
    }

    /// <summary>
    /// Returns whether the team's account needs a permission. The operator uses its own account for watches and for writing Events, custom
    /// resources and statuses.
    /// </summary>
    private static bool IsUsedByClusters(RbacPermission right) =>
        right switch
        {
            { Resource: "events" } => right.Verb == "list",
            { Verb: "list" or "watch" } or { IsOfCluster: true } or { Group: "gitops-operator.dev" } => false,
            _ => !right.Resource.EndsWith("/status", StringComparison.Ordinal),
        };

    /// <summary>
    /// Lists the namespaces that the repository may use. If all namespaces are allowed, the service account's own namespace is checked as a
    /// sample.
    /// </summary>
    private async Task<List<string>> ListNamespacesAsync(CancellationToken cancellationToken)
    {
        var allowed = repository.Allow.Namespaces;
        var named = allowed.Where(name => name.AsSpan().IndexOfAny('*', '?') < 0).ToList();
        if (named.Count < allowed.Count)
        {
            // Exclude the operator's namespace from wildcard matches. The check must never advise granting a team permissions in that
            // namespace.
            var found = allowed.Contains("*") ? [_home] : await ListExistingAsync(cancellationToken);
            named.AddRange(found.Where(name => name != operatorNamespace));
        }

        return [.. named.Where(configuration.PolicyOf(repository).Reaches).Distinct().Order(StringComparer.Ordinal)];
    }

    /// <summary>
    /// If the user is not allowed to list namespaces, returns the namespaces from the configuration. The command's output names each
    /// namespace that was checked.
    /// </summary>
    private async Task<IEnumerable<string>> ListExistingAsync(CancellationToken cancellationToken)
    {
        var all = await client.CoreV1.ListNamespaceAsync(cancellationToken: cancellationToken).NullIfAsync(HttpStatusCode.Forbidden);
        return all?.Items.Select(one => one.Metadata.Name) ?? configuration.Namespaces.Append(_home);
    }
}
