using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Reconcile.Modules;

/// <summary>Chooses the desired state for a cluster's next pass, from Git or from the last accepted manifest.</summary>
/// <param name="requestPass">Called after the target has changed.</param>
internal sealed class TargetSelector<TDesired, TLive, TStep>(
    ClusterDomain<TDesired, TLive, TStep> domain,
    ClusterKey cluster,
    ClusterStatus status,
    Action requestPass
)
    where TDesired : class, IDesired
    where TLive : class
    where TStep : class, IStep<TLive>
{
    private readonly Lock _watchLock = new();
    private IDisposable? _watch;
    private bool _hasEnded;
    private volatile PassTarget<TDesired>? _target;

    /// <summary>
    /// The manifest and source that <see cref="_target"/> was built from. Null if the target was rebuilt from the last accepted manifest
    /// that is stored in Kubernetes.
    /// </summary>
    private (ClusterManifest Document, ManifestRevision Source)? _applied;

    /// <summary>
    /// The Git revision that was current when the operator rebuilt <see cref="_target"/> from the last accepted manifest.
    /// </summary>
    private ManifestRevision? _acceptedSource;

    /// <summary>The target for the next pass, or null if the cluster has no desired state yet.</summary>
    public PassTarget<TDesired>? Target => _target;

    /// <inheritdoc cref="ManifestRevision.Note"/>
    public string? Note => _applied?.Source.Note;

    public void SetDesired(ClusterManifest manifest, ManifestRevision source)
    {
        ResumeStatus(source);
        SetTarget(new(domain.BuildDesired(manifest, source, _target?.Desired), source.HoldReason));
        _applied = (manifest, source.DecisionInputs);
    }

    public bool HasSameInputs(ClusterManifest manifest, ManifestRevision source) =>
        _target?.HoldReason == source.HoldReason
        && _applied is var (appliedManifest, appliedSource)
        && appliedManifest.Equals(manifest)
        && appliedSource.LeadsToSameDecisions(source);

    /// <inheritdoc cref="IClusterControl.KeepAccepted"/>
    public bool KeepAccepted(ManifestRevision source)
    {
        ResumeStatus(source);

        // The last valid manifest is in memory unless the operator has restarted. After a restart, read the copy that is stored in
        // Kubernetes.
        var desired = _target?.Desired;
        var isInMemory = _applied is not null || _acceptedSource?.LeadsToSameDecisions(source) == true;
        if (!isInMemory)
        {
            desired = domain.LoadAccepted(cluster, source) ?? desired;
            _acceptedSource = source.DecisionInputs;
        }
        else if (
            _applied is var (manifest, appliedSource)
            && !source.Approvals.Union(manifest.Approvals).SequenceEqual(appliedSource.Approvals)
        )
        {
            // A repair may need the approval, so it must not wait for the newer manifest.
            var approvedSource = appliedSource with
            {
                Approvals = [.. source.Approvals.Union(manifest.Approvals)],
                ReadStoredReport = source.ReadStoredReport,
                RecordedStatus = source.RecordedStatus,
            };
            desired = domain.BuildDesired(manifest, approvedSource, desired);
            _applied = (manifest, approvedSource.DecisionInputs);
        }

        if (desired is null)
        {
            if (source.HoldReason is { } blocker)
            {
                status.PublishMissingManifest(blocker);
            }

            return false;
        }

        var isSameTarget = _target is { } target && target.Desired == desired && target.HoldReason == source.HoldReason;
        if (!isSameTarget)
        {
            SetTarget(new(desired, source.HoldReason) { Policy = _applied is null ? source.Policy : null });
        }

        return true;
    }

    /// <summary>Permanently stops watching the objects that the desired state references.</summary>
    public void StopWatching()
    {
        lock (_watchLock)
        {
            _hasEnded = true;
            _watch?.Dispose();
            _watch = null;
        }
    }

    /// <summary>
    /// Initializes the status from the last status in Git, so that the cluster's UID is preserved even if no reconcile pass succeeds.
    /// </summary>
    private void ResumeStatus(ManifestRevision source)
    {
        if (status.Report is not null)
        {
            return;
        }

        if (source.ReadStoredReport() is { } storedReport)
        {
            status.Restore(storedReport);
        }
        else if (source.RecordedStatus is { } recordedStatus)
        {
            status.Restore(
                ClusterReport.CreateUnobserved(cluster, recordedStatus.Revision) with
                {
                    Uid = recordedStatus.Uid,
                    NextMember = recordedStatus.NextMember,
                }
            );
        }
    }

    private void SetTarget(PassTarget<TDesired> target)
    {
        _target = target;
        WatchReferences(target.Desired);
        requestPass();
    }

    private void WatchReferences(TDesired desired)
    {
        lock (_watchLock)
        {
            if (_hasEnded)
            {
                return;
            }

            // Start the new watch before stopping the old watch, so that no change is missed in between.
            var previousWatch = _watch;
            _watch = domain.WatchReferences(desired);
            previousWatch?.Dispose();
        }
    }
}
