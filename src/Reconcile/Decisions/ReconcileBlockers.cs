using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Reconcile.Decisions;

/// <summary>Rules that block changes to any kind of cluster.</summary>
public static class ReconcileBlockers
{
    /// <summary>The change would lose or expose data, and the manifest does not contain an approval for this exact change.</summary>
    /// <remarks>
    /// Add the annotation shown in the message (see <see href="../git/approvals.md">approvals</see>), or revert the change.
    /// </remarks>
    public static readonly BlockerRule NeedsApproval = new("needs-approval");

    /// <summary>Starts the reason of a missing approval. A plan omits it when it quotes that reason for a revert.</summary>
    public const string DataLossPrefix = "this change cannot be undone: ";

    /// <summary>
    /// The newest manifest is invalid or ambiguous. The operator continues to use the last accepted manifest, even after a restart.
    /// </summary>
    /// <remarks>Fix the error at the location shown in the message.</remarks>
    public static readonly BlockerRule ManifestUnusable = new("document-unusable");

    /// <summary>
    /// The operator has not been able to read the cluster's repository since startup, so it uses the last accepted manifest. It does not
    /// change a cluster that was suspended or removed from Git.
    /// </summary>
    /// <remarks>Fix the error that the repository's status shows.</remarks>
    public static readonly BlockerRule ManifestUnread = new("document-unread");

    /// <summary>
    /// The newest manifest has been unusable since the operator started, so the operator uses the last accepted manifest. The <c>allow</c>
    /// setting forbids the next step for that manifest. Members keep running, and certificates are still renewed.
    /// </summary>
    /// <remarks>
    /// Use a manifest that <c>allow</c> permits, or change <c>allow</c> in the operator's configuration to permit the last accepted
    /// manifest.
    /// </remarks>
    public static readonly BlockerRule AcceptedNotAllowed = new("accepted-not-allowed");

    /// <summary>The change is now riskier, or would stop earlier, than the plan that was reviewed in the pull request.</summary>
    /// <remarks>
    /// Wait for the cluster to recover, and the change resumes automatically. To proceed sooner, read the operator's comment on the pull
    /// request, then merge another change to the manifest, such as a new annotation.
    /// </remarks>
    public static readonly BlockerRule WorseThanReviewed = new("worse-than-reviewed");

    /// <summary>
    /// The live cluster has drifted from its manifest. The operator does not correct the drift because the mode is <c>report</c>.
    /// </summary>
    /// <remarks>Set the mode to <c>correct</c>, or revert the change to the live cluster manually.</remarks>
    public static readonly BlockerRule ReportOnly = new("report-only");

    /// <summary>
    /// Objects with the names that this cluster needs already exist. They belong to another operator or were created manually.
    /// </summary>
    /// <remarks>
    /// Do not delete running workloads. If you changed <c>operatorId</c>, restore its previous value. Otherwise, leave the cluster to the
    /// operator that manages it, or choose a different cluster name.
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
    /// To <see href="../monitoring/migration.md">migrate the cluster</see>, pause the other operator's custom resource with the command
    /// shown in the message. Do not delete the custom resource before the migration.
    /// </remarks>
    public static readonly BlockerRule OtherOperatorActive = new("other-operator-active");

    /// <summary>
    /// The kubelet reports a replica as ready, but the operator cannot query it. The replica does not respond, returns HTTP 401 or 403,
    /// returns more than 64 MiB, or presents a certificate that the operator cannot verify. The operator does not restart other replicas
    /// while this replica's state is unknown.
    /// </summary>
    /// <remarks>
    /// Make sure that the operator can reach the replica's port without credentials, and check whether a NetworkPolicy or a
    /// <see href="../platforms.md#service-meshes">service mesh</see> blocks it. For a certificate error, follow the instructions in the
    /// message.
    /// </remarks>
    public static readonly BlockerRule ReplicaUnreachable = new("replica-unreachable");

    /// <summary>
    /// The existing data cannot be moved to the storage that the manifest specifies. Prometheus volumes can only grow. etcd volumes must be
    /// persistent and large enough for the data.
    /// </summary>
    /// <remarks>Revert <c>spec.storage</c>, or create a second cluster with the new storage settings.</remarks>
    public static readonly BlockerRule StorageChange = new("storage-change");

    /// <summary>The manifest has changed while the cluster is hibernating, so the operator defers the change.</summary>
    /// <remarks>To apply the change, set <c>spec.hibernate</c> to <c>false</c>.</remarks>
    public static readonly BlockerRule Hibernating = new("hibernating");

    /// <summary>PVCs of a hibernating cluster were deleted or have lost their PersistentVolumes.</summary>
    /// <remarks>
    /// Restore the PVCs with their labels, or set <c>spec.hibernate</c> to <c>false</c>. The operator then repairs the cluster, or the
    /// status lists the recovery options.
    /// </remarks>
    public static readonly BlockerRule VolumesMissing = new("volumes-missing");

    /// <summary>The snapshot before hibernation, or before a change of etcd's version, has failed. The members keep running.</summary>
    /// <remarks>
    /// Fix the problem in the message, or revert the change. For etcd, delete the pod <c>NAME-snapshot</c> to try again. If its snapshot
    /// volume is full or damaged, add the annotation from the message to replace it.
    /// </remarks>
    public static readonly BlockerRule SnapshotFailed = new("snapshot-failed");

    /// <summary>The cluster's namespace does not exist.</summary>
    /// <remarks>Create the namespace, or change <c>metadata.namespace</c>. The operator then creates the cluster automatically.</remarks>
    public static readonly BlockerRule NamespaceMissing = new("namespace-missing");

    /// <summary>The API server denied a write because of a missing permission, a quota or a policy.</summary>
    /// <remarks>Grant the permission, or change the quota or policy named in the message. The operator retries automatically.</remarks>
    public static readonly BlockerRule WriteForbidden = new("write-forbidden");

    /// <summary>
    /// The API server, a policy or an admission webhook rejected an object that the operator generated from the manifest, or
    /// a Valkey server rejected its settings.
    /// </summary>
    /// <remarks>Follow the instructions in the message, or fix the manifest. The operator retries automatically.</remarks>
    public static readonly BlockerRule WriteRefused = new("write-refused");

    /// <summary>
    /// A pod keeps running, because its replacement has not passed the <see href="../git/restart-checks.md">restart checks</see>.
    /// </summary>
    /// <remarks>Correct or revert the change, or provide the missing image, object or node. The operator retries automatically.</remarks>
    public static readonly BlockerRule ReplacementCannotStart = new("replacement-cannot-start");

    /// <summary>A tombstone has no UID, or has the UID of another cluster with the same name.</summary>
    /// <remarks>
    /// Use the UID from the message, or remove the tombstone. See <see href="../git/removed-manifests.md#delete-a-cluster">deleting a
    /// cluster</see>.
    /// </remarks>
    public static readonly BlockerRule TombstoneOfAnotherUid = new("tombstone-of-another-uid");

    /// <summary>A setting that was added to a live object would make the next step destroy data.</summary>
    /// <remarks>
    /// Remove the setting with the command that <c>gitops-operator diff</c> shows. The operator then resumes automatically.
    /// </remarks>
    public static readonly BlockerRule DestructiveSetting = new("destructive-setting");

    public const string RemoveSettingRemediation =
        "Remove the setting with the command that `gitops-operator diff` shows. The operator then resumes automatically";

    /// <summary>The plan cannot continue until the event named in the message occurs.</summary>
    /// <remarks>No action is needed. The operator resumes automatically.</remarks>
    public static readonly BlockerRule Waiting = new("waiting");

    /// <summary>An error occurred while the operator was observing or changing the cluster. The message shows the error.</summary>
    /// <remarks>The operator retries automatically with backoff. Check the operator's log for details.</remarks>
    public static readonly BlockerRule PassFailed = new("pass-failed");

    /// <summary>
    /// An internal error prevented the operator from computing a plan. The operator still repairs the cluster and applies changes, but it
    /// cannot list the remaining steps. It also cannot compare a change with its reviewed plan.
    /// </summary>
    /// <remarks>Report the error from the operator's log as a bug.</remarks>
    public static readonly BlockerRule PlanFailed = new("plan-failed");

    /// <summary>
    /// A change would make a running cluster immediately reject every plain-text client, every TLS client, or every client without a user
    /// in <c>spec.auth</c>.
    /// </summary>
    /// <remarks>
    /// First set <c>tls: {client: {mode: Allowed}}</c>, which accepts both plain text and TLS, and migrate the clients. For
    /// <see href="../etcd/authentication.md">etcd's authentication</see>, first add a user named <c>client</c>.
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
