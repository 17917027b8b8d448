using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>Decides which health problems a change can cause. A change whose edits are unknown can cause any problem.</summary>
internal sealed class ChangeScope
{
    private readonly ManifestDigest _desired;
    private readonly bool _hasBaseConfig;

    /// <summary>The other manifests that the cluster has had during the rollout. Empty if they are unknown.</summary>
    private readonly List<ManifestDigest> _earlierManifests;

    /// <param name="baseManifest">The cluster's manifest in the base revision, or null if it has none.</param>
    public ChangeScope(RolloutMember member, ClusterManifest? baseManifest, ClusterManifest desired)
    {
        _desired = ManifestDigest.FromManifest(desired);
        _hasBaseConfig = desired.HasBaseResource;

        // The report of a cluster that is behind describes edits that the newest revision may have reverted.
        var runningManifest = member.IsBehind ? member.RunningManifest.Value : _desired;
        if (baseManifest is null || runningManifest is null)
        {
            _earlierManifests = [];
            return;
        }

        ManifestDigest?[] manifests = [ManifestDigest.FromManifest(baseManifest), member.SettledManifest, runningManifest];
        _earlierManifests = [.. manifests.OfType<ManifestDigest>().Where(manifest => manifest.Spec != _desired.Spec)];
    }

    /// <summary>True if the change can alter the server's load, its series, or the alerts and notifications that it sends.</summary>
    public bool CanAlterServerWorkload => DiffersFromEarlierManifest(_desired.EqualsExceptForWording);

    public bool CanCauseProblem(HealthCheck check, HealthProblem problem)
    {
        var resource = problem.Resource ?? problem.ReceiverConfig;
        var editsResource = resource is not null && DiffersFromEarlierManifest(manifest => _desired.HasSameResource(resource, manifest));
        if (editsResource || DiffersFromEarlierManifest(_desired.HasSameOwnFields))
        {
            return true;
        }

        return DependsOnOtherResources(check, problem) && CanAlterServerWorkload;
    }

    /// <summary>
    /// The series of any monitor or rule can break another rule, or make a destination reject its requests. A scrape job depends only on
    /// its monitor. A receiver gets alerts only from the routes of its own AlertmanagerConfig, unless that is the base configuration.
    /// </summary>
    private bool DependsOnOtherResources(HealthCheck check, HealthProblem problem)
    {
        var isOfScrapeJob = check == HealthCheck.Targets || check == HealthCheck.Scrapes;
        var isOfIsolatedReceiver = problem.ReceiverConfig is not null && !_hasBaseConfig;
        var isIndependent = isOfScrapeJob || isOfIsolatedReceiver || problem.DependsOnlyOnServer;
        return !isIndependent;
    }

    private bool DiffersFromEarlierManifest(Predicate<ManifestDigest> isSame) =>
        _earlierManifests.Count == 0 || !_earlierManifests.TrueForAll(isSame);
}
