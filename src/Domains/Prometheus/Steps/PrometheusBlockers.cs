using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Domains.Prometheus.Steps;

/// <summary>What keeps a Prometheus from being changed.</summary>
internal static class PrometheusBlockers
{
    /// <summary>The document says <c>spec.paused: true</c>.</summary>
    /// <remarks>Set it to <c>false</c>.</remarks>
    public static readonly BlockerRule Paused = new("paused");

    /// <summary>prometheus-operator created the agents in another <c>spec.mode</c> than the document asks for.</summary>
    /// <remarks>
    /// Set the mode in which they run, and change it after the takeover. If they are no longer needed, delete what the message names.
    /// </remarks>
    public static readonly BlockerRule OtherMode = new("other-mode");

    /// <summary>No configuration can be made from the documents.</summary>
    /// <remarks>Fix the document that the message names. Until then the settings and pods of the Prometheus stay as they are.</remarks>
    public static readonly BlockerRule RenderingRefused = new("rendering-refused");

    /// <summary>Prometheus rejects its configuration at start, and there is no earlier one to roll back to.</summary>
    /// <remarks>Fix the document, or give another version, image or argument.</remarks>
    public static readonly BlockerRule RefusedByPrometheus = new("refused-by-prometheus");

    /// <summary>Prometheus rejects a new configuration and keeps running with the previous one.</summary>
    /// <remarks>Fix the document that the message names.</remarks>
    public static readonly BlockerRule ConfigurationRejected = new("configuration-rejected");

    /// <summary>The first replica with the new version scrapes less than the others, or fails to evaluate a rule.</summary>
    /// <remarks>Check its targets and rules and fix the document, or revert <c>spec.version</c>.</remarks>
    public static readonly BlockerRule CanaryWorse = new("canary-worse");

    /// <summary>No pod of Prometheus 3.11 or later can start, and the replicas of an older release would not survive a restart.</summary>
    /// <remarks>Make the new pod start, or set <c>spec.version</c> to the release that still runs; until then restart no replica.</remarks>
    public static readonly BlockerRule UpgradeStuck = new("retention-upgrade-stuck");

    public static readonly ServerMessages Words = new("Prometheus", Live.PrometheusNames.WebPort)
    {
        Paused = Paused,
        RenderingRefused = RenderingRefused,
        RefusedByServer = RefusedByPrometheus,
        ConfigurationRejected = ConfigurationRejected,
    };
}
