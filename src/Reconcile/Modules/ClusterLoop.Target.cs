using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Reconcile.Modules;

// Chooses the desired state for the next pass, from Git or from the last accepted manifest.
internal sealed partial class ClusterLoop<TDesired, TLive, TStep>
{
    private readonly Lock _watchLock = new();
    private IDisposable? _watch;
    private bool _hasEnded;

    /// <summary>
    /// The manifest and source that <see cref="_target"/> was built from. Null if the target was rebuilt from the last accepted manifest
    /// that is stored in Kubernetes.
    /// </summary>
    private (ClusterManifest Document, ManifestRevision Source)? _applied;

    /// <summary>
    /// The Git revision that was current when the operator rebuilt <see cref="_target"/> from the last accepted manifest.
    /// </summary>
    private ManifestRevision? _acceptedSource;

    public bool SetDesired(ClusterManifest manifest, ManifestRevision source)
    {
        // Skip the reconcile pass if the commit does not affect this cluster, which is the usual case. After a failed pass, run a pass
        // anyway, because the cause of the failure may have been fixed.
        if (IsCurrent && _lastPass is not null && HasSameInputs(manifest, source))
        {
            return false;
        }

        ResumeStatus(source);
        SetTarget(new(_domain.BuildDesired(manifest, source, _target?.Desired), source.HoldReason));
        _applied = (manifest, source.DecisionInputs);
        return true;
    }

    private bool HasSameInputs(ClusterManifest manifest, ManifestRevision source) =>
        _target?.HoldReason == source.HoldReason
        && _applied is var (appliedManifest, appliedSource)
        && appliedManifest.Equals(manifest)
        && appliedSource.LeadsToSameDecisions(source);

    public bool KeepAccepted(ManifestRevision source)
    {
        ResumeStatus(source);

        // The last valid manifest is in memory unless the operator has restarted. After a restart, read the copy that is stored in
        // Kubernetes.
        var desired = _target?.Desired;
        var isInMemory = _applied is not null || _acceptedSource?.LeadsToSameDecisions(source) == true;
        if (!isInMemory)
        {
            desired = _domain.LoadAccepted(_cluster, source) ?? desired;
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
            desired = _domain.BuildDesired(manifest, approvedSource, desired);
            _applied = (manifest, approvedSource.DecisionInputs);
        }

        if (desired is null)
        {
            if (source.HoldReason is { } blocker)
            {
                _status.PublishMissingManifest(blocker);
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

    /// <summary>
    /// Initializes the status from the last status in Git, so that the cluster's UID is preserved even if no reconcile pass succeeds.
    /// </summary>
    private void ResumeStatus(ManifestRevision source)
    {
        if (_status.Report is not null)
        {
            return;
        }

        if (source.ReadStoredReport() is { } storedReport)
        {
            _status.Restore(storedReport);
        }
        else if (source.RecordedStatus is { } recordedStatus)
        {
            _status.Restore(
                ClusterReport.CreateUnobserved(_cluster, recordedStatus.Revision) with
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
        _requests.Notify();
    }

    /// <summary>Watches the objects that the desired state references. Passing null stops watching permanently.</summary>
    private void WatchReferences(TDesired? desired)
    {
        lock (_watchLock)
        {
            // Start the new watch before stopping the old watch, so that no change is missed in between.
            var previousWatch = _watch;
            _hasEnded |= desired is null;
            _watch = desired is null || _hasEnded ? null : _domain.WatchReferences(desired);
            previousWatch?.Dispose();
        }
    }
}
