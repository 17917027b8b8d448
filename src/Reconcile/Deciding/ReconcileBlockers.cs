using GitOpsOperator.Specs;

namespace GitOpsOperator.Reconcile.Deciding;

/// <summary>What keeps clusters of any kind from being changed.</summary>
public static class ReconcileBlockers
{
    /// <summary>The change loses data, and the document does not approve just that.</summary>
    /// <remarks>
    /// Approve it with the annotation that the message gives (<see href="approvals.md">approvals</see>), or take it back.
    /// </remarks>
    public static readonly BlockerRule NeedsApproval = new("needs-approval");

    /// <summary>
    /// The newest document in git has an error, or cannot be told apart. The cluster stays as the last document that was accepted describes
    /// it, also after a restart of the operator.
    /// </summary>
    /// <remarks>Correct the place that the message names.</remarks>
    public static readonly BlockerRule DocumentUnusable = new("document-unusable");

    /// <summary>
    /// The repository that defines the cluster could not be read since the operator was started. The cluster is looked after as it was last
    /// accepted; one that was suspended, or in no document any more, is left alone.
    /// </summary>
    /// <remarks>Let the operator read the repository; the message has the error.</remarks>
    public static readonly BlockerRule DocumentUnread = new("document-unread");

    /// <summary>
    /// The document in git cannot be used since the operator was started, and the next step would do what <c>allow</c> refuses of the last
    /// accepted one. What runs stays, and certificates are renewed.
    /// </summary>
    /// <remarks>Commit a document that the repository may have, or have the operator's configuration allow the former one.</remarks>
    public static readonly BlockerRule AcceptedNotAllowed = new("accepted-not-allowed");

    /// <summary>The cluster is worse off than when the pull request was reviewed.</summary>
    /// <remarks>It resumes automatically when that is over; or read the comment, and commit another annotation in the document.</remarks>
    public static readonly BlockerRule WorseThanReviewed = new("worse-than-reviewed");

    /// <summary>The mode is <c>report</c>, and the live cluster has been changed.</summary>
    /// <remarks>Set the mode to <c>correct</c>, or change the live cluster back by hand.</remarks>
    public static readonly BlockerRule ReportOnly = new("report-only");

    /// <summary>Objects with the cluster's names belong to someone else: another operator, or people.</summary>
    /// <remarks>
    /// Delete nothing that runs. Give this operator back the <c>operatorId</c> that it had, leave the cluster to the operator that manages
    /// it, or choose another name.
    /// </remarks>
    public static readonly BlockerRule ForeignObjects = new("foreign-objects");

    /// <summary>What to do about objects of others, first of all where they are of this very operator under its former id.</summary>
    public const string ForeignObjectsRemediation =
        "Delete nothing that runs. If this operator had another operatorId before, give it back in its configuration; if another operator "
        + "manages them, leave them to it and take this document away; otherwise choose another metadata.name";

    /// <summary>Another operator looks after the StatefulSets of this name.</summary>
    /// <remarks>
    /// <see href="migrating.md#prometheus">Move it</see>: pause the object that the other operator goes by, as the message says, and do not
    /// delete it before.
    /// </remarks>
    public static readonly BlockerRule OtherOperatorActive = new("other-operator-active");

    /// <summary>
    /// A replica that its kubelet finds ready does not answer this operator, answers with more than 64 MiB, or has a certificate that the
    /// operator cannot check. What it runs is not known, and none beside it is restarted.
    /// </summary>
    /// <remarks>
    /// Let the operator reach its port; a NetworkPolicy may be in the way. Of a certificate the message says what is missing.
    /// </remarks>
    public static readonly BlockerRule ReplicaUnreachable = new("replica-unreachable");

    /// <summary>
    /// What is stored cannot move to the volumes that the document asks for: those of a Prometheus only grow, and those of an etcd
    /// cluster have to hold its data, and to outlive its pods.
    /// </summary>
    /// <remarks>Put <c>spec.storage</c> back, or make a new cluster with the other storage beside this one.</remarks>
    public static readonly BlockerRule StorageChange = new("storage-change");

    /// <summary>The cluster's namespace does not exist.</summary>
    /// <remarks>Create it, and the cluster begins automatically; or give another <c>metadata.namespace</c>.</remarks>
    public static readonly BlockerRule NamespaceMissing = new("namespace-missing");

    /// <summary>The API server refuses a write: the operator lacks a right, or a quota or a policy does not let it pass.</summary>
    /// <remarks>
    /// Give the operator the right, or change the quota or policy that the message names; it is tried again automatically.
    /// </remarks>
    public static readonly BlockerRule WriteForbidden = new("write-forbidden");

    /// <summary>The API server, a policy or an admission webhook refuses an object that the document leads to.</summary>
    /// <remarks>Do what the message asks for, or correct the document; it is tried again automatically.</remarks>
    public static readonly BlockerRule WriteRefused = new("write-refused");

    /// <summary>A plan ends, or has no step, where something has to come by itself.</summary>
    /// <remarks>It resumes automatically.</remarks>
    public static readonly BlockerRule Waiting = new("waiting");

    /// <summary>The cluster could not be looked at or changed: the message is the error.</summary>
    /// <remarks>It is tried again automatically, less and less often; the operator's log has the details.</remarks>
    public static readonly BlockerRule PassFailed = new("pass-failed");

    /// <summary>Returns the blocker for something that the policy refuses of a recalled document.</summary>
    /// <param name="what">The step or the object.</param>
    public static Blocker NotAllowed(string what, Finding violation) =>
        new(
            AcceptedNotAllowed,
            $"{what} is not allowed for the last accepted document: {violation.Field}: {violation.Message}",
            "Commit a document that the repository may have, or change the operator's configuration; until then what runs stays as it is"
        );
}
