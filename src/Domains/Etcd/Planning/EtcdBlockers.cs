using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>What keeps an etcd cluster from being changed.</summary>
internal static class EtcdBlockers
{
    /// <summary>The document says <c>spec.suspend: true</c>.</summary>
    /// <remarks>Set it to <c>false</c>.</remarks>
    public static readonly BlockerRule Suspended = new("suspended");

    /// <summary>
    /// Data of the cluster is to be deleted, as somebody has approved, and the document with the approval cannot be used since the operator
    /// was started.
    /// </summary>
    /// <remarks>
    /// Correct the document. With the approval in it the deletion continues; without, what is left is kept.
    /// </remarks>
    public static readonly BlockerRule ApprovalUnread = new("approval-unread");

    /// <summary>
    /// The document is another operator's, which the configuration has <see href="migrating.md">read as well</see>, and a cluster of that
    /// operator is there under its name. None is made beside it.
    /// </summary>
    /// <remarks>
    /// Leave the document to that operator (<c>repositories.alsoRead</c>), or <see href="migrating.md">move</see> the cluster.
    /// </remarks>
    public static readonly BlockerRule ClusterOfOtherOperator = new("cluster-of-other-operator");

    /// <summary>A majority of the members does not answer, so etcd serves nobody.</summary>
    /// <remarks>
    /// Bring them back: their data is on their volumes, and the operator resumes automatically. Where the document keeps them from running,
    /// correct it: <see href="troubleshooting.md#a-commit-that-turns-out-wrong">a commit that turns out wrong</see>. If they are lost for
    /// good, approve with one of the annotations that the message gives that the cluster <see href="#quorum-lost-for-good">goes on</see>
    /// with the data of a member that is left, or with a snapshot.
    /// </remarks>
    public static readonly BlockerRule QuorumLost = new("quorum-lost");

    /// <summary>A snapshot could not be restored, or Kubernetes does not run the pod that does it. What runs still runs.</summary>
    /// <remarks>
    /// Where the document is to blame, correct it: the next commit tries again. Else fix what the message names, and delete the pod
    /// <c>NAME-restore</c>; or name another file in <c>spec.restore</c>, or take the approval back.
    /// </remarks>
    public static readonly BlockerRule RestoreFailed = new("restore-failed");

    /// <summary>
    /// A member does not answer the operator, and its kubelet finds it ready: the way to it is broken, so it is not replaced.
    /// </summary>
    /// <remarks>
    /// Let the operator reach port 2379 of its pod (network policies, routes). Where labels of the document are in the way, correct them,
    /// and the member is restarted with that. If it is dead after all, delete its pod.
    /// </remarks>
    public static readonly BlockerRule MemberOutOfReach = new("member-out-of-reach");

    /// <summary>
    /// Members have been silent for long, and not by their own doing: their node is lost or not ready, or no node takes their pods
    /// (drained, full, the volume elsewhere). Their data comes back with the node, so they are not replaced. Where the operator may not
    /// read nodes, it waits as well.
    /// </summary>
    /// <remarks>
    /// Bring the node back. Where no node takes the pods, commit a <c>nodeSelector</c>, tolerations or resources by which one does, and
    /// they are restarted with that. If the node is gone for good, approve the replacement with the annotation that the message gives: it
    /// holds for all members that were on that node, of all clusters, and they are replaced one after the other (<see
    /// href="approvals.md">approvals</see>).
    /// </remarks>
    public static readonly BlockerRule MemberWithoutNode = new("member-without-node");

    /// <summary>
    /// Kubernetes has not run a member's container for longer than the grace period: its image cannot be pulled, its volume is not
    /// attached, no pod of it is made, or its pod does not end. Such a member cannot answer, so it is not taken for lost; the grace period
    /// begins once its container runs on a node that is ready. A newcomer waits in the same way, and makes way for a newer commit and for
    /// the repair of a voter.
    /// </summary>
    /// <remarks>
    /// Fix what the message names, and it resumes automatically; or correct the document, and the member is restarted with that. To replace
    /// the member nevertheless, approve that with the annotation that the message gives (<see href="approvals.md">approvals</see>).
    /// </remarks>
    public static readonly BlockerRule MemberCannotStart = new("member-cannot-start");

    /// <summary>
    /// Kubernetes does not enlarge a member's volume: its storage class cannot, or a quota forbids it. Everything else is done meanwhile.
    /// </summary>
    /// <remarks>
    /// Put the former size back in <c>spec.storage</c>; or name a <c>storageClassName</c> whose volumes can be enlarged, and new members
    /// take the places of these.
    /// </remarks>
    public static readonly BlockerRule VolumeNotEnlarged = new("volume-not-enlarged");

    /// <summary>More members are silent than may be replaced at once, which looks like an outage around them.</summary>
    /// <remarks>Bring them back; a member is replaced only while all others answer.</remarks>
    public static readonly BlockerRule SeveralMembersSilent = new("several-members-silent");

    /// <summary>
    /// Members of one cluster id contradict each other on who is a member: one was forced to be a cluster of its own, or runs on an older
    /// copy of its volume. Nothing is changed or deleted. The message says of each whom it follows, its term and index, and whom it lists.
    /// </summary>
    /// <remarks>
    /// Decide which history is kept, save a snapshot of each side by <c>etcdctl --endpoints=POD snapshot save</c>, then approve with the
    /// annotation that the message gives for that side: <see href="#two-histories">two histories</see>.
    /// </remarks>
    public static readonly BlockerRule TwoHistories = new("two-histories");

    /// <summary>
    /// etcd's list lacks a member that no step of the operator removed, and fewer than a quorum of all members known here give that list.
    /// The others may have another history, in which it lives, so its volume is kept. Of two members one alone never proves that the other
    /// was removed.
    /// </summary>
    /// <remarks>
    /// Bring the others back. If it was removed on purpose, approve with the annotation that the message gives that what is left of it
    /// goes, or delete its StatefulSet and claim by hand. If those that answer were forced to be alone, approve that they go: <see
    /// href="#two-histories">two histories</see>.
    /// </remarks>
    public static readonly BlockerRule DepartureUnconfirmed = new("departure-unconfirmed");

    /// <summary>
    /// The members agree, and are at a lower term or index than the record knows: they run on older copies of their volumes, and what was
    /// written since is not there. Nothing is changed or deleted.
    /// </summary>
    /// <remarks>
    /// Put the newer volumes back; or approve with the annotation that the message gives that the cluster goes on with what is there.
    /// </remarks>
    public static readonly BlockerRule OlderHistory = new("older-history");

    /// <summary>
    /// The cluster's record is gone, a quorum answers, and not all that is left of the cluster agrees with etcd's list. Where it does, the
    /// record is written anew without asking; new members are numbered on from <c>nextMember</c> of the status file.
    /// </summary>
    /// <remarks>
    /// Put the record back, or approve with the annotation that the message gives that it is written anew as etcd's list says.
    /// </remarks>
    public static readonly BlockerRule RecordLost = new("record-lost");

    /// <summary>
    /// The cluster's record is gone, no quorum answers, and objects of members are left: their volumes may hold data of this cluster or of
    /// an earlier one of this name.
    /// </summary>
    /// <remarks>
    /// Put the record back, or bring a quorum back, and it is written anew; or delete the StatefulSets, ConfigMaps and claims if their data
    /// is not needed.
    /// </remarks>
    public static readonly BlockerRule LeftoversWithoutRecord = new("leftovers-without-record");

    /// <summary>
    /// A cluster was here, and neither its record nor a member or a volume of it is left; the status branch or this operator remembers its
    /// UID: the namespace was deleted, or the operator is pointed at another Kubernetes. An empty cluster is not put in its place.
    /// </summary>
    /// <remarks>
    /// Bring namespace and volumes back; or approve with the annotation that the message gives that a new, empty cluster begins.
    /// </remarks>
    public static readonly BlockerRule ClusterLost = new("cluster-lost");

    /// <summary>
    /// A commit would have a running cluster turn away, from one moment to the next, all clients that connect in plain text, or all that
    /// connect over TLS, or all that have no user in <c>spec.auth</c>.
    /// </summary>
    /// <remarks>
    /// Go by <c>tls: {client: {mode: Allowed}}</c>, which takes both, and change the clients over meanwhile; to
    /// <see href="tls.md#who-may-read-and-write-what">authentication</see> by a user <c>client</c>.
    /// </remarks>
    public static readonly BlockerRule ClientsCutOff = new("clients-cut-off");

    /// <summary>The document says who may connect, and the operator is not told to make NetworkPolicies.</summary>
    /// <remarks>
    /// Set <c>etcd.networkPolicies: true</c> in its configuration, with the rights that <c>deploy/rbac.yaml</c> has.
    /// </remarks>
    public static readonly BlockerRule NetworkPoliciesNotManaged = new("network-policies-not-managed");

    /// <summary>The document asks for TLS, and the operator is not told to manage Secrets.</summary>
    /// <remarks>
    /// Set <c>etcd.tls: true</c> in its configuration, and give it the rights in <c>deploy/etcd-tls/rbac.yaml</c>
    /// (<see href="install.md">install</see>).
    /// </remarks>
    public static readonly BlockerRule SecretsNotManaged = new("secrets-not-managed");

    /// <summary>
    /// The authority that signs the cluster's certificates is gone, expired or spoilt, and a certificate is needed. Members go on with
    /// those that they have.
    /// </summary>
    /// <remarks>Put its Secret back as it was, or give another authority with its key.</remarks>
    public static readonly BlockerRule AuthorityUnusable = new("authority-unusable");

    /// <summary>The record remembers a cluster of which no member has any data left: the volumes are gone, or empty.</summary>
    /// <remarks>
    /// Bring its volumes back; or approve with one of the annotations that the message gives that the cluster goes on with its newest
    /// snapshot, or begins empty.
    /// </remarks>
    public static readonly BlockerRule NothingLeft = new("nothing-left");

    /// <summary>Storage is ephemeral, and so many members have lost their data with their pods that no quorum can come back.</summary>
    /// <remarks>
    /// Save a snapshot of a member that is left where it is needed; then approve with the annotation that the message gives that a new,
    /// empty cluster begins.
    /// </remarks>
    public static readonly BlockerRule EphemeralDataGone = new("ephemeral-data-gone");

    /// <summary>The record cannot be read, or holds what no operator would have written.</summary>
    /// <remarks>Put its last good content back: guessing what was in flight could remove a member twice.</remarks>
    public static readonly BlockerRule RecordUnreadable = new("record-unreadable");

    /// <summary>The record holds neither a cluster id nor the intent to found a cluster.</summary>
    /// <remarks>Put its last good content back.</remarks>
    public static readonly BlockerRule BootstrapForgotten = new("bootstrap-forgotten");

    /// <summary>A member exists that the record has not given out yet: the record is older than the cluster.</summary>
    /// <remarks>Put its newest content back.</remarks>
    public static readonly BlockerRule IndexAheadOfRecord = new("index-ahead-of-record");

    /// <summary>The record belongs to an operator with another id.</summary>
    /// <remarks>
    /// Let that operator manage the cluster, or give this one the same id after the other has stopped.
    /// </remarks>
    public static readonly BlockerRule ForeignOwner = new("foreign-owner");

    /// <summary>
    /// Another operator with the same operator id, and not the same lease, writes the record of the cluster in turn with this one.
    /// Whichever notices first tells the other by the record, and neither changes anything of the cluster while both run.
    /// </summary>
    /// <remarks>
    /// Stop one, or give it another operator id; the other continues ten minutes after it has last heard of it.
    /// </remarks>
    public static readonly BlockerRule OtherOperator = new("other-operator");

    /// <summary>Members, or the member list, answer for another etcd cluster than the one that the record remembers.</summary>
    /// <remarks>Find out where that cluster came from (a restored or copied volume, a second writer), and take it away.</remarks>
    public static readonly BlockerRule OtherClusterId = new("other-cluster-id");

    /// <summary>
    /// etcd lists members at addresses that this cluster has not given out. One that has never started is removed, whatever its address;
    /// one that runs is not.
    /// </summary>
    /// <remarks>Remove them with <c>etcdctl member remove</c>, if they are not needed.</remarks>
    public static readonly BlockerRule UnknownMembers = new("unknown-members");

    /// <summary>
    /// The cluster that is to be taken over, or is being taken over, does not answer the operator, or its members do not agree with each
    /// other. Nothing is changed meanwhile, and clients are served as far as its members serve them.
    /// </summary>
    /// <remarks>
    /// Let the operator reach each of its members at an address that <c>etcdctl member list</c> shows for clients; over TLS with
    /// <c>importFrom.clientSecret</c>: <see href="migrating.md#take-over-a-running-cluster">taking over</see>.
    /// </remarks>
    public static readonly BlockerRule ImportUnreachable = new("import-unreachable");

    /// <summary>
    /// The cluster that is to be taken over is not as it has to be for that: another version, an alarm, a member that is still joining,
    /// authentication, TLS between its members, or more data than its successors have room for. Nothing of it has been changed.
    /// </summary>
    /// <remarks>
    /// Do what the message says; or <see href="migrating.md">copy</see> the cluster.
    /// </remarks>
    public static readonly BlockerRule ImportUnsuitable = new("import-unsuitable");

    /// <summary>
    /// The record of the cluster says that another one is being taken over, and the document in git does not ask for that, or cannot be
    /// read. Nothing is changed, and members of both keep running.
    /// </summary>
    /// <remarks>Give <c>importFrom</c> again until the cluster has been taken over, or as the message says.</remarks>
    public static readonly BlockerRule ImportNotAsked = new("import-not-asked");

    /// <summary><c>importFrom</c> was added to a cluster that is there already and has data of its own, or names another one now.</summary>
    /// <remarks>Give it in the document of a new cluster, or remove it.</remarks>
    public static readonly BlockerRule ImportIntoExisting = new("import-into-existing");

    /// <summary>Somebody added a member again while the operator was removing it.</summary>
    /// <remarks>Remove it with the command that the message gives.</remarks>
    public static readonly BlockerRule MemberAddedByHand = new("member-added-by-hand");

    /// <summary>etcd's authentication is on, and the operator has no user there. Clients are served.</summary>
    /// <remarks>
    /// <c>etcdctl auth disable</c>, by somebody who has the root user: <see href="#authentication">authentication</see>.
    /// </remarks>
    public static readonly BlockerRule AuthenticationEnabled = new("authentication-enabled");

    /// <summary>
    /// The first member has not answered beyond the grace period. The message has the pod's own trouble, or etcd's first complaint.
    /// </summary>
    /// <remarks>
    /// Commit a document that can start: no data is there yet, so the first member is made anew from it at once. Where the operator alone
    /// cannot reach it, the member is restarted and keeps its volume.
    /// </remarks>
    public static readonly BlockerRule SeedDoesNotStart = new("seed-does-not-start");

    /// <summary>Three new members or more did not come up, one after the other.</summary>
    /// <remarks>
    /// Look at the pod's events and log. Another one is tried automatically after five minutes, later after up to an hour, and at once at
    /// the next commit.
    /// </remarks>
    public static readonly BlockerRule JoinsKeepFailing = new("joins-keep-failing");

    /// <summary>
    /// No voter takes a new member, since each lacks a connection to another voter, though all answer. The message names who lacks whom.
    /// After a minute a follower is restarted, which is the cure where one has given up a peer whose address had changed; up to three are,
    /// after two and four minutes more. None is restarted of two voters or on ephemeral storage.
    /// </summary>
    /// <remarks>
    /// Let the members reach each other at port 2380 (network policies, routes, names of pods), and it resumes automatically; if they do,
    /// delete the pod that the message names, or commit another size.
    /// </remarks>
    public static readonly BlockerRule VotersDisconnected = new("voters-disconnected");

    /// <summary>A member does not come back on the new version or with the new options.</summary>
    /// <remarks>
    /// The message has the line of the log. Put the former version or fields back, or correct them, and the member is restarted with that;
    /// where that is refused, delete the member's StatefulSet and claim, and a new one takes its place.
    /// </remarks>
    public static readonly BlockerRule UpdateFailed = new("update-failed");

    /// <summary>What an image holds is not what <c>spec.version</c> says.</summary>
    /// <remarks>Give the version that the image holds, or an image that holds this version.</remarks>
    public static readonly BlockerRule AnotherVersionAnswers = new("another-version-answers");

    /// <summary>A change of the version cannot be judged, since a member does not say which release it runs.</summary>
    /// <remarks>Have that member run a release of etcd, or put <c>spec.version</c> back.</remarks>
    public static readonly BlockerRule VersionUnsaid = new("version-unsaid");

    /// <summary>The release is withdrawn: it may lose data.</summary>
    /// <remarks>Give a later release of the same minor version.</remarks>
    public static readonly BlockerRule VersionWithdrawn = new("version-withdrawn");

    /// <summary>
    /// Members have to run a later patch release before one may run the next minor version; or a cluster is to go back to a patch release
    /// from which there would be no way on again.
    /// </summary>
    /// <remarks>Go the way that the message gives, a commit for each stop.</remarks>
    public static readonly BlockerRule VersionFloor = new("version-floor");

    /// <summary>The rules between the two versions are not known to this release of the operator.</summary>
    /// <remarks>Give a version that is known, or use a release of the operator that knows it.</remarks>
    public static readonly BlockerRule VersionUnknown = new("version-unknown");

    /// <summary>
    /// An older minor version would not start on the members' data. Only etcd 3.6 and later make it ready for one, where members have
    /// volumes and all of them run.
    /// </summary>
    /// <remarks>Do what the message says: <see href="#another-version-of-etcd">another version</see>.</remarks>
    public static readonly BlockerRule VersionDowngrade = new("version-downgrade");

    /// <summary>A minor version is left out, up or down, and members work together across one only.</summary>
    /// <remarks>Go the way that the message gives, a commit for each stop.</remarks>
    public static readonly BlockerRule VersionJump = new("version-jump");

    /// <summary>The snapshot before another version could not be taken or verified, so no member is touched.</summary>
    /// <remarks>
    /// Fix what the message names, then delete the pod <c>NAME-snapshot</c>, and it is taken again; or put <c>spec.version</c> back. If the
    /// snapshots' volume is lost or full, approve with the annotation that the message gives that another one takes its place.
    /// </remarks>
    public static readonly BlockerRule SnapshotFailed = new("snapshot-failed");

    /// <summary>The version that git asks for was started on a copy of the data, and did not run, so no member is touched.</summary>
    /// <remarks>
    /// Give a version and an image that run, or put <c>spec.version</c> back. Where the cause is another, fix it, then delete the pod
    /// <c>NAME-snapshot</c>, and it is tried again.
    /// </remarks>
    public static readonly BlockerRule VersionDoesNotStart = new("version-does-not-start");

    /// <summary>Kubernetes does not run the pod that takes the snapshot before another version, so no member is touched.</summary>
    /// <remarks>
    /// Fix what the message names, and it resumes automatically; or put <c>spec.version</c> back. If the snapshots' volume is lost, approve
    /// with the annotation that the message gives that another one takes its place.
    /// </remarks>
    public static readonly BlockerRule SnapshotCannotStart = new("snapshot-cannot-start");

    /// <summary>
    /// The data has reached the quota, and etcd takes no writes. Old values have been dropped, and members defragmented: what keys hold now
    /// needs that much, or a volume has no room for defragmentation.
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

    /// <summary>etcd finds the data of members to differ and takes no writes, and it cannot be told which of them is right.</summary>
    /// <remarks>
    /// Save a snapshot of each member and decide which data is right; take each member that is wrong out by <c>etcdctl member remove</c>,
    /// then <c>etcdctl alarm disarm</c>. Where the status then asks for several approvals, they stand in one annotation, with commas.
    /// </remarks>
    public static readonly BlockerRule Corrupt = new("corrupt");

    /// <summary>
    /// A member that was replaced or removed has a pod on a node that does not say that it has ended, so it may still run.
    /// </summary>
    /// <remarks>
    /// Bring the node back; if it is gone for good, delete the pod by force: its volume goes, and another member takes its place. Where the
    /// loss of the node was approved, that is done automatically.
    /// </remarks>
    public static readonly BlockerRule PodDoesNotEnd = new("pod-does-not-end");

    /// <summary>A pod is left of which the StatefulSet was deleted without it, so nothing ends it.</summary>
    /// <remarks>Delete the pod.</remarks>
    public static readonly BlockerRule PodWithoutStatefulSet = new("pod-without-statefulset");

    /// <summary>A tombstone names the UID of another cluster of this name, or none.</summary>
    /// <remarks>
    /// Give the UID that the message names, or take the tombstone away: <see href="#deleting-an-etcd-cluster">deleting</see>.
    /// </remarks>
    public static readonly BlockerRule TombstoneOfAnotherUid = new("tombstone-of-another-uid");

    /// <summary>No quorum confirms who is a member, so none is changed.</summary>
    /// <remarks>It resumes automatically once the members answer.</remarks>
    public static readonly BlockerRule MembershipKnown = new("membership-known");

    /// <summary>Members answer for different etcd clusters.</summary>
    /// <remarks>Find out where the other cluster came from (a restored or copied volume), and take it away.</remarks>
    public static readonly BlockerRule OneClusterId = new("one-cluster-id");

    /// <summary>The members that answer do not agree on a leader.</summary>
    /// <remarks>It resumes automatically once they do.</remarks>
    public static readonly BlockerRule OneLeader = new("one-leader");

    /// <summary>Another member is a learner, and etcd takes one at a time.</summary>
    /// <remarks>It resumes automatically once that member votes or has left.</remarks>
    public static readonly BlockerRule NoOtherLearner = new("no-other-learner");

    /// <summary>A member is said to be corrupt, and might hand its data to another one.</summary>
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
