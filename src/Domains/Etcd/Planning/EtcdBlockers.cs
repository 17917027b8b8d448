using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>What keeps an etcd cluster from being changed.</summary>
internal static class EtcdBlockers
{
    /// <summary>The document says <c>spec.suspend: true</c>.</summary>
    /// <remarks>Set it to <c>false</c>.</remarks>
    public static readonly BlockerRule Suspended = new("suspended");

    /// <summary>
    /// Deleting the cluster's data was approved, but the document with the approval has been unusable since the operator started.
    /// </summary>
    /// <remarks>Correct the document. If it still has the approval, the deletion continues. Otherwise the remaining data is kept.</remarks>
    public static readonly BlockerRule ApprovalUnread = new("approval-unread");

    /// <summary>
    /// The document is of another operator's kind, which this operator <see href="migrating.md">also reads</see>, and that operator runs a
    /// cluster of this name. No second cluster is created.
    /// </summary>
    /// <remarks>
    /// Leave the document to that operator (<c>repositories.alsoRead</c>), or <see href="migrating.md">move</see> the cluster.
    /// </remarks>
    public static readonly BlockerRule ClusterOfOtherOperator = new("cluster-of-other-operator");

    /// <summary>A majority of the members does not answer, so etcd serves no clients.</summary>
    /// <remarks>
    /// Bring them back: their data is on their volumes, and the operator resumes automatically. If the document keeps them from running,
    /// correct it: <see href="troubleshooting.md#a-commit-that-turns-out-wrong">a commit that turns out wrong</see>. If they are lost for
    /// good, add one of the annotations from the message, and the cluster <see href="#quorum-lost-for-good">continues</see> from a
    /// remaining member or from a snapshot.
    /// </remarks>
    public static readonly BlockerRule QuorumLost = new("quorum-lost");

    /// <summary>A snapshot could not be restored, or Kubernetes does not run the restore pod. Running members are not affected.</summary>
    /// <remarks>
    /// If the document is wrong, correct it: the next commit tries again. Otherwise fix what the message names and delete the pod
    /// <c>NAME-restore</c>. You can also name another file in <c>spec.restore</c>, or remove the approval.
    /// </remarks>
    public static readonly BlockerRule RestoreFailed = new("restore-failed");

    /// <summary>
    /// A member is ready according to its kubelet, but does not answer the operator. The network path is broken, so the member is not
    /// replaced.
    /// </summary>
    /// <remarks>
    /// Let the operator reach port 2379 of its pod (network policies, routes). If labels in the document cause it, correct them, and the
    /// member is restarted. If the member is dead after all, delete its pod.
    /// </remarks>
    public static readonly BlockerRule MemberOutOfReach = new("member-out-of-reach");

    /// <summary>
    /// Members have not answered for longer than the grace period, because their node is lost or not ready, or their pods cannot be
    /// scheduled (drained or full nodes, a volume elsewhere). Their data returns with the node, so they are not replaced. The operator also
    /// waits if it may not read nodes.
    /// </summary>
    /// <remarks>
    /// Bring the node back. If the pods cannot be scheduled, commit a <c>nodeSelector</c>, tolerations or resources that fit a node, and
    /// they are restarted. If the node is gone for good, add the annotation from the message. It approves replacing all members that were
    /// on that node, in all clusters, one after the other (<see href="approvals.md">approvals</see>).
    /// </remarks>
    public static readonly BlockerRule MemberWithoutNode = new("member-without-node");

    /// <summary>
    /// Kubernetes has not run a member's container for longer than the grace period: its image cannot be pulled, its volume is not
    /// attached, its pod is not created, or its old pod does not terminate. The member does not count as lost; its grace period begins once
    /// its container runs on a ready node. A joining member waits in the same way, but is removed if a newer commit or the repair of a
    /// voter needs that.
    /// </summary>
    /// <remarks>
    /// Fix what the message names, and it resumes automatically. Or correct the document, and the member is restarted. To replace the
    /// member anyway, add the annotation from the message (<see href="approvals.md">approvals</see>).
    /// </remarks>
    public static readonly BlockerRule MemberCannotStart = new("member-cannot-start");

    /// <summary>
    /// Kubernetes does not expand a member's volume: its storage class cannot, or a quota forbids it. Other changes continue.
    /// </summary>
    /// <remarks>
    /// Revert the size in <c>spec.storage</c>. Or name a <c>storageClassName</c> that supports expansion, and new members replace the
    /// current ones.
    /// </remarks>
    public static readonly BlockerRule VolumeNotEnlarged = new("volume-not-enlarged");

    /// <summary>More members are silent than may be replaced at once, which suggests an outage of their nodes or network.</summary>
    /// <remarks>Bring them back; a member is replaced only while all others answer.</remarks>
    public static readonly BlockerRule SeveralMembersSilent = new("several-members-silent");

    /// <summary>
    /// Members with the same cluster id disagree about the member list: one was forced to form its own cluster, or runs on an older copy of
    /// its volume. Nothing is changed or deleted. The message gives each member's leader, term, index and member list.
    /// </summary>
    /// <remarks>
    /// Decide which history to keep, and save a snapshot of each side with <c>etcdctl --endpoints=POD snapshot save</c>. Then add the
    /// annotation that the message gives for that side: <see href="#two-histories">two histories</see>.
    /// </remarks>
    public static readonly BlockerRule TwoHistories = new("two-histories");

    /// <summary>
    /// etcd's member list lacks a member that the operator did not remove, and fewer than a quorum of the known members confirm that list.
    /// The others may have another history that includes it, so its volume is kept. In a cluster of two, one member cannot confirm that the
    /// other was removed.
    /// </summary>
    /// <remarks>
    /// Bring the others back. If the member was removed on purpose, add the annotation from the message to delete its objects, or delete
    /// its StatefulSet and claim by hand. If the members that answer were forced to form their own cluster, approve their removal:
    /// <see href="#two-histories">two histories</see>.
    /// </remarks>
    public static readonly BlockerRule DepartureUnconfirmed = new("departure-unconfirmed");

    /// <summary>
    /// The members agree, but their term or index is lower than in the record. They run on older copies of their volumes, and later writes
    /// are missing. Nothing is changed or deleted.
    /// </summary>
    /// <remarks>Put the newer volumes back, or add the annotation from the message to continue with the older data.</remarks>
    public static readonly BlockerRule OlderHistory = new("older-history");

    /// <summary>
    /// The cluster's record is gone and a quorum answers, but the cluster's objects do not match etcd's member list. If they match, the
    /// record is rebuilt without an approval; new members are numbered from <c>nextMember</c> in the status file.
    /// </summary>
    /// <remarks>Restore the record, or add the annotation from the message to rebuild it from etcd's member list.</remarks>
    public static readonly BlockerRule RecordLost = new("record-lost");

    /// <summary>
    /// The cluster's record is gone, no quorum answers, and objects of members remain. Their volumes may hold data of this cluster or of an
    /// earlier one with this name.
    /// </summary>
    /// <remarks>
    /// Restore the record, or bring a quorum back so that it is rebuilt. If the data is not needed, delete the StatefulSets, ConfigMaps and
    /// claims.
    /// </remarks>
    public static readonly BlockerRule LeftoversWithoutRecord = new("leftovers-without-record");

    /// <summary>
    /// The status branch or the operator remembers the cluster's UID, but its record, members and volumes are gone: the namespace was
    /// deleted, or the operator points at another Kubernetes. No empty cluster is created in its place.
    /// </summary>
    /// <remarks>Restore the namespace and volumes, or add the annotation from the message to start a new, empty cluster.</remarks>
    public static readonly BlockerRule ClusterLost = new("cluster-lost");

    /// <summary>
    /// A commit would make a running cluster reject, all at once, every plain-text client, every TLS client, or every client without a user
    /// in <c>spec.auth</c>.
    /// </summary>
    /// <remarks>
    /// First set <c>tls: {client: {mode: Allowed}}</c>, which accepts both, and migrate the clients. For
    /// <see href="tls.md#who-may-read-and-write-what">authentication</see>, first add a user <c>client</c>.
    /// </remarks>
    public static readonly BlockerRule ClientsCutOff = new("clients-cut-off");

    /// <summary>The document restricts who may connect, but the operator is not configured to manage NetworkPolicies.</summary>
    /// <remarks>Set <c>etcd.networkPolicies: true</c> in its configuration, and grant the permissions in <c>deploy/rbac.yaml</c>.</remarks>
    public static readonly BlockerRule NetworkPoliciesNotManaged = new("network-policies-not-managed");

    /// <summary>The document asks for TLS, but the operator is not configured to manage Secrets.</summary>
    /// <remarks>
    /// Set <c>etcd.tls: true</c> in its configuration, and grant the permissions in <c>deploy/etcd-tls/rbac.yaml</c>
    /// (<see href="install.md">install</see>).
    /// </remarks>
    public static readonly BlockerRule SecretsNotManaged = new("secrets-not-managed");

    /// <summary>
    /// A certificate is needed, but the cluster's certificate authority is missing, expired or invalid. Members keep their current
    /// certificates.
    /// </summary>
    /// <remarks>Restore its Secret, or provide another authority with its key.</remarks>
    public static readonly BlockerRule AuthorityUnusable = new("authority-unusable");

    /// <summary>The record describes a cluster, but no member has any data: the volumes are gone or empty.</summary>
    /// <remarks>
    /// Bring the volumes back. Or add one of the annotations from the message, to restore the newest snapshot or to start empty.
    /// </remarks>
    public static readonly BlockerRule NothingLeft = new("nothing-left");

    /// <summary>Storage is ephemeral, and so many members have lost their data with their pods that no quorum can come back.</summary>
    /// <remarks>
    /// If you need the data, save a snapshot of a remaining member. Then add the annotation from the message to start a new, empty cluster.
    /// </remarks>
    public static readonly BlockerRule EphemeralDataGone = new("ephemeral-data-gone");

    /// <summary>The record cannot be read, or has content that no operator writes.</summary>
    /// <remarks>
    /// Restore its last good content. The operator does not guess what was in progress, since that could remove a member twice.
    /// </remarks>
    public static readonly BlockerRule RecordUnreadable = new("record-unreadable");

    /// <summary>The record has neither a cluster id nor the intent to bootstrap a cluster.</summary>
    /// <remarks>Restore its last good content.</remarks>
    public static readonly BlockerRule BootstrapForgotten = new("bootstrap-forgotten");

    /// <summary>A member has an index that the record has not assigned yet: the record is older than the cluster.</summary>
    /// <remarks>Restore its newest content.</remarks>
    public static readonly BlockerRule IndexAheadOfRecord = new("index-ahead-of-record");

    /// <summary>The record belongs to an operator with another id.</summary>
    /// <remarks>
    /// Let that operator manage the cluster, or give this one the same id after the other has stopped.
    /// </remarks>
    public static readonly BlockerRule ForeignOwner = new("foreign-owner");

    /// <summary>
    /// Another operator with the same operator id, but another Lease, also writes the cluster's record. The first to notice tells the other
    /// through the record. Neither changes the cluster while both run.
    /// </summary>
    /// <remarks>Stop one, or give it another operator id. The other resumes ten minutes after it last saw the conflict.</remarks>
    public static readonly BlockerRule OtherOperator = new("other-operator");

    /// <summary>Members, or the member list, report another etcd cluster id than the record has.</summary>
    /// <remarks>Find out where that cluster came from (a restored or copied volume, a second writer), and remove it.</remarks>
    public static readonly BlockerRule OtherClusterId = new("other-cluster-id");

    /// <summary>
    /// etcd lists members at addresses that the operator has not assigned. One that has never started is removed, whatever its address. One
    /// that runs is left alone.
    /// </summary>
    /// <remarks>Remove them with <c>etcdctl member remove</c>, if they are not needed.</remarks>
    public static readonly BlockerRule UnknownMembers = new("unknown-members");

    /// <summary>
    /// The cluster to be taken over does not answer the operator, or its members disagree. Nothing is changed, and its members keep serving
    /// clients as far as they can.
    /// </summary>
    /// <remarks>
    /// Let the operator reach each member at a client URL that <c>etcdctl member list</c> shows. For TLS, set
    /// <c>importFrom.clientSecret</c>: <see href="migrating.md#take-over-a-running-cluster">taking over</see>.
    /// </remarks>
    public static readonly BlockerRule ImportUnreachable = new("import-unreachable");

    /// <summary>
    /// The cluster cannot be taken over as it is: it has another version, an alarm, a joining member, authentication, TLS between members,
    /// or more data than the new members have room for. It has not been changed.
    /// </summary>
    /// <remarks>
    /// Do what the message says; or <see href="migrating.md">copy</see> the cluster.
    /// </remarks>
    public static readonly BlockerRule ImportUnsuitable = new("import-unsuitable");

    /// <summary>
    /// The record says that another cluster is being taken over, but the document in git does not ask for that or cannot be read. Nothing
    /// is changed, and the members of both keep running.
    /// </summary>
    /// <remarks>Keep <c>importFrom</c> in the document until the takeover is complete, or do what the message says.</remarks>
    public static readonly BlockerRule ImportNotAsked = new("import-not-asked");

    /// <summary><c>importFrom</c> was added or changed for a cluster that already has data of its own.</summary>
    /// <remarks>Use it in the document of a new cluster, or remove it.</remarks>
    public static readonly BlockerRule ImportIntoExisting = new("import-into-existing");

    /// <summary>Somebody added a member again while the operator was removing it.</summary>
    /// <remarks>Remove it with the command that the message gives.</remarks>
    public static readonly BlockerRule MemberAddedByHand = new("member-added-by-hand");

    /// <summary>etcd's authentication is on, and the operator has no user there. Clients are served.</summary>
    /// <remarks>Run <c>etcdctl auth disable</c> as the root user: <see href="#authentication">authentication</see>.</remarks>
    public static readonly BlockerRule AuthenticationEnabled = new("authentication-enabled");

    /// <summary>
    /// The first member has not answered within the grace period. The message has the pod's problem or etcd's first error.
    /// </summary>
    /// <remarks>
    /// Commit a document that can start. There is no data yet, so the first member is recreated at once. If only the operator cannot reach
    /// it, the member is restarted and keeps its volume.
    /// </remarks>
    public static readonly BlockerRule SeedDoesNotStart = new("seed-does-not-start");

    /// <summary>Three or more new members in a row have failed to join.</summary>
    /// <remarks>
    /// Look at the pod's events and log. The operator tries another member after five minutes, later after up to an hour, and at once after
    /// the next commit.
    /// </remarks>
    public static readonly BlockerRule JoinsKeepFailing = new("joins-keep-failing");

    /// <summary>
    /// All voters answer, but none accepts a new member, because each lacks a connection to another voter. The message names the missing
    /// connections. After a minute a follower is restarted, which helps if it has given up on a peer whose address changed. Two more may
    /// follow, after two and four more minutes. With two voters or ephemeral storage, none is restarted.
    /// </summary>
    /// <remarks>
    /// Let the members reach each other at port 2380 (network policies, routes, pod names), and it resumes automatically. If they already
    /// can, delete the pod that the message names, or commit another size.
    /// </remarks>
    public static readonly BlockerRule VotersDisconnected = new("voters-disconnected");

    /// <summary>A member does not come back on the new version or with the new options.</summary>
    /// <remarks>
    /// The message has the log line. Revert or correct the version or fields, and the member is restarted. If that is refused, delete the
    /// member's StatefulSet and claim, and a new member replaces it.
    /// </remarks>
    public static readonly BlockerRule UpdateFailed = new("update-failed");

    /// <summary>The image contains another etcd version than <c>spec.version</c>.</summary>
    /// <remarks>Set the version that the image contains, or use an image with this version.</remarks>
    public static readonly BlockerRule AnotherVersionAnswers = new("another-version-answers");

    /// <summary>A version change cannot be checked, because a member does not report which release it runs.</summary>
    /// <remarks>Run a release of etcd on that member, or revert <c>spec.version</c>.</remarks>
    public static readonly BlockerRule VersionUnsaid = new("version-unsaid");

    /// <summary>The release is withdrawn: it may lose data.</summary>
    /// <remarks>Give a later release of the same minor version.</remarks>
    public static readonly BlockerRule VersionWithdrawn = new("version-withdrawn");

    /// <summary>
    /// Members must run a later patch release before they move to the next minor version. Or a downgrade names a patch release that cannot
    /// be upgraded again.
    /// </summary>
    /// <remarks>Follow the versions in the message, with one commit for each.</remarks>
    public static readonly BlockerRule VersionFloor = new("version-floor");

    /// <summary>This release of the operator does not know the upgrade rules between the two versions.</summary>
    /// <remarks>Give a version that is known, or use a release of the operator that knows it.</remarks>
    public static readonly BlockerRule VersionUnknown = new("version-unknown");

    /// <summary>
    /// An older minor version would not start on the members' data. Only etcd 3.6 and later can prepare a downgrade, and only if all
    /// members have volumes and are running.
    /// </summary>
    /// <remarks>Do what the message says: <see href="#another-version-of-etcd">another version</see>.</remarks>
    public static readonly BlockerRule VersionDowngrade = new("version-downgrade");

    /// <summary>
    /// The change skips a minor version, up or down. Members work together only if they are at most one minor version apart.
    /// </summary>
    /// <remarks>Follow the versions in the message, with one commit for each.</remarks>
    public static readonly BlockerRule VersionJump = new("version-jump");

    /// <summary>The snapshot before a version change could not be taken or verified, so no member is changed.</summary>
    /// <remarks>
    /// Fix what the message names and delete the pod <c>NAME-snapshot</c> to try again, or revert <c>spec.version</c>. If the snapshot
    /// volume is lost or full, add the annotation from the message to replace it.
    /// </remarks>
    public static readonly BlockerRule SnapshotFailed = new("snapshot-failed");

    /// <summary>The new version failed to start on a copy of the data, so no member is changed.</summary>
    /// <remarks>
    /// Use a version and an image that start, or revert <c>spec.version</c>. If the cause is elsewhere, fix it and delete the pod
    /// <c>NAME-snapshot</c> to try again.
    /// </remarks>
    public static readonly BlockerRule VersionDoesNotStart = new("version-does-not-start");

    /// <summary>Kubernetes does not run the pod that takes the snapshot before a version change, so no member is changed.</summary>
    /// <remarks>
    /// Fix what the message names, and it resumes automatically; or revert <c>spec.version</c>. If the snapshot volume is lost, add the
    /// annotation from the message to replace it.
    /// </remarks>
    public static readonly BlockerRule SnapshotCannotStart = new("snapshot-cannot-start");

    /// <summary>
    /// The data has reached the quota, and etcd rejects writes. Compaction and defragmentation did not help: the current keys need that
    /// much space, or a volume has no room for defragmentation.
    /// </summary>
    /// <remarks>
    /// Raise <c>options.quotaBackendBytes</c>, or delete keys; or raise <c>storage.size</c> where the message says so:
    /// <see href="#a-full-quota">a full quota</see>. The alarm is disarmed automatically.
    /// </remarks>
    public static readonly BlockerRule NoSpace = new("no-space");

    /// <summary>A commit lowers the quota, and the data of a member fills nine tenths of the new one or more.</summary>
    /// <remarks>
    /// Put <c>options.quotaBackendBytes</c> back; or delete keys, compact and defragment, and it resumes automatically.
    /// </remarks>
    public static readonly BlockerRule QuotaTooSmall = new("quota-too-small");

    /// <summary>etcd has found that the members' data differs, and rejects writes. The operator cannot tell which data is right.</summary>
    /// <remarks>
    /// Save a snapshot of each member and decide which data is right. Remove each wrong member with <c>etcdctl member remove</c>, then run
    /// <c>etcdctl alarm disarm</c>. If the status then asks for several approvals, put them in one annotation, separated by commas.
    /// </remarks>
    public static readonly BlockerRule Corrupt = new("corrupt");

    /// <summary>The pod of a replaced or removed member may still run: its node has not confirmed that it terminated.</summary>
    /// <remarks>
    /// Bring the node back. If it is gone for good, force-delete the pod: its volume is deleted, and another member takes its place. If the
    /// loss of the node was approved, this happens automatically.
    /// </remarks>
    public static readonly BlockerRule PodDoesNotEnd = new("pod-does-not-end");

    /// <summary>A StatefulSet was deleted without its pod, so nothing stops the pod.</summary>
    /// <remarks>Delete the pod.</remarks>
    public static readonly BlockerRule PodWithoutStatefulSet = new("pod-without-statefulset");

    /// <summary>A tombstone has no UID, or the UID of another cluster with this name.</summary>
    /// <remarks>Use the UID from the message, or remove the tombstone: <see href="#deleting-an-etcd-cluster">deleting</see>.</remarks>
    public static readonly BlockerRule TombstoneOfAnotherUid = new("tombstone-of-another-uid");

    /// <summary>No quorum confirms the member list, so membership is not changed.</summary>
    /// <remarks>It resumes automatically once the members answer.</remarks>
    public static readonly BlockerRule MembershipKnown = new("membership-known");

    /// <summary>Members report different etcd cluster ids.</summary>
    /// <remarks>Find out where the other cluster came from (a restored or copied volume), and remove it.</remarks>
    public static readonly BlockerRule OneClusterId = new("one-cluster-id");

    /// <summary>The members that answer do not agree on a leader.</summary>
    /// <remarks>It resumes automatically once they do.</remarks>
    public static readonly BlockerRule OneLeader = new("one-leader");

    /// <summary>Another member is a learner, and etcd allows one at a time.</summary>
    /// <remarks>It resumes automatically once that member votes or has left.</remarks>
    public static readonly BlockerRule NoOtherLearner = new("no-other-learner");

    /// <summary>A member has a corruption alarm, and might pass its data to another member.</summary>
    /// <remarks>It resumes automatically once that member is replaced.</remarks>
    public static readonly BlockerRule NoAlarm = new("no-alarm");

    /// <summary>A voter does not answer, and no other one is added, restarted or removed meanwhile.</summary>
    /// <remarks>It resumes automatically once it answers.</remarks>
    public static readonly BlockerRule VotersAnswer = new("voters-answer");

    /// <summary>After the step fewer voters than a quorum would be healthy.</summary>
    /// <remarks>It resumes automatically once more of them are.</remarks>
    public static readonly BlockerRule QuorumAfter = new("quorum-after");

    /// <summary>Membership, leader or health changed a moment ago.</summary>
    /// <remarks>It resumes automatically.</remarks>
    public static readonly BlockerRule Settled = new("settled");
}
