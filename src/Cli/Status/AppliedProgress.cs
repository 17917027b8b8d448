using GitOpsOperator.Operator.Applied.Plans;
using GitOpsOperator.Reconcile.Objects.Writing;

namespace GitOpsOperator.Cli.Status;

/// <summary>Explains why the operator's status does not describe the newest version of an applied object.</summary>
internal static class AppliedProgress
{
    /// <returns>Null if the cluster's report is conclusive, or if nothing is known about an object.</returns>
    public static async Task<WaitProgress?> FindAsync(
        OperatorClient client,
        OperatorStatusDto status,
        ClusterKey cluster,
        CancellationToken cancellationToken
    )
    {
        var report = status.Clusters?.Find(candidate => candidate.Cluster == $"{cluster}");
        var kind = Modules.AllKinds.FirstOrDefault(candidate =>
            candidate.Domain == cluster.Domain && candidate.AppliedResource is not null
        );
        if (kind is null || report?.IsApplied() == false)
        {
            return null;
        }

        var findings = status.Repositories!.SelectMany(source => source.ListFindings()).Select(item => item.Finding);
        var errors = findings.Where(finding => finding.Subject == cluster && finding.Severity == FindingSeverity.Error).ToList();
        if (report is null && errors.Count > 0)
        {
            return new(IsFinal: true, Verdict.Blocked, $"{cluster}: invalid manifest")
            {
                SkippedErrors = [.. errors.Select(error => $"{error}")],
            };
        }

        try
        {
            // With --server, the kubeconfig may belong to another Kubernetes cluster.
            var live = client.IsFoundByLease
                ? await AppliedObjectReader.FindAsync(client.KubernetesClient, kind, cluster, cancellationToken)
                : null;
            return live is null ? null : Decide(cluster, live.Metadata.Generation, live.Status, hasReport: report is not null);
        }
        catch (KubernetesCallException error) when (error.StatusCode == HttpStatusCode.Forbidden)
        {
            // The command needs no permission for the objects, because the operator has just evaluated its cache.
            return null;
        }
    }

    internal static WaitProgress? Decide(ClusterKey cluster, long? generation, JsonObject? status, bool hasReport)
    {
        JsonNode? Find(string type) => (status?["conditions"] as JsonArray)?.FirstOrDefault(condition => $"{condition?["type"]}" == type);
        if (Find("Ready") is not { } ready || $"{ready["observedGeneration"]}" != $"{generation}")
        {
            return new(IsFinal: false, Verdict.Waiting, $"{cluster}: the operator has not evaluated the object yet");
        }

        var isStalled = $"{Find("Stalled")?["status"]}" == "True";
        return hasReport ? null : new(isStalled, isStalled ? Verdict.Blocked : Verdict.Waiting, $"{cluster}: {ready["message"]}");
    }
}
