namespace GitOpsOperator.Domains.Postgres.Planning;

/// <summary>Rules that block changes to a Postgres.</summary>
public static class PostgresBlockers
{
    /// <summary>The manifest suspends all changes, including failovers. Only the certificate is renewed.</summary>
    /// <remarks>Remove <c>spec.suspend</c>.</remarks>
    public static readonly BlockerRule Suspended = new("postgres-suspended");

    /// <summary>The cluster's record, its Secret, or the data of its only member is missing.</summary>
    /// <remarks>Follow the message, or see <see href="../postgres/repair.md">repairs</see>.</remarks>
    public static readonly BlockerRule StateLost = new("postgres-state-lost");

    /// <summary>A member has a timeline that the operator did not start, so a user has promoted it.</summary>
    /// <remarks>Approve that member as the primary, or delete its PVC and its pod to discard its data.</remarks>
    public static readonly BlockerRule ManualPromotion = new("postgres-manual-promotion");

    /// <summary>The primary is down, and too few members respond to prove that a promotion loses no transaction.</summary>
    /// <remarks>Start another member, or approve the possible loss.</remarks>
    public static readonly BlockerRule FailoverUnproven = new("postgres-failover-unproven");

    /// <summary>A member is down, or does not replicate.</summary>
    /// <remarks>Fix the cause in the message. To replace a standby, delete its PVC.</remarks>
    public static readonly BlockerRule MemberDown = new("postgres-member-down");

    /// <summary>The manifest lowers the major version or changes the locale of a database, which existing data cannot follow.</summary>
    /// <remarks>Revert the field, or copy the data to a new cluster or database with <c>pg_dump</c>.</remarks>
    public static readonly BlockerRule Immutable = new("postgres-immutable");

    /// <summary>The cluster in <c>restore.from</c> has no backup, or its archive does not include <c>restore.time</c>.</summary>
    /// <remarks>Choose a time in the range that <c>gitops-operator backups</c> shows.</remarks>
    public static readonly BlockerRule RestoreSource = new("postgres-restore-source");

    /// <summary>The major upgrade that a pull request proposes has failed on a copy of the schema.</summary>
    /// <remarks>Remove or change the object that PostgreSQL's message names.</remarks>
    public static readonly BlockerRule UpgradeRejected = new("postgres-upgrade-rejected");

    /// <summary>A restore, an import or a major upgrade has failed. The cluster still has its previous data.</summary>
    /// <remarks>Fix the cause in the message, or revert the manifest.</remarks>
    public static readonly BlockerRule ReplacementFailed = new("postgres-replacement-failed");

    /// <summary>The image lacks a declared extension.</summary>
    /// <remarks>Correct the name, or set <c>spec.image</c> to an image with that extension.</remarks>
    public static readonly BlockerRule ExtensionMissing = new("postgres-extension-missing");

    /// <summary>The server does not know a time zone, a date style, a locale or a library in <c>spec.parameters</c>.</summary>
    /// <remarks>Correct the value, or remove the parameter.</remarks>
    public static readonly BlockerRule ParameterRejected = new("postgres-parameter-rejected");

    /// <summary>An empty server did not start with the new image and parameters, or it lacks an extension or a collation version.</summary>
    /// <remarks>Correct or revert the change. No member has restarted.</remarks>
    public static readonly BlockerRule TrialFailed = new("postgres-trial-failed");

    /// <summary>The Secret with the password of a role is missing or unreadable. The role keeps its current password.</summary>
    /// <remarks>Create the Secret, or correct the role's <c>password</c>.</remarks>
    public static readonly BlockerRule Password = new("postgres-password");

    /// <summary>The operator cannot issue or copy the server's certificate. Members keep their current one.</summary>
    /// <remarks>Correct or restore the Secret in the message.</remarks>
    public static readonly BlockerRule Certificate = new("postgres-certificate");
}
