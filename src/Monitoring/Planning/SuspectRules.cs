using GitOpsOperator.Monitoring.Access;
using GitOpsOperator.Monitoring.Live;
using GitOpsOperator.Monitoring.Steps;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Monitoring.Steps.ServerStep>;

namespace GitOpsOperator.Monitoring.Planning;

/// <summary>
/// Rules that find which selected resource, such as a monitor, made a server reject its configuration. The server's error rarely identifies
/// the resource, so the operator bisects the changed resources by holding back half of them at a time. The operator still applies changes
/// to all other resources.
/// </summary>
internal static class SuspectRules
{
    public static Act? HoldBackSuspects(ServerComparison context)
    {
        if (FileRules.FindRejection(context) is not { Files: var files, Record: var rejected } || IsLastKnownGoodMissing(context))
        {
            return null;
        }

        // First try the fallback configuration, which is rendered with the last known good Prometheus or Alertmanager manifest. The
        // fallback tests whether a change to that manifest caused the rejection, without holding back any selected resource.
        if (context.FilePlan.Fallback is { } fallback && fallback.Digest != files.Digest)
        {
            return null;
        }

        var changes = ListChangedResources(context, files);
        var resources = changes.Where(resource => resource.Key != SuspectResources.ManifestKey).ToList();
        return resources.Count == 0
            ? null
            : BisectResources(context, resources, hasManifestChanged: resources.Count < changes.Count, rejected.Error);
    }

    private static Act BisectResources(
        ServerComparison context,
        List<KeyValuePair<string, string>> resources,
        bool hasManifestChanged,
        string serverError
    )
    {
        // If there is no fallback configuration, hold back all changed resources, such as monitors. This tests whether the change to the
        // Prometheus or Alertmanager manifest caused the rejection. Skip the test if a resource is marked for a retry, because the test has
        // already run in that case.
        var knownSuspects = context.Live.Suspects;
        var isManifestTested = resources.Exists(resource =>
            knownSuspects.ByName.GetValueOrDefault(resource.Key) is { IsReleased: true } suspect && suspect.Digest == resource.Value
        );
        var isManifestSuspect = hasManifestChanged && !isManifestTested;
        var toHoldBack = isManifestSuspect || resources.Count == 1 ? resources : resources.Skip(resources.Count / 2).ToList();
        var error = !isManifestSuspect && resources.Count == 1 ? serverError : null;
        var gitDigests = context.FilePlan.Candidates.FirstOrDefault(context.FilePlan.WasRejected) is { } rejectedFiles
            ? context.Files.GetResourceDigests(rejectedFiles)
            : null;
        var suspects = toHoldBack.ToDictionary(
            resource => resource.Key,
            resource => new SuspectResource(resource.Value, context.Pods.LiveTemplateHash, error)
            {
                DigestInGit = gitDigests?.GetValueOrDefault(resource.Key),
            }
        );
        return new(
            new ServerStep.Suspect(
                knownSuspects.With(suspects),
                error is null
                    ? $"hold back {Plural.Format(toHoldBack.Count, "changed resource")} to find the cause of this error: {serverError}"
                    : $"record that {toHoldBack[0].Key} was rejected: {error}"
            )
        );
    }

    /// <summary>
    /// Retries the resources that the operator held back together to isolate an error. The retry starts after the servers have accepted the
    /// rest of the configuration.
    /// </summary>
    public static Act? RetrySuspects(ServerComparison context) =>
        context.Live.Suspects.IsAnyUntried && AreCurrentFilesConfirmed(context)
            ? new(new ServerStep.Suspect(context.Live.Suspects.WithUntriedReleased(), "retry the group of resources that was held back"))
            : null;

    private static bool AreCurrentFilesConfirmed(ServerComparison context) =>
        (context.FilePlan.ToPublish ?? context.FilePlan.Preferred) is { } files && context.Live.Confirmed?.Digest == files.Digest;

    /// <summary>
    /// Returns true if servers are running but no last known good configuration is stored, for example during a takeover. In that case,
    /// the operator has no previous version of any selected resource. Holding back a resource would therefore remove the resource from the
    /// running servers, or from the pods that replace them.
    /// </summary>
    private static bool IsLastKnownGoodMissing(ServerComparison context) =>
        context.Live.Confirmed is null
        && context.Live.Shards.Any(shard => shard.Replicas.Any(replica => ProcessComparison.GetAvailability(replica) != Availability.Down));

    private static List<KeyValuePair<string, string>> ListChangedResources(ServerComparison context, ServerFiles files)
    {
        var before = context.Live.Confirmed is { } confirmed ? context.Files.GetResourceDigests(confirmed) : null;
        return
        [
            .. context
                .Files.GetResourceDigests(files)
                .Where(resource =>
                    before?.GetValueOrDefault(resource.Key) != resource.Value
                    && context.Live.GetPostponementReason(resource.Key, resource.Value) is null
                ),
        ];
    }
}
