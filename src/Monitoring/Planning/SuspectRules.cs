using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Specs.Text;
using static GitOpsOperator.Reconcile.Decisions.Decision<GitOpsOperator.Monitoring.Steps.ServerStep>;

namespace GitOpsOperator.Monitoring.Planning;

/// <summary>
/// Rules that find which selected resource, such as a monitor, made a server reject its configuration. The server's error rarely identifies
/// the resource, so the operator bisects the changed resources by holding back half of them at a time. The operator still applies changes
/// to all other resources.
/// </summary>
internal static class SuspectRules
{
    public static Act? DecideSuspectHoldBack(ServerComparison context)
    {
        var rejection = FileRules.FindRejection(context);
        if (rejection is null || IsLastKnownGoodMissing(context))
        {
            return null;
        }

        // First try the fallback configuration, which is rendered with the last known good Prometheus or Alertmanager manifest. The
        // fallback tests whether a change to that manifest caused the rejection, without holding back any selected resource.
        if (context.FilePlan.FallbackFiles is { } fallback && fallback.Digest != rejection.Files.Digest)
        {
            return null;
        }

        var changesIncludingManifest = ListChangedResources(context, rejection.Files);
        var changedResources = changesIncludingManifest.FindAll(change => change.Name != SuspectResources.ManifestKey);
        if (changedResources.Count == 0)
        {
            return null;
        }

        var hasManifestChanged = changedResources.Count < changesIncludingManifest.Count;
        return DecideBisectionStep(context, changedResources, hasManifestChanged, rejection.Record.Error);
    }

    private static Act DecideBisectionStep(
        ServerComparison context,
        List<ChangedResource> resources,
        bool hasManifestChanged,
        string serverError
    )
    {
        // If there is no fallback configuration, hold back all changed resources, such as monitors. This tests whether the change to the
        // Prometheus or Alertmanager manifest caused the rejection. Skip the test if a resource is marked for a retry, because the test has
        // already run in that case.
        var isManifestTested = resources.Exists(resource => IsMarkedForRetry(context, resource));
        var isManifestSuspect = hasManifestChanged && !isManifestTested;
        if (!isManifestSuspect && resources.Count == 1)
        {
            var suspectsWithCulprit = MergeWithStoredSuspects(context, resources, serverError);
            return new(new ServerStep.Suspect(suspectsWithCulprit, $"record that {resources[0].Name} was rejected: {serverError}"));
        }

        var resourcesToHoldBack = isManifestSuspect ? resources : resources.Skip(resources.Count / 2).ToList();
        var description =
            $"hold back {Plural.Format(resourcesToHoldBack.Count, "changed resource")} to find the cause of this error: {serverError}";
        return new(new ServerStep.Suspect(MergeWithStoredSuspects(context, resourcesToHoldBack, error: null), description));
    }

    private static bool IsMarkedForRetry(ServerComparison context, ChangedResource resource) =>
        context.Live.Suspects.ByName.GetValueOrDefault(resource.Name) is { IsReleased: true } suspect && suspect.Digest == resource.Digest;

    /// <summary>Returns the stored suspects together with the given resources.</summary>
    private static SuspectResources MergeWithStoredSuspects(ServerComparison context, List<ChangedResource> resources, string? error)
    {
        var rejectedGitFiles = context.FilePlan.Candidates.FirstOrDefault(context.FilePlan.WasRejected);
        var gitDigestsByName = rejectedGitFiles is null ? null : context.Files.GetResourceDigests(rejectedGitFiles);
        var newSuspectsByName = new Dictionary<string, SuspectResource>();
        foreach (var (name, digest) in resources)
        {
            newSuspectsByName[name] = new(digest, context.Pods.LiveTemplateHash, error)
            {
                DigestInGit = gitDigestsByName?.GetValueOrDefault(name),
            };
        }

        return context.Live.Suspects.With(newSuspectsByName);
    }

    /// <summary>
    /// Retries the resources that the operator held back together to isolate an error. The retry starts after the servers have accepted the
    /// rest of the configuration.
    /// </summary>
    public static Act? DecideSuspectRetry(ServerComparison context) =>
        context.Live.Suspects.IsAnyUntried && AreCurrentFilesConfirmed(context)
            ? new(new ServerStep.Suspect(context.Live.Suspects.WithUntriedReleased(), "retry the group of resources that was held back"))
            : null;

    private static bool AreCurrentFilesConfirmed(ServerComparison context) =>
        (context.FilePlan.FilesToPublish ?? context.FilePlan.PreferredFiles) is { } files && context.Live.Confirmed?.Digest == files.Digest;

    /// <summary>
    /// Returns true if servers are running but no last known good configuration is stored, for example during a takeover. In that case,
    /// the operator has no previous version of any selected resource. Holding back a resource would therefore remove the resource from the
    /// running servers, or from the pods that replace them.
    /// </summary>
    private static bool IsLastKnownGoodMissing(ServerComparison context) =>
        context.Live.Confirmed is null
        && context.Live.Shards.Any(shard => shard.Replicas.Any(replica => ProcessComparison.GetAvailability(replica) != Availability.Down));

    private static List<ChangedResource> ListChangedResources(ServerComparison context, ServerFiles files)
    {
        var confirmedDigestsByName = context.Live.Confirmed is { } confirmedFiles ? context.Files.GetResourceDigests(confirmedFiles) : null;
        var changedResources = new List<ChangedResource>();
        foreach (var (name, digest) in context.Files.GetResourceDigests(files))
        {
            var hasChanged = confirmedDigestsByName?.GetValueOrDefault(name) != digest;
            if (hasChanged && context.Live.FindHoldBackReason(name, digest) is null)
            {
                changedResources.Add(new(name, digest));
            }
        }

        return changedResources;
    }

    private sealed record ChangedResource(string Name, string Digest);
}
