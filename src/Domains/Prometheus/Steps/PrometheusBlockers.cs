using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Domains.Prometheus.Steps;

/// <summary>What keeps a Prometheus from being changed.</summary>
internal static class PrometheusBlockers
{
    /// <summary>The document says <c>spec.paused: true</c>.</summary>
    /// <remarks>Set it to <c>false</c>.</remarks>
    public static readonly BlockerRule Paused = new("paused");

    /// <summary>prometheus-operator has made the agents in another <c>spec.mode</c> than the document asks for.</summary>
    /// <remarks>
    /// Give the mode in which they run, and change it once they are taken over. Where nothing of them is needed any more, delete what the
    /// message names.
    /// </remarks>
    public static readonly BlockerRule OtherMode = new("other-mode");

    /// <summary>No configuration can be made from the documents.</summary>
    /// <remarks>Fix the document that the message names; until then the Prometheus' own settings and its pods stay as they are.</remarks>
    public static readonly BlockerRule RenderingRefused = new("rendering-refused");

    /// <summary>Prometheus refuses its configuration at start, and there is no other one to go back to.</summary>
    /// <remarks>Fix the document, or give another version, image or argument.</remarks>
    public static readonly BlockerRule RefusedByPrometheus = new("refused-by-prometheus");

    /// <summary>Prometheus refuses a configuration, and runs on with the one before.</summary>
    /// <remarks>Fix the document that the message names.</remarks>
    public static readonly BlockerRule ConfigurationRejected = new("configuration-rejected");

    /// <summary>The first replica of another version scrapes less than the others, or fails to evaluate a rule.</summary>
    /// <remarks>See its targets and rules and fix the document, or put <c>spec.version</c> back.</remarks>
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
