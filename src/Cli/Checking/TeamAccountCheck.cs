using k8s.Autorest;

namespace GitOpsOperator.Cli.Checking;

/// <summary>
/// Checks a team's service account, which is set in a repository's <c>impersonate</c> option. The operator must be allowed to impersonate
/// the account. The account must be able to manage every kind of cluster that the repository may define, in every allowed namespace.
/// </summary>
/// <param name="operatorAccount">The operator's service account as <c>NAMESPACE/NAME</c>, or null for the current user.</param>
internal sealed class TeamAccountCheck(
    IKubernetes client,
    OperatorConfiguration configuration,
    RepositoryScope repository,
    string? operatorAccount,
    string operatorNamespace
)
{
    private readonly string _checkName = $"account of {repository.Name}";
    private readonly string _accountNamespace = repository.ServiceAccount!.Split('/')[0];
    private readonly string _accountName = repository.ServiceAccount!.Split('/')[1];
    private readonly string _operatorSubject = operatorAccount?.Replace('/', ':') ?? $"{operatorNamespace}:gitops-operator";
    private readonly AccessReviews _operatorAccess = new(client, operatorAccount);

    // The operator is not allowed to query the permissions of other accounts, so it impersonates the team's account for the access review.
    private readonly AccessReviews _teamAccess = new(client, repository.ServiceAccount, isImpersonated: operatorAccount is null);

    private ManifestPolicy Policy => repository.Policy with { VisibleNamespaces = [.. configuration.Namespaces] };

    public async Task<List<CheckResult>> RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await CheckAccountAsync(cancellationToken);
        }
        catch (HttpOperationException exception) when (AccessReviews.IsReviewRejected(exception))
        {
            return [_teamAccess.CreateRejectionWarning(_checkName, exception)];
        }
    }

    private async Task<List<CheckResult>> CheckAccountAsync(CancellationToken cancellationToken)
    {
        var canImpersonate = await CanImpersonateAccountAsync(cancellationToken);
        var namespaces = await ListAllowedNamespacesAsync(cancellationToken);
        var problems = await ListMissingObjectWarningsAsync(namespaces, cancellationToken);
        if (!canImpersonate)
        {
            problems.Add(CreateImpersonationDenialResult());
        }

        // Without --service-account, checking the team's permissions requires impersonation.
        var canReviewTeamPermissions = canImpersonate || operatorAccount is not null;
        if (canReviewTeamPermissions)
        {
            problems.AddRange(await CheckPermissionsAsync(namespaces, cancellationToken));
        }

        return problems.Count == 0 ? [CreateSuccessResult(namespaces)] : problems;
    }

    private async Task<bool> CanImpersonateAccountAsync(CancellationToken cancellationToken)
    {
        var permission = new RbacPermission(Group: "", "serviceaccounts", "impersonate", _accountName) { Namespace = _accountNamespace };
        var deniedPermissions = await _operatorAccess.ListDeniedPermissionsAsync([permission], cancellationToken);
        return deniedPermissions.Count == 0;
    }

    /// <summary>
    /// Reports that the permission to impersonate the team's account is missing. Without <c>--service-account</c>, the result is only a
    /// warning, because the current user might not be the operator.
    /// </summary>
    private CheckResult CreateImpersonationDenialResult()
    {
        var severity = operatorAccount is null ? CheckSeverity.Warning : CheckSeverity.Error;
        var message = $"{_operatorAccess.Subject} lacks permission to impersonate {_teamAccess.Subject}";
        var fix =
            $"Grant the operator this permission: kubectl -n {_accountNamespace} create role impersonate-{_accountName} --verb=impersonate "
            + $"--resource=serviceaccounts --resource-name={_accountName} && "
            + $"kubectl -n {_accountNamespace} create rolebinding impersonate-{_accountName} "
            + $"--role=impersonate-{_accountName} --serviceaccount={_operatorSubject}";
        return new(severity, _checkName, message, fix);
    }

    /// <summary>
    /// Reports success and names the account that is allowed to impersonate the team's service account. Without <c>--service-account</c>,
    /// the command checks the current user. The current user is the operator only if the command runs in the operator's pod.
    /// </summary>
    private CheckResult CreateSuccessResult(List<string> namespaces) =>
        CheckResult.Ok(
            _checkName,
            $"{_operatorAccess.Subject} can impersonate {_teamAccess.Subject}, "
                + $"which has all required permissions in {string.Join(", ", namespaces)}"
        );

    /// <summary>
    /// Returns a warning for each missing namespace of the team, and then a warning if the service account is missing. The warnings are in
    /// the order in which the user must create the objects.
    /// </summary>
    private async Task<List<CheckResult>> ListMissingObjectWarningsAsync(List<string> namespaces, CancellationToken cancellationToken)
    {
        var warnings = new List<CheckResult>();
        foreach (var namespaceName in namespaces.Prepend(_accountNamespace).Distinct())
        {
            if (await IsMissingAsync(client.CoreV1.ReadNamespaceAsync(namespaceName, cancellationToken: cancellationToken)))
            {
                warnings.Add(
                    CheckResult.Warning(
                        _checkName,
                        $"missing namespace {namespaceName}",
                        $"Create it: kubectl create namespace {namespaceName}"
                    )
                );
            }
        }

        var accountRequest = client.CoreV1.ReadNamespacedServiceAccountAsync(
            _accountName,
            _accountNamespace,
            cancellationToken: cancellationToken
        );
        if (await IsMissingAsync(accountRequest))
        {
            warnings.Add(
                CheckResult.Warning(
                    _checkName,
                    $"{_teamAccess.Subject} does not exist. Role bindings that refer to this account still take effect",
                    $"Create the account: kubectl -n {_accountNamespace} create serviceaccount {_accountName}"
                )
            );
        }

        return warnings;
    }

    /// <summary>
    /// Returns true only if the API server reports that the object does not exist. Returns false if the request is forbidden. A forbidden
    /// request is normal, because the operator has no permission to read service accounts.
    /// </summary>
    private static async Task<bool> IsMissingAsync(Task request)
    {
        try
        {
            await request;
            return false;
        }
        catch (HttpOperationException exception) when (AccessReviews.IsReviewRejected(exception))
        {
            return exception.Response.StatusCode == HttpStatusCode.NotFound;
        }
    }

    private async Task<IEnumerable<CheckResult>> CheckPermissionsAsync(List<string> namespaces, CancellationToken cancellationToken)
    {
        if (namespaces.Count == 0)
        {
            const string Fix =
                "Add the team's namespaces to allow.namespaces, or create the namespaces and rerun as a user who can list them";
            var reason = $"cannot check the permissions of {_teamAccess.Subject}, because no namespace was found for the team";
            return [CheckResult.Warning(_checkName, reason, Fix)];
        }

        var deniedPermissions = await _teamAccess.ListDeniedPermissionsAsync(
            namespaces.SelectMany(ListRequiredPermissions),
            cancellationToken
        );
        return deniedPermissions
            .GroupBy(permission => (permission.Namespace, permission.File))
            .Select(group => CreateDenialResult(group.Key.Namespace!, group.Key.File, group));
    }

    private IEnumerable<RbacPermission> ListRequiredPermissions(string namespaceName)
    {
        bool HasAllowedClusterKind(IDomainModule module) =>
            module.Kinds.Any(kind => kind.DefinesCluster && Policy.Allows(kind.Name, namespaceName));

        var allowedModules = configuration.Modules.Where(module => module.IsEnabled && HasAllowedClusterKind(module));
        return RoleFiles
            .ListFilesForModules(allowedModules)
            .SelectMany(RoleFiles.ReadClusterRolePermissions)
            .Where(IsRequiredOfTeamAccount)
            .Select(permission => permission with { Namespace = namespaceName });
    }

    /// <summary>
    /// Reports missing permissions. If only one workload type, such as Prometheus, needs a permission, the result is a warning, because the
    /// team might not use that workload type.
    /// </summary>
    private CheckResult CreateDenialResult(string namespaceName, string file, IEnumerable<RbacPermission> deniedPermissions)
    {
        var role = RoleFiles.ReadClusterRoleName(file);
        var permissions = deniedPermissions
            .GroupBy(permission => permission.FullResource)
            .Select(group => AccessReviews.FormatVerbsAndResource(group, group.Key));
        var isEssential = file == RoleFiles.CommonFile && deniedPermissions.Any(permission => !permission.IsForQuotaCheck);
        var severity = isEssential ? CheckSeverity.Error : CheckSeverity.Warning;
        return new(
            severity,
            _checkName,
            $"{_teamAccess.Subject} lacks these permissions in namespace {namespaceName}: {string.Join("; ", permissions)}",
            $"Grant the permissions listed in {file}: "
                + $"kubectl -n {namespaceName} create rolebinding {_accountName}-{role} --clusterrole={role} "
                + $"--serviceaccount={_accountNamespace}:{_accountName}"
        );
    }

    /// <summary>
    /// Returns whether the team's account needs a permission. The operator uses its own account for watches and for writing Events, custom
    /// resources and statuses.
    /// </summary>
    private static bool IsRequiredOfTeamAccount(RbacPermission permission)
    {
        if (permission.Resource == "events" || permission.IsForQuotaCheck)
        {
            return permission.Verb == "list";
        }

        var isForWatch = permission.Verb is "list" or "watch";
        var isForCustomResource = permission.Group == "gitops-operator.dev";
        var isForStatus = permission.Resource.EndsWith("/status", StringComparison.Ordinal);
        var usesOperatorAccount = isForWatch || permission.IsClusterScoped || isForCustomResource || isForStatus;
        return !usesOperatorAccount;
    }

    /// <summary>
    /// Lists the namespaces that the repository may use. If all namespaces are allowed, the service account's own namespace is checked as a
    /// sample.
    /// </summary>
    private async Task<List<string>> ListAllowedNamespacesAsync(CancellationToken cancellationToken)
    {
        var patterns = repository.Policy.Namespaces;
        var names = patterns.Where(pattern => !pattern.AsSpan().ContainsAny('*', '?')).ToList();
        var hasWildcards = names.Count < patterns.Length;
        if (hasWildcards)
        {
            // Exclude the operator's namespace from wildcard matches. The check must never advise granting a team permissions in that
            // namespace.
            var candidates = patterns.Contains("*") ? [_accountNamespace] : await ListExistingNamespacesAsync(cancellationToken);
            names.AddRange(candidates.Where(name => name != operatorNamespace));
        }

        return [.. names.Where(Policy.AllowsNamespace).Distinct().Order(StringComparer.Ordinal)];
    }

    /// <summary>
    /// If the user is not allowed to list namespaces, returns the namespaces from the configuration. The command's output names each
    /// namespace that was checked.
    /// </summary>
    private async Task<IEnumerable<string>> ListExistingNamespacesAsync(CancellationToken cancellationToken)
    {
        var namespaces = await client
            .CoreV1.ListNamespaceAsync(cancellationToken: cancellationToken)
            .ReturnNullOnStatusAsync(HttpStatusCode.Forbidden);
        return namespaces?.Items.Select(@namespace => @namespace.Metadata.Name) ?? configuration.Namespaces.Append(_accountNamespace);
    }
}
