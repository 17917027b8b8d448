using System.Security.Cryptography;
using GitOpsOperator.Domains.Etcd.Planning.Ownership;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Engine.Contract;

namespace GitOpsOperator.Domains.Etcd;

public sealed partial class EtcdDomain
{
    internal static EtcdDesired CreateDesired(OwnerId owner, EtcdClusterManifest manifest, ManifestRevision revision)
    {
        var manifestVersion = new AcceptedSpec(revision.Commit, manifest.Entry.Path, manifest.Entry.Line, manifest.BlobId, manifest.Spec);
        var nextMemberName = revision.RecordedStatus?.NextMember;
        var nextMemberIndex = nextMemberName is null ? null : new EtcdNames(manifest.Key).ParseMemberIndex(nextMemberName);
        return new(manifest.Key, owner, revision.Repository, manifestVersion, GenerateIncarnation())
        {
            ThirdPartyOperatorName = manifest.WrittenFor,
            RepositoryMode = revision.Mode,
            Reviewed = revision.ReviewedPlan,
            Tombstone = manifest.Tombstone,
            Approvals = manifest.Approvals,
            RestartBefore = manifest.RestartBefore,
            RepositoryApprovals = revision.Approvals,
            KnownUid = revision.RecordedStatus?.Uid,
            KnownNextIndex = nextMemberIndex,
            StatusReadError = revision.StatusReadError,
            Import = CreateImportRequest(manifest, revision),
        };
    }

    private static RequestedImport? CreateImportRequest(EtcdClusterManifest manifest, ManifestRevision revision)
    {
        if (manifest.Spec.ImportFrom is not { } externalCluster)
        {
            return null;
        }

        return new(
            externalCluster,
            url => manifest.Policy.AllowsImport(url, isManifestMerged: !revision.IsProposal),
            manifest.Policy.Option
        );
    }

    protected override EtcdDesired BuildDesired(ClusterManifest manifest, ManifestRevision manifestRevision, EtcdDesired? previousDesired)
    {
        var fromManifest = CreateDesired(Services.Owner, (EtcdClusterManifest)manifest, manifestRevision)
            .WithEarlierVersionsFrom(previousDesired);

        // The import settings in a pull request are not trusted yet, so observe the cluster with the settings from the merged manifest.
        var trustedImport = manifestRevision.IsProposal && previousDesired is not null ? previousDesired.Import : fromManifest.Import;
        var desired = fromManifest with { OperatorNamespace = Services.Namespace, Defaults = _defaults, Import = trustedImport };
        return manifestRevision.IsDraft ? WithAcceptedSourceIfUnchanged(desired) : desired;
    }

    private EtcdDesired WithAcceptedSourceIfUnchanged(EtcdDesired desired)
    {
        var acceptedVersion = _recordReader.FindRecord(desired.Cluster)?.Accepted;
        return acceptedVersion is not null && acceptedVersion.Spec == desired.Spec ? desired with { Source = acceptedVersion } : desired;
    }

    protected override EtcdDesired? LoadAcceptedDesired(ClusterKey cluster, ManifestRevision manifestRevision)
    {
        if (_recordReader.FindRecord(cluster) is not { } record)
        {
            return null;
        }

        // If the cluster's status could not be read from Git, assume that the cluster was suspended. This prevents the operator from
        // resuming the cluster by accident.
        var wasSuspended = manifestRevision.StatusReadError is not null || manifestRevision.RecordedStatus is { IsSuspended: true };
        var desired = EtcdDesired.FromRecord(
            cluster,
            Services.Owner,
            manifestRevision.Repository,
            record,
            wasSuspended,
            GenerateIncarnation()
        );
        if (desired is null)
        {
            return null;
        }

        return desired with
        {
            RepositoryMode = manifestRevision.Mode,
            RepositoryApprovals = manifestRevision.Approvals,
            KnownUid = manifestRevision.RecordedStatus?.Uid,
            OperatorNamespace = Services.Namespace,
            Defaults = _defaults,
        };
    }

    protected override EtcdLive WithRestrictions(EtcdDesired desired, EtcdLive live)
    {
        var marked = live.Refusals.Aggregate(live, RefusalFacts.Add);
        return live.Policy is { } policy ? new EtcdPolicy(policy, desired, marked).MarkRefusedObjects(EtcdHashes.Rendered) : marked;
    }

    private static string GenerateIncarnation() => Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(8));
}
