using k8s.Autorest;

namespace GitOpsOperator.Cli.Checking;

/// <param name="account">The service account whose permissions are checked, as <c>NAMESPACE/NAME</c>. Null means the current user.</param>
internal sealed class ClusterChecks(Kubernetes client, OperatorConfiguration configuration, string? account)
{
    public const string InstallHint = "To install the operator, run kubectl apply -k deploy";

    private const string ServerCheckName = "api-server";

    /// <summary>Checks that the API server responds. All other Kubernetes checks depend on this check.</summary>
    public async Task<CheckResult> CheckServerAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await ApiServerProbe.GetVersionAsync(client, TimeProvider.System, cancellationToken) is { Length: > 0 } version
                ? CheckResult.Ok(ServerCheckName, $"{client.BaseUri} runs Kubernetes {version}")
                : CheckResult.Warning(
                    ServerCheckName,
                    $"cannot read the version from {client.BaseUri}",
                    "Check the kubeconfig credentials"
                );
        }
        catch (IOException exception)
        {
            return new(CheckSeverity.Error, ServerCheckName, exception.Message);
        }
    }

    public async Task RunAsync(Action<CheckResult> report, CancellationToken cancellationToken)
    {
        using var operatorClient = OperatorClient.FromConfiguration(configuration);
        var lease = (operatorClient.Lease.Namespace, operatorClient.Lease.Name);
        var permissionsCheck = new PermissionsCheck(new AccessReviews(client, account), configuration, lease);
        (await permissionsCheck.RunAsync(cancellationToken)).ForEach(report);
        foreach (var repository in configuration.Scopes.Where(scope => scope.ServiceAccount is not null))
        {
            var teamCheck = new TeamAccountCheck(client, configuration, repository, account, lease.Namespace);
            (await teamCheck.RunAsync(cancellationToken)).ForEach(report);
        }

        foreach (var @namespace in configuration.Namespaces.Append(lease.Namespace).Distinct())
        {
            report(await CheckNamespaceAsync(@namespace, hostsOperator: @namespace == lease.Namespace, cancellationToken));
        }

        report(await CheckCrdsAsync(cancellationToken));
        report(await new MemberCheck(client, configuration).RunAsync(cancellationToken));
    }

    private async Task<CheckResult> CheckNamespaceAsync(string @namespace, bool hostsOperator, CancellationToken cancellationToken)
    {
        var checkName = $"namespace {@namespace}";
        try
        {
            await client.CoreV1.ReadNamespaceAsync(@namespace, cancellationToken: cancellationToken);
            return CheckResult.Ok(checkName, "exists");
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode == HttpStatusCode.NotFound)
        {
            return hostsOperator
                ? CheckResult.Warning(checkName, "the operator's namespace does not exist", InstallHint)
                : CheckResult.Error(checkName, "does not exist", "Create the namespace, or remove it from the namespaces setting");
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode == HttpStatusCode.Forbidden)
        {
            return CheckResult.Ok(checkName, "skipped, because the current user lacks the optional permission to read this namespace");
        }
    }

    /// <summary>
    /// Checks that the CRDs are installed. The operator works without them, but <c>kubectl get</c> cannot show the clusters.
    /// </summary>
    private async Task<CheckResult> CheckCrdsAsync(CancellationToken cancellationToken)
    {
        const string CheckName = "definitions";
        var request = client.CustomObjects.GetAPIResourcesAsync("gitops-operator.dev", "v1alpha1", cancellationToken);
        var resourceList = await request.ReturnNullOnStatusAsync(HttpStatusCode.NotFound);
        var missingKinds = configuration
            .AppliedKinds.Where(kind => kind.ApiGroup == ManifestKind.Group)
            .Select(kind => kind.Name)
            .Except(resourceList?.Resources.Select(resource => resource.Kind) ?? []);
        if (missingKinds.FirstOrDefault() is { } missingKind)
        {
            return CheckResult.Error(CheckName, $"cannot apply {missingKind} objects, because their CRD is not installed", InstallHint);
        }

        if (resourceList is null)
        {
            const string Message = "the gitops-operator.dev CRDs are not installed, so kubectl get cannot show clusters";
            return CheckResult.Warning(CheckName, Message, "To install the CRDs, apply deploy/definitions.yaml");
        }

        var topLevelResources = resourceList.Resources.Where(resource => !resource.Name.Contains('/', StringComparison.Ordinal));
        var kindNames = topLevelResources.Select(resource => resource.Kind).Order(StringComparer.Ordinal);
        return CheckResult.Ok(CheckName, string.Join(", ", kindNames));
    }
}
