namespace GitOpsOperator.Reconcile.Status.Health;

/// <summary>An outcome that shows whether a cluster does its work, beyond matching Git. Each check has its own condition.</summary>
/// <param name="Label">The name of the check's row in the output of <c>status</c>.</param>
/// <param name="Failure">The failure in a few words, for tables and commit subjects.</param>
/// <param name="Success">The message of the condition while it is true.</param>
public sealed record HealthCheck(string Type, string Label, string Failure, string Success)
{
    /// <summary>The reason of an unknown condition whose errors have stopped without an observed success.</summary>
    public const string AwaitingSuccess = "AwaitingSuccess";

    public static readonly HealthCheck Alerts = new(
        "AlertsDelivered",
        "alerting",
        "alerts are not delivered",
        "The replicas have a destination for alerts, and the operator has observed no persistent send errors"
    )
    {
        RecoveryReason = "AlertDeliveryRecovered",
        Remedy = "Check the Service name, namespace, port, scheme, pathPrefix and credentials in spec.alerting",
        RecoveryHint = "A send error ends only when an alert is sent successfully, so let a test alert fire if no alert is firing",
    };

    public static readonly HealthCheck Notifications = new(
        "NotificationsDelivered",
        "notifications",
        "notifications fail",
        "The operator has observed no recent notification failures"
    )
    {
        RecoveryReason = "NotificationsRecovered",
        Remedy = "Look up the error in the replicas' logs, and check the receiver's URL, credentials and templates",
        RecoveryHint = "The failure ends only when a notification succeeds, so send a test alert to the receiver after the fix",
    };

    public static readonly HealthCheck Rules = new("RulesEvaluated", "rules", "rules fail", "No rule fails to evaluate")
    {
        RecoveryReason = "RulesRecovered",
        Remedy = "Look up the full error on a replica's Rules page, and correct the rule",
        Grace = TimeSpan.FromSeconds(45),
    };

    /// <summary>Healthy installations often have monitors without targets, such as those for a managed control plane.</summary>
    public static readonly HealthCheck Targets = new(
        "TargetsDiscovered",
        "targets",
        "monitors have no targets",
        "Every monitor has targets or is labeled as optional"
    )
    {
        RecoveryReason = "TargetsRecovered",
        Remedy = "The explain command shows the likely cause",
        Grace = TimeSpan.FromSeconds(60),
        IsAdvisory = true,
    };

    /// <summary>A target that is down is usually a problem of its workload, not of Prometheus.</summary>
    public static readonly HealthCheck Scrapes = new(
        "TargetsScraped",
        "scrapes",
        "scrapes fail",
        "In every job, at least half of the targets are up"
    )
    {
        RecoveryReason = "ScrapesRecovered",
        Remedy = "Look up the error on a replica's Targets page",
        Grace = TimeSpan.FromSeconds(60),
        IsAdvisory = true,
    };

    public static readonly HealthCheck RemoteWrite = new(
        "SamplesDelivered",
        "remote write",
        "remote write fails",
        "The operator has observed no persistent remote write errors or delays"
    )
    {
        RecoveryReason = "RemoteWriteRecovered",
        Remedy = "Look up the error in the replicas' logs, and check the URL and credentials in spec.remoteWrite",
        Grace = TimeSpan.FromSeconds(60),
    };

    public static readonly HealthCheck Silences = new(
        "SilencesSaved",
        "silences",
        "silences are not saved",
        "The operator has observed no recent failure to save the silences"
    )
    {
        RecoveryReason = "SilencesRecovered",
        Remedy = "Check spec.securityContext.fsGroup and the volume's free space",
        RecoveryHint = "The failure ends only when the replica saves its silences, which it does every 15 minutes",
        AttemptInterval = TimeSpan.FromMinutes(15),
    };

    public static readonly HealthCheck Uploads = new(
        "BlocksUploaded",
        "uploads",
        "Thanos uploads fail",
        "The operator has observed no persistent upload errors"
    )
    {
        RecoveryReason = "UploadsRecovered",
        Remedy = "Look up the error in the log of thanos-sidecar, and check the bucket's credentials and spec.securityContext.runAsUser",
        Grace = TimeSpan.FromSeconds(60),
    };

    public static readonly ImmutableArray<HealthCheck> All =
    [
        Alerts,
        Notifications,
        Rules,
        Targets,
        Scrapes,
        RemoteWrite,
        Silences,
        Uploads,
    ];

    /// <summary>The reason of the event that reports the end of a failure.</summary>
    public required string RecoveryReason { get; init; }

    /// <summary>The recommended user action, without a trailing period.</summary>
    public required string Remedy { get; init; }

    /// <summary>How to end a failure that stops a rollout, without a trailing period. Null if correcting the cause is enough.</summary>
    public string? RecoveryHint { get; init; }

    /// <summary>How long a problem must last before it is reported, and how long it must be absent before it is cleared.</summary>
    public TimeSpan Grace { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The time between the attempts of a server that does not retry. A failure is reported for that much longer.</summary>
    public TimeSpan AttemptInterval { get; init; }

    /// <summary>
    /// True if a problem can be intentional. Such a problem does not make the cluster degraded, and it stops a rollout only if the same
    /// resource worked before the change.
    /// </summary>
    public bool IsAdvisory { get; init; }

    /// <summary>Returns the check that owns a condition type, or null for any other condition.</summary>
    public static HealthCheck? Find(string type) => All.FirstOrDefault(check => check.Type == type);
}
