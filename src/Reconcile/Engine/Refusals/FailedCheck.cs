using System.Text.Json;
using System.Text.Json.Serialization;
using GitOpsOperator.Reconcile.Preflight.Restarts;

namespace GitOpsOperator.Reconcile.Engine.Refusals;

/// <summary>A failed restart check. An annotation on the workload stores it for restarted operators and for plans.</summary>
/// <param name="TrialKey">The replacement's check key if its trial has failed. Plans can repeat all other checks themselves.</param>
public sealed record FailedCheck(
    [property: JsonPropertyName("cluster")] string Cluster,
    [property: JsonPropertyName("specHash")] string SpecHash,
    [property: JsonPropertyName("trialKey")] string? TrialKey,
    [property: JsonPropertyName("rule")] string Rule,
    [property: JsonPropertyName("reason")] string Reason,
    [property: JsonPropertyName("remediation")] string Remediation,
    [property: JsonPropertyName("approval")] string? Approval
)
{
    public const string Annotation = "gitops-operator.dev/failed-restart-check";

    private static readonly JsonSerializerOptions Options = new()
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    internal static FailedCheck Create(PodReplacement replacement, PodProblem problem)
    {
        var blocker = replacement.CreateBlocker(problem);
        var trialKey = problem is { IsFromTrial: true, IsProvisioning: false } ? replacement.CheckKey : null;
        return new(
            $"{replacement.Cluster}",
            replacement.SpecHash,
            trialKey,
            blocker.Rule,
            blocker.Reason,
            blocker.Remediation,
            blocker.Approval
        );
    }

    public static IEnumerable<(IKubernetesObject<V1ObjectMeta> Workload, FailedCheck Check)> List(
        KubernetesView view,
        ClusterKey cluster
    ) =>
        from workload in ListWorkloads(view, cluster)
        let check = Parse(workload.GetAnnotation(Annotation))
        where check?.Cluster == $"{cluster}"
        select (workload, check);

    public static IEnumerable<Refusal> ListRefusals(KubernetesView view, ClusterKey cluster) =>
        from check in List(view, cluster).Select(stored => stored.Check)
        where check.TrialKey is not null
        select new Refusal(
            check.TrialKey!,
            new(new(check.Rule), check.Reason, check.Remediation)
            {
                Approval = check.Approval,
                ApprovalSkipsCheck = check.Approval is not null,
            }
        );

    internal static IEnumerable<IKubernetesObject<V1ObjectMeta>> ListWorkloads(KubernetesView view, ClusterKey cluster) =>
        [
            .. view.StatefulSets.ListByCluster(cluster.Namespace, cluster.Name),
            .. view.DaemonSets?.ListByCluster(cluster.Namespace, cluster.Name) ?? [],
        ];

    internal static FailedCheck? Parse(string? annotation)
    {
        try
        {
            return annotation is null ? null : JsonSerializer.Deserialize<FailedCheck>(annotation, Options);
        }
        catch (JsonException)
        {
            // An edited annotation counts as removed. The next failed check writes it again.
            return null;
        }
    }
}
