using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Reconcile.Decisions;

/// <summary>Rules that block changes to any kind of cluster.</summary>
public static class ReconcileBlockers
{
    /// <summary>The change would lose or expose data.</summary>
    /// <remarks>Add the <see href="../git/approvals.md">approval</see> from the message, or revert the change.</remarks>
    public static readonly BlockerRule NeedsApproval = new("needs-approval");

    /// <summary>Starts the reason of a missing approval. A plan omits it when it quotes that reason for a revert.</summary>
    public const string DataLossPrefix = "this change cannot be undone: ";

    /// <summary>The newest manifest is invalid or ambiguous, so the last accepted manifest stays in effect.</summary>
    /// <remarks>Fix the error in the message.</remarks>
    public static readonly BlockerRule ManifestUnusable = new("document-unusable");

    /// <summary>The operator has not read the cluster's repository since startup, so it uses the last accepted manifest.</summary>
    /// <remarks>Fix the error that the repository's status shows.</remarks>
    public static readonly BlockerRule ManifestUnread = new("document-unread");

    /// <summary>
    /// The newest manifest is unusable, and <c>allow</c> forbids the next step for the last accepted manifest. Members keep running.
    /// </summary>
    /// <remarks>Use a manifest that <c>allow</c> permits, or change <c>allow</c>.</remarks>
    public static readonly BlockerRule AcceptedNotAllowed = new("accepted-not-allowed");

    /// <summary>The change is now riskier, or would stop earlier, than its reviewed plan.</summary>
    /// <remarks>
    /// Wait for the cluster to recover. To proceed sooner, read the pull request's comment, and merge another change to the manifest.
    /// </remarks>
    public static readonly BlockerRule WorseThanReviewed = new("worse-than-reviewed");

    /// <summary>The cluster has drifted from its manifest, and the mode is <c>report</c>.</summary>
    /// <remarks>Set the mode to <c>correct</c>, or revert the drift manually.</remarks>
    public static readonly BlockerRule ReportOnly = new("report-only");

    /// <summary>Objects with this cluster's names belong to another operator, or were created manually.</summary>
    /// <remarks>
    /// If you changed <c>operatorId</c>, restore it. Otherwise, choose another cluster name, and do not delete the running workloads.
    /// </remarks>
    public static readonly BlockerRule ForeignObjects = new("foreign-objects");

    /// <summary>
    /// The remediation for objects that belong to another owner. The text first covers the case in which this operator created the objects
    /// under a previous <c>operatorId</c>.
    /// </summary>
    public const string ForeignObjectsRemediation =
        "Do not delete the objects, because they may be in use. "
        + "If you changed operatorId, restore its previous value in the operator's configuration. "
        + "If another operator manages the objects, remove this manifest. Otherwise, choose a different metadata.name";

    /// <summary>Another operator still manages StatefulSets with this cluster's name.</summary>
    /// <remarks>
    /// To <see href="../monitoring/migration.md">migrate the cluster</see>, pause the other operator's custom resource. Do not delete it.
    /// </remarks>
    public static readonly BlockerRule OtherOperatorActive = new("other-operator-active");

    /// <summary>
    /// The operator cannot query a ready replica, so it restarts no other replica. It needs a response of at most 64 MiB, without
    /// credentials.
    /// </summary>
    /// <remarks>
    /// Check NetworkPolicies and any <see href="../platforms.md#service-meshes">service mesh</see>. For a certificate error, follow the
    /// message.
    /// </remarks>
    public static readonly BlockerRule ReplicaUnreachable = new("replica-unreachable");

    /// <summary>
    /// The data cannot move to the specified storage. Prometheus volumes can only grow, and etcd volumes must be persistent and fit the
    /// data.
    /// </summary>
    /// <remarks>Revert <c>spec.storage</c>, or create a second cluster.</remarks>
    public static readonly BlockerRule StorageChange = new("storage-change");

    /// <summary>The manifest has changed while the cluster is hibernating.</summary>
    /// <remarks>To apply the change, set <c>spec.hibernate</c> to <c>false</c>.</remarks>
    public static readonly BlockerRule Hibernating = new("hibernating");

    /// <summary>PVCs of a hibernating cluster were deleted or have lost their PersistentVolumes.</summary>
    /// <remarks>Restore the PVCs with their labels, or set <c>spec.hibernate</c> to <c>false</c> to start a repair or a recovery.</remarks>
    public static readonly BlockerRule VolumesMissing = new("volumes-missing");

    /// <summary>The snapshot before hibernation, or before a change of etcd's version, has failed. The members keep running.</summary>
    /// <remarks>Fix the problem in the message, or revert the change. For etcd, delete the pod <c>NAME-snapshot</c> to try again.</remarks>
    public static readonly BlockerRule SnapshotFailed = new("snapshot-failed");

    /// <summary>The manifest is applied, but its bucket receives no backup or no WAL. The cluster keeps serving.</summary>
    /// <remarks>Correct <c>spec.backup.s3</c>, or fix the cause in the message.</remarks>
    public static readonly BlockerRule BackupStore = new("backup-store");

    /// <summary>The cluster's namespace does not exist.</summary>
    /// <remarks>Create the namespace, or change <c>metadata.namespace</c>.</remarks>
    public static readonly BlockerRule NamespaceMissing = new("namespace-missing");

    /// <summary>The API server denied a write because of a missing permission, a quota or a policy.</summary>
    /// <remarks>Grant the permission, or change the quota or policy in the message.</remarks>
    public static readonly BlockerRule WriteForbidden = new("write-forbidden");

    /// <summary>Kubernetes rejected a generated object, or a Valkey server rejected its settings.</summary>
    /// <remarks>Follow the message, or fix the manifest.</remarks>
    public static readonly BlockerRule WriteRefused = new("write-refused");

    /// <summary>
    /// A pod keeps running, because its replacement has not passed the <see href="../git/restart-checks.md">restart checks</see>.
    /// </summary>
    /// <remarks>Correct or revert the change, or provide the missing image, object or node.</remarks>
    public static readonly BlockerRule ReplacementCannotStart = new("replacement-cannot-start");

    /// <summary>A <see href="../git/removed-manifests.md#delete-a-cluster">tombstone</see> does not have this cluster's UID.</summary>
    /// <remarks>Use the UID from the message, or remove the tombstone.</remarks>
    public static readonly BlockerRule TombstoneOfAnotherUid = new("tombstone-of-another-uid");

    /// <summary>A setting that was added to a live object would make the next step destroy data.</summary>
    /// <remarks>Remove the setting with the command that <c>gitops-operator diff</c> shows.</remarks>
    public static readonly BlockerRule DestructiveSetting = new("destructive-setting");

    public const string RemoveSettingRemediation =
        "Remove the setting with the command that `gitops-operator diff` shows. The operator then resumes automatically";

    /// <summary>The plan cannot continue until the event named in the message occurs.</summary>
    /// <remarks>No action is needed.</remarks>
    public static readonly BlockerRule Waiting = new("waiting");

    /// <summary>An error occurred while the operator was observing or changing the cluster.</summary>
    /// <remarks>Check the operator's log. The operator retries with backoff.</remarks>
    public static readonly BlockerRule PassFailed = new("pass-failed");

    /// <summary>An internal error prevents a plan. Repairs and changes continue, but are not compared with their reviewed plans.</summary>
    /// <remarks>Report the error from the operator's log as a bug.</remarks>
    public static readonly BlockerRule PlanFailed = new("plan-failed");

    /// <summary>A change would immediately reject all plaintext clients, all TLS clients, or all clients without a user.</summary>
    /// <remarks>
    /// First set <c>tls.client.mode: Allowed</c>, and migrate the clients. For <see href="../etcd/authentication.md">etcd's
    /// authentication</see>, first add a user named <c>client</c>.
    /// </remarks>
    public static readonly BlockerRule ClientsCutOff = new("clients-cut-off");

    /// <summary>
    /// Extends a blocker with the repairs that the allow settings forbid while the cluster uses its last accepted manifest. The user
    /// is therefore warned before such a repair is needed.
    /// </summary>
    /// <param name="blocker">The reason why the newest manifest is not active.</param>
    public static Blocker WithForbiddenRepairs(Blocker blocker, PolicyViolations violations)
    {
        var violation = violations.Cluster ?? violations.Pods;
        if (violation is null)
        {
            return blocker;
        }

        var effect = violations.Cluster is null
            ? "the operator cannot replace lost members, recreate StatefulSets or create any other pods from that manifest"
            : "the operator cannot repair or create any objects for this cluster";
        return blocker with
        {
            Remediation =
                $"{blocker.Remediation}. In the last accepted manifest, {violation.Field} violates the operator's "
                + $"allow settings, so {effect}",
        };
    }

    public static Blocker CreateNotAllowedBlocker(string description, Finding violation) =>
        new(
            AcceptedNotAllowed,
            $"{description} is blocked, because the last accepted manifest violates the operator's allow settings: "
                + $"{violation.Field}: {violation.Message}",
            "Change the manifest to comply with the allow settings, or change those settings in the operator's configuration. "
                + "Until then, the operator does not change running workloads"
        );
}
