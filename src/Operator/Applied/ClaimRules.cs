using System.Text.Json.Nodes;
using GitOpsOperator.Operator.Outputs.CustomResources;
using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Operator.Applied;

/// <summary>What an object in Kubernetes means for its cluster.</summary>
internal abstract record Claim
{
    /// <summary>The object defines the cluster.</summary>
    public sealed record Granted : Claim;

    /// <summary>The object only shows a cluster from Git, or is meant for another operator.</summary>
    public sealed record Foreign : Claim;

    /// <summary>The object has no effect until a person acts.</summary>
    public sealed record Ignored(string Reason, string Message) : Claim;

    /// <summary>A repository may still define the cluster.</summary>
    public sealed record Waiting(Blocker Blocker) : Claim;
}

/// <param name="Manager">The source whose loop manages the cluster, or null.</param>
/// <param name="RecordedOwner">The name or URL of the source that the cluster's objects record, or null for a new cluster.</param>
/// <param name="Repositories">The repositories that own the cluster or may define it.</param>
/// <param name="SeenAt">The monotonic time from which a poll counts as recent.</param>
internal sealed record ClaimFacts(
    ClusterKey Cluster,
    string? Manager,
    string? RecordedOwner,
    DateTimeOffset EnabledAt,
    IReadOnlyList<(RepositorySnapshot Snapshot, bool IsFullyListed)> Repositories,
    long SeenAt
)
{
    /// <summary>True if a repository has a manifest for the cluster that it does not apply, for example because of the owner.</summary>
    public bool IsNamedByGit => Repositories.Any(item => item.Snapshot.Report.Findings.Any(finding => finding.Subject == Cluster));
}

/// <summary>Decides whether an object defines its cluster. Mirrors and the copies from Flux or Argo CD look the same.</summary>
internal static class ClaimRules
{
    /// <summary>Earlier releases stored this reason on objects from Flux or Argo CD, which an upgrade must not start.</summary>
    private const string CopyReason = "CopyOfGit";

    private const string PreexistingReason = "CreatedBeforeEnabled";

    private const string ClaimAdvice = $"annotate this object with {AppliedSource.Annotation}={AppliedSource.Applied}";

    /// <summary>Users apply their first object directly after the installation, while the operator's image is still being pulled.</summary>
    private static readonly TimeSpan StartAllowance = TimeSpan.FromMinutes(10);

    /// <summary>The recorded owner comes first, then the signs that the object was not meant as a request, and then Git.</summary>
    public static Claim Decide(CustomObject resource, ClaimFacts facts)
    {
        // A cluster that already belongs to applied objects stays with them, so that no repository error can interrupt it.
        if ((facts.Manager ?? facts.RecordedOwner) == AppliedSource.Name)
        {
            return new Claim.Granted();
        }

        // The annotation overrides every sign that the object is a mirror or a copy, but never a repository's running loop.
        var isOwnerUnread = facts.Repositories.Any(repository =>
            repository.Snapshot.Name == facts.RecordedOwner && !repository.IsFullyListed
        );
        var isExplicit = resource.GetAnnotation(AppliedSource.Annotation) == AppliedSource.Applied;
        if (facts.Manager is not null || (!isExplicit && (isOwnerUnread || UserCreatedObjects.IsMirror(resource))))
        {
            return new Claim.Foreign();
        }

        // An ignored object need not wait for a poll. All others wait, even with the annotation, because Git may define the cluster.
        return (isExplicit ? null : FindReasonToIgnore(resource, facts)) ?? FindReasonToWait(facts) ?? (Claim)new Claim.Granted();
    }

    private static Claim.Ignored? FindReasonToIgnore(CustomObject resource, ClaimFacts facts)
    {
        if (facts.RecordedOwner is { } owner)
        {
            return new(
                "OwnedByRepository",
                $"Repository '{owner}' created this cluster. To take over its pods and its data, {ClaimAdvice}"
            );
        }

        if (resource.GetAnnotation(AppliedSource.Annotation) == AppliedSource.Git)
        {
            return new("LeftToGit", $"The annotation {AppliedSource.Annotation} leaves this cluster to Git. Otherwise, {ClaimAdvice}");
        }

        return WasIgnoredEarlier(resource) || resource.CreationTimestamp() < (facts.EnabledAt - StartAllowance).UtcDateTime
            ? new(PreexistingReason, $"The operator ignored such objects when this one was applied. To create its cluster, {ClaimAdvice}")
            : null;
    }

    private static bool WasIgnoredEarlier(CustomObject resource) =>
        resource.Status?.DeepClone()["conditions"] is JsonArray conditions
        && conditions
            .OfType<JsonObject>()
            .Any(condition => $"{condition["reason"]}" is CustomResourceRenderer.NotFromGitReason or PreexistingReason or CopyReason);

    /// <summary>Flux or Argo CD can apply a commit before the operator polls it, so a cluster starts or stops only after a poll.</summary>
    public static Claim.Waiting? FindReasonToWait(ClaimFacts facts)
    {
        foreach (var (snapshot, isFullyListed) in facts.Repositories)
        {
            var failure = $"cannot check whether repository '{snapshot.Name}' defines this cluster";
            if (snapshot.PollStartedAt is not { } polledAt || polledAt < facts.SeenAt)
            {
                return new(new(ReconcileBlockers.Waiting, $"{failure} until it has been fetched", "The operator continues automatically"));
            }

            var namesCluster = snapshot.Report.Findings.Any(finding => finding.Subject == facts.Cluster);
            if (snapshot.Report.Error is not null || !isFullyListed || namesCluster)
            {
                const string Fix =
                    "Ask an administrator to fix the repository's errors, which gitops-operator status shows, "
                    + "or to exclude this namespace from the repository's allow.namespaces";
                return new(new(ReconcileBlockers.ManifestUnread, $"{failure}, because it has errors", Fix));
            }
        }

        return null;
    }
}
