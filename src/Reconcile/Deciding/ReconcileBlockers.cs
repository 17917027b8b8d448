using GitOpsOperator.Specs;

namespace GitOpsOperator.Reconcile.Deciding;

/// <summary>What keeps clusters of any kind from being changed.</summary>
public static class ReconcileBlockers
{
    /// <summary>The change loses data, and the document has no approval for exactly this change.</summary>
    /// <remarks>Add the annotation from the message (<see href="approvals.md">approvals</see>), or revert the change.</remarks>
    public static readonly BlockerRule NeedsApproval = new("needs-approval");

    /// <summary>
    /// The newest document in git has an error or is ambiguous. The cluster stays as the last accepted document describes it, also after a
    /// restart of the operator.
    /// </summary>
    /// <remarks>Correct the place that the message names.</remarks>
    public static readonly BlockerRule DocumentUnusable = new("document-unusable");

    /// <summary>
    /// The operator has not been able to read the cluster's repository since it started. It manages the cluster as last accepted, and
    /// leaves it alone if it was suspended or no longer defined.
    /// </summary>
    /// <remarks>Let the operator read the repository; the message has the error.</remarks>
    public static readonly BlockerRule DocumentUnread = new("document-unread");

    /// <summary>
    /// The document in git has been unusable since the operator started, and <c>allow</c> forbids the next step for the last accepted one.
    /// Members keep running, and certificates are renewed.
    /// </summary>
    /// <remarks>
    /// Commit a document that the repository is allowed to have, or allow the former one in the operator's configuration.
    /// </remarks>
    public static readonly BlockerRule AcceptedNotAllowed = new("accepted-not-allowed");

    /// <summary>The cluster is in a worse state than when the pull request was reviewed.</summary>
    /// <remarks>
    /// It resumes automatically when the cluster recovers. Or read the comment, and commit another annotation in the document.
    /// </remarks>
    public static readonly BlockerRule WorseThanReviewed = new("worse-than-reviewed");

    /// <summary>The mode is <c>report</c>, and the live cluster has been changed.</summary>
    /// <remarks>Set the mode to <c>correct</c>, or change the live cluster back by hand.</remarks>
    public static readonly BlockerRule ReportOnly = new("report-only");

    /// <summary>Objects with the cluster's names belong to another operator or were created by hand.</summary>
    /// <remarks>
    /// Delete nothing that runs. Restore this operator's former <c>operatorId</c>, leave the cluster to the operator that manages it, or
    /// choose another name.
    /// </remarks>
    public static readonly BlockerRule ForeignObjects = new("foreign-objects");

    /// <summary>What to do about objects of others, first of all where they are of this very operator under its former id.</summary>
    public const string ForeignObjectsRemediation =
        "Delete nothing that runs. If this operator had another operatorId before, give it back in its configuration; if another operator "
        + "manages them, leave them to it and take this document away; otherwise choose another metadata.name";

    /// <summary>Another operator manages the StatefulSets of this name.</summary>
    /// <remarks>
    /// <see href="migrating.md#prometheus">Migrate it</see>: pause the other operator's object as the message says. Do not delete that
    /// object first.
    /// </remarks>
    public static readonly BlockerRule OtherOperatorActive = new("other-operator-active");

    /// <summary>
    /// A replica is ready according to its kubelet, but it does not answer the operator, answers with more than 64 MiB, or has a
    /// certificate that the operator cannot verify. Its state is unknown, so no other replica is restarted.
    /// </summary>
    /// <remarks>
    /// Let the operator reach its port; a NetworkPolicy may block it. For a certificate, the message says what is missing.
    /// </remarks>
    public static readonly BlockerRule ReplicaUnreachable = new("replica-unreachable");

    /// <summary>
    /// The stored data cannot move to the volumes that the document asks for. Prometheus volumes can only grow. etcd volumes must fit the
    /// data and outlive the pods.
    /// </summary>
    /// <remarks>Revert <c>spec.storage</c>, or create a second cluster with the other storage.</remarks>
    public static readonly BlockerRule StorageChange = new("storage-change");

    /// <summary>The cluster's namespace does not exist.</summary>
    /// <remarks>Create it, and the cluster begins automatically; or give another <c>metadata.namespace</c>.</remarks>
    public static readonly BlockerRule NamespaceMissing = new("namespace-missing");

    /// <summary>The API server forbids a write: the operator lacks a permission, or a quota or policy denies it.</summary>
    /// <remarks>Grant the permission, or change the quota or policy that the message names. The write is retried automatically.</remarks>
    public static readonly BlockerRule WriteForbidden = new("write-forbidden");

    /// <summary>The API server, a policy or an admission webhook rejects an object that was rendered from the document.</summary>
    /// <remarks>Do what the message asks for, or correct the document. The write is retried automatically.</remarks>
    public static readonly BlockerRule WriteRefused = new("write-refused");

    /// <summary>The plan stops at a point where the operator has to wait for something.</summary>
    /// <remarks>It resumes automatically.</remarks>
    public static readonly BlockerRule Waiting = new("waiting");

    /// <summary>The operator failed to observe or change the cluster. The message is the error.</summary>
    /// <remarks>It is retried automatically with back-off. The operator's log has the details.</remarks>
    public static readonly BlockerRule PassFailed = new("pass-failed");

    /// <summary>Adds to a blocker which repairs the policy forbids for the recalled document, before one of them is needed.</summary>
    /// <param name="held">Why the document in git is not in force.</param>
    public static Blocker WithForbiddenRepairs(Blocker held, PolicyViolations violations)
    {
        if ((violations.Cluster ?? violations.Pods) is not { } violation)
        {
            return held;
        }

        var effect = violations.Cluster is null
            ? "no lost member or StatefulSet is replaced, and no other pod is made from it"
            : "nothing is repaired or made";
        return held with
        {
            Remediation = $"{held.Remediation}. But allow refuses {violation.Field} of the last accepted document, so {effect}",
        };
    }

    /// <summary>Returns the blocker for something that the policy refuses of a recalled document.</summary>
    /// <param name="what">The step or the object.</param>
    public static Blocker NotAllowed(string what, Finding violation) =>
        new(
            AcceptedNotAllowed,
            $"{what} is not allowed for the last accepted document: {violation.Field}: {violation.Message}",
            "Commit a document that the repository may have, or change the operator's configuration; until then what runs stays as it is"
        );
}
