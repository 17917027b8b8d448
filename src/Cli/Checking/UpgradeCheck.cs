using GitOpsOperator.Drift.Owners;
using k8s.Autorest;

namespace GitOpsOperator.Cli.Checking;

/// <summary>Reports what clients lose when this release takes over the clusters. It reads their records, so it needs no manifest.</summary>
internal sealed class UpgradeCheck(Kubernetes client, OperatorConfiguration configuration)
{
    public async Task<List<CheckResult>> RunAsync(IEnumerable<IDomainModule> modules, CancellationToken cancellationToken)
    {
        var results = new List<CheckResult>();
        foreach (var module in modules.Where(module => module.UpgradeWarnings is not null))
        {
            var domain = module.Kinds[0].Domain;
            try
            {
                results.AddRange(
                    from configMap in await ListConfigMapsAsync(domain, cancellationToken)
                    let cluster = new ClusterKey(domain, configMap.Namespace(), configMap.GetLabel(ObjectLabels.Cluster))
                    from warning in module.UpgradeWarnings!(configMap)
                    select CheckResult.Warning($"upgrade of {cluster}", warning.Problem, warning.Fix)
                );
            }
            catch (HttpOperationException exception)
            {
                var message = $"cannot list the clusters' ConfigMaps (HTTP {(int)exception.Response.StatusCode})";
                results.Add(CheckResult.Warning($"upgrade of {domain}", message, "Before an upgrade, run this check with that permission"));
            }
        }

        return results;
    }

    private async Task<IEnumerable<V1ConfigMap>> ListConfigMapsAsync(string domain, CancellationToken cancellationToken)
    {
        var selector = $"{ObjectLabels.Owner}={new OwnerId(configuration.OperatorId).Label},{ObjectLabels.Application}={domain}";
        var requests =
            configuration.Namespaces.Count == 0
                ? [client.CoreV1.ListConfigMapForAllNamespacesAsync(labelSelector: selector, cancellationToken: cancellationToken)]
                : configuration.Namespaces.Select(@namespace =>
                    client.CoreV1.ListNamespacedConfigMapAsync(@namespace, labelSelector: selector, cancellationToken: cancellationToken)
                );
        return (await Task.WhenAll(requests)).SelectMany(list => list.Items);
    }
}
