using GitOpsOperator.Reconcile.Applied;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Status.History;

namespace GitOpsOperator.Operator.Applied;

/// <summary>What the operator knows about a cluster at the start of an evaluation.</summary>
/// <param name="Resource">Null if the cache has no object.</param>
/// <param name="IsRunning">True if the cluster has workloads that an applied object created.</param>
internal sealed record AppliedFacts(CustomObject? Resource, AppliedRecord? Record, ClusterOwners Owners, bool IsRunning)
{
    /// <summary>The reason why the object or its record may be outdated, or null.</summary>
    public Blocker? Staleness { get; init; }

    /// <summary>The cluster's UID in <see cref="BackedUpClusters"/>, or null.</summary>
    public string? BackedUpUid { get; init; }
}

/// <summary>Hands one applied object to its cluster's loop, and deletes the cluster after the object.</summary>
internal sealed class AppliedCluster(AppliedKind kind, ClusterKey key, AppliedContext context)
{
    /// <summary>Matches no cluster, so the loop only reports the real UID.</summary>
    private const string UnknownUid = "unknown";

    private const string ReapplyAdvice = "Apply the object again. Until then, the cluster keeps running with its last accepted spec";

    private AppliedManifest? _parsed;

    private (string? Revision, Blocker? Hold, string? Note)? _lastHandover;

    private (string? Uid, long At)? _firstSeen;

    /// <summary>The UID of an object that disappeared with its CRD. The API server need not be asked again.</summary>
    private string? _lostWithDefinition;

    public Claim Claim { get; private set; } = new Claim.Foreign();

    /// <summary>True if this source runs the cluster's loop.</summary>
    public bool IsManaged { get; private set; }

    /// <summary>The reason why the cluster does not use the current object, or null.</summary>
    public Blocker? Hold { get; private set; }

    public AppliedManifest? Manifest => Claim is Claim.Granted ? _parsed : null;

    /// <summary>A missing object has no status, so its hold becomes a warning of the source.</summary>
    public ImmutableArray<Finding> Findings =>
        this is { IsManaged: true, Claim: Claim.Foreign, Hold: { } hold }
            ? [new(FindingSeverity.Warning, new(AppliedManifest.GetPath(kind.Kind, key), 1, 1), Field: "", hold.Reason, hold.Rule, key)]
            : Manifest?.Findings ?? [];

    private ManifestPolicy Policy => context.Source.Policy;

    private ClusterReport? Report => context.State.Clusters.Find(AppliedSource.Name, key);

    public async Task EvaluateAsync(AppliedFacts facts, CancellationToken cancellationToken)
    {
        IsManaged = facts.Owners.FindManager(key) == AppliedSource.Name;
        _lastHandover = IsManaged ? _lastHandover : null;
        ForgetBackupsAfterTombstone(facts);
        if (facts.Staleness is { } staleness)
        {
            KeepAccepted(facts with { IsRunning = facts.IsRunning && facts.Record is not null }, staleness);
            return;
        }

        if (facts.Resource is not { } resource)
        {
            (Claim, _parsed) = (new Claim.Foreign(), null);
            await FollowAbsenceAsync(facts, cancellationToken);
            return;
        }

        var claimFacts = CreateClaimFacts(facts);
        Claim = kind.IsForThisOperator(resource) ? ClaimRules.Decide(resource, claimFacts) : new Claim.Foreign();
        await RequestPollsOnceAsync(resource.Uid(), Claim, claimFacts, cancellationToken);
        if (Claim is Claim.Granted)
        {
            await FollowObjectAsync(resource, facts, claimFacts.IsNamedByGit, cancellationToken);
            return;
        }

        await ReleaseAsync(facts, cancellationToken);
        Hold = (Claim as Claim.Waiting)?.Blocker;
    }

    /// <summary>Keeps a running cluster at its last accepted object. A new cluster gets no loop, so that it has no owner yet.</summary>
    public void KeepAccepted(AppliedFacts facts, Blocker hold)
    {
        Hold = hold;
        if (!IsManaged && !facts.IsRunning)
        {
            return;
        }

        // Even an invalid object withdraws a deletion.
        var isDesired = facts.Record is { IsDeleted: false } || facts.Resource is not null;
        if (isDesired && facts.Record is { } record && Read(record.Resource) is { Manifest: not null } accepted)
        {
            HandOver(accepted, facts, hold);
        }
        else if (RecordHandover(revision: null, hold))
        {
            context.Supervisor.KeepAcceptedManifest(key, AppliedSource.Name, context.Source with { HoldReason = hold });
        }
    }

    /// <summary>Only the user's own tombstone counts, because the deletion of a namespace also deletes the object.</summary>
    private void ForgetBackupsAfterTombstone(AppliedFacts facts)
    {
        var tombstone = facts.Record?.Resource.GetAnnotation(ClusterManifest.TombstoneAnnotation);
        if (tombstone is not null && tombstone == facts.BackedUpUid && Report is { IsDeleted: true })
        {
            context.BackedUp.Forget(key);
        }
    }

    private ClaimFacts CreateClaimFacts(AppliedFacts facts)
    {
        var recordedOwner = facts.Owners.FindOrigin(key) is { } origin
            ? context.Scopes.FindOwningScope(origin, key)?.Name ?? origin.Repository
            : null;

        // A cluster that has been deleted is no reason to accept a mirror or a copy.
        recordedOwner = recordedOwner == AppliedSource.Name && facts is { IsRunning: false, Record: null } ? null : recordedOwner;
        var repositories = context
            .Repositories.Where(scope => scope.Name == recordedOwner || scope.Policy.Allows(kind.Kind.Name, key.Namespace))
            .Select(scope => (Snapshot: context.State.Repositories[scope.Name], context.State.Clusters.IsFullyListed(scope.Name)))
            .ToList();
        var seenAt = _firstSeen is var (uid, at) && uid == facts.Resource?.Uid() ? at : context.Time.GetTimestamp();
        return new(key, facts.Owners.FindManager(key), recordedOwner, kind.EnabledAt, repositories, seenAt);
    }

    /// <param name="uid">The object's UID, or null if the operator has seen its absence.</param>
    private async Task RequestPollsOnceAsync(string? uid, Claim? claim, ClaimFacts facts, CancellationToken cancellationToken)
    {
        var isNew = _firstSeen != (uid, facts.SeenAt);

        // An object that is claimed later, for example after an annotation, needs a new poll.
        _firstSeen = claim is Claim.Foreign or Claim.Ignored ? null : (uid, facts.SeenAt);
        foreach (var (repository, _) in isNew && claim is Claim.Waiting ? facts.Repositories : [])
        {
            await context.Hints.RequestPollAsync(repository.Name, cancellationToken);
        }
    }

    private async Task FollowObjectAsync(CustomObject resource, AppliedFacts facts, bool isNamedByGit, CancellationToken cancellationToken)
    {
        // Git's leftovers could make the spec invalid, so they are removed first.
        resource = await kind.ReleaseSpecAsync(resource, cancellationToken);
        context.State.Applied.References[key] = kind.CreateReference(resource);
        var isUnchanged = _parsed?.Revision == AppliedManifest.ComputeRevision(kind.Kind, resource);
        var manifest = _parsed = isUnchanged ? _parsed! : Read(resource);
        Task WriteRecordAsync(AppliedRecord record) =>
            context.Records.WriteIfChangedAsync(record with { KeepsCluster = record.KeepsCluster || isNamedByGit }, cancellationToken);
        if (manifest.Rejection is { } rejection)
        {
            KeepAccepted(facts, rejection);
            if (!isUnchanged && !IsManaged)
            {
                var reason = ConditionReason.FromRule(rejection.Rule);
                context.Notify(new(key, ClusterEventKind.DocumentRefused, reason, $"{rejection.Reason}. {rejection.Remediation}"));
            }

            if (facts.Record is { IsRestored: false } accepted)
            {
                await WriteRecordAsync(accepted.Follow(resource, isValid: false));
            }

            return;
        }

        // The record must come first. With an older record, a deletion could follow settings that the user has withdrawn.
        await kind.ClaimAsync(resource, cancellationToken);
        var previous = facts.Record ?? CreateFirstRecord(resource, facts);
        var current = previous with { EnabledAt = kind.EnabledAt, ClusterUid = Report?.Uid ?? previous.ClusterUid };
        await WriteRecordAsync(current.Follow(resource, isValid: true));
        Hold = null;
        HandOver(manifest, facts, hold: null);
    }

    private AppliedRecord CreateFirstRecord(CustomObject resource, AppliedFacts facts)
    {
        if (context.Records.FindDamage(key) is { } damage)
        {
            context.Notify(new(key, ClusterEventKind.Warning, "RecordDamaged", $"{damage}, so the operator records the object again"));
        }

        var isAdopted = facts.IsRunning || facts.Owners.FindOrigin(key) is { Repository: not AppliedSource.Url };
        return new(key.Domain, resource, kind.EnabledAt, ClusterUid: null, IsDeleted: false) { KeepsCluster = isAdopted };
    }

    private async Task FollowAbsenceAsync(AppliedFacts facts, CancellationToken cancellationToken)
    {
        var isOwned = IsManaged || (facts.Owners.FindManager(key) is null && facts.Owners.FindOrigin(key)?.Repository == AppliedSource.Url);
        if (isOwned && facts.Record is { IsDeleted: false, IsRestored: false } stored && kind.LastSeen.TryGetValue(key, out var lastSeen))
        {
            // The deletion may wait until after a restart, which must not lose the object's last edit.
            facts = facts with { Record = stored.Follow(lastSeen, Read(lastSeen).Manifest is not null) };
            await context.Records.WriteIfChangedAsync(facts.Record, cancellationToken);
        }

        if (isOwned && facts.Record is { IsDeleted: false } accepted && await HoldForGitAsync(accepted, facts, cancellationToken))
        {
            return;
        }

        var doubt = facts.Record is not null && isOwned ? await FindDoubtAsync(facts.Record, cancellationToken) : null;
        doubt ??= facts.Record is null ? context.Records.FindDamage(key) : null;
        if (isOwned && doubt is null && facts.Record is { } record)
        {
            await DeleteClusterAsync(record with { IsDeleted = true }, facts, cancellationToken);
        }
        else if (isOwned && doubt is not null && facts.IsRunning)
        {
            KeepAccepted(
                facts,
                new(ReconcileBlockers.ManifestUnread, $"the {kind.Kind.Name} object is missing, but {doubt}", ReapplyAdvice)
            );
        }
        else
        {
            await ReleaseAsync(facts, cancellationToken);
        }
    }

    /// <summary>Returns true while the missing object may be part of a move to Git.</summary>
    private async Task<bool> HoldForGitAsync(AppliedRecord record, AppliedFacts facts, CancellationToken cancellationToken)
    {
        var claimFacts = CreateClaimFacts(facts);
        var wait = ClaimRules.FindReasonToWait(claimFacts);
        await RequestPollsOnceAsync(uid: null, wait, claimFacts, cancellationToken);
        if (claimFacts.IsNamedByGit && !record.IsRestored)
        {
            var reason = $"the {kind.Kind.Name} object is missing, but a repository has a manifest for the cluster";
            const string Fix = $"To complete the move, annotate a valid manifest with {AppliedSource.Annotation}: Git";
            KeepAccepted(facts, new(ReconcileBlockers.ManifestUnread, reason, Fix));
            await context.Records.WriteIfChangedAsync(record with { KeepsCluster = true }, cancellationToken);
        }
        else if (wait is not null && (wait.Blocker.Kind != ReconcileBlockers.Waiting || !IsManaged))
        {
            KeepAccepted(facts, wait.Blocker with { Reason = $"the {kind.Kind.Name} object is missing, but {wait.Blocker.Reason}" });
        }

        return wait is not null;
    }

    /// <summary>Returns the reason why the missing object does not show that a user wants to stop the cluster, or null.</summary>
    private async Task<string?> FindDoubtAsync(AppliedRecord record, CancellationToken cancellationToken)
    {
        if (record.IsRestored)
        {
            return "its record was restored from a backup";
        }

        if (record.EnabledAt != kind.EnabledAt)
        {
            return "it disappeared while applied objects were disabled";
        }

        if (record.IsDeleted)
        {
            return null;
        }

        var absence =
            _lostWithDefinition == record.Resource.Uid()
                ? Absence.DefinitionDeleted
                : await kind.ExplainAbsenceAsync(record.Resource, cancellationToken);
        _lostWithDefinition = absence == Absence.DefinitionDeleted ? record.Resource.Uid() : null;
        return absence switch
        {
            Absence.ObjectDeleted => null,
            Absence.DefinitionDeleted => $"it may have been deleted together with the CRD {kind.DefinitionName}",
            _ => "the API server has not confirmed its deletion",
        };
    }

    private async Task DeleteClusterAsync(AppliedRecord record, AppliedFacts facts, CancellationToken cancellationToken)
    {
        var clusterUid = Report?.Uid ?? record.ClusterUid ?? UnknownUid;
        if (record.CreateDeletion(clusterUid, Policy) is not { } deletion)
        {
            await ReleaseAsync(facts, cancellationToken);
            return;
        }

        await context.Records.WriteIfChangedAsync(record, cancellationToken);
        var manifest = Read(deletion);
        if (manifest.Rejection is { } rejection)
        {
            const string Fix = "Permit the object in appliedObjects.allow until the cluster has stopped";
            KeepAccepted(facts, new(rejection.Kind, $"cannot stop the cluster of the deleted object, because {rejection.Reason}", Fix));
            return;
        }

        if (facts is { IsRunning: true, Record.IsDeleted: false } && !manifest.Manifest!.DeletesVolumes)
        {
            const string Effect = "so the pods stop. The PVCs remain, and applying the object again resumes the cluster";
            context.Notify(new(key, ClusterEventKind.Step, "ObjectDeleted", $"the {kind.Kind.Name} object was deleted, {Effect}"));
        }

        Hold = null;
        HandOver(manifest, facts, hold: null);

        // A cluster whose names other objects had taken never started, so it has nothing to stop.
        var report = context.State.Clusters.IsPending(key) || Report?.Revision != manifest.Revision ? null : Report;
        if (report?.Phase == ClusterPhase.Converged || (report?.Blocker?.Kind == ReconcileBlockers.ForeignObjects && !facts.IsRunning))
        {
            ForgetBackupsAfterTombstone(facts);
            await ReleaseAsync(facts, cancellationToken);
        }
    }

    private async Task ReleaseAsync(AppliedFacts facts, CancellationToken cancellationToken)
    {
        if (facts.Record is not null)
        {
            await context.Records.DeleteAsync(key, cancellationToken);
        }

        (IsManaged, Hold) = (false, null);
    }

    private void HandOver(AppliedManifest applied, AppliedFacts facts, Blocker? hold)
    {
        if (!RecordHandover(applied.Revision, hold))
        {
            return;
        }

        var manifest = applied.Manifest!;
        var revision = context.Source with
        {
            Commit = applied.Revision,
            Approvals = manifest.Approvals,
            RecordedStatus = facts.BackedUpUid is { } uid ? new(uid, NextMember: null) : null,
            HoldReason = hold,
            Note = _lastHandover?.Note,
        };
        var origin = new ClusterOrigin(AppliedSource.Url, manifest.Entry.Path);
        var isOriginOutdated = facts.Owners.FindOrigin(key) is { } recordedOrigin && recordedOrigin != origin;
        IsManaged = context.Supervisor.AssignManifestUnlessOwnedElsewhere(
            AppliedSource.Name,
            manifest,
            revision,
            isOriginOutdated ? origin : null
        );
    }

    /// <summary>Returns false if the loop already has these inputs. Repeating them would end its backoff after a failure.</summary>
    private bool RecordHandover(string? revision, Blocker? hold)
    {
        var handover = (revision, hold, context.Windows.FindDenial(key)?.Reason);
        var hasChanged = _lastHandover != handover;
        (_lastHandover, IsManaged) = (handover, true);
        return hasChanged;
    }

    private AppliedManifest Read(CustomObject resource) => AppliedManifest.Read(kind.Kind, resource, Policy);
}
