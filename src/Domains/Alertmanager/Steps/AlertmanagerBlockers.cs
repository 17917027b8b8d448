using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Domains.Alertmanager.Steps;

/// <summary>What keeps an Alertmanager from being changed.</summary>
internal static class AlertmanagerBlockers
{
    /// <summary>The document of an Alertmanager says <c>spec.paused: true</c>.</summary>
    /// <remarks>Set it to <c>false</c>.</remarks>
    public static readonly BlockerRule Paused = new("alertmanager-paused");

    /// <summary>
    /// A change would make an Alertmanager lose its silences: they are on no volume, and no other replica would receive them.
    /// </summary>
    /// <remarks>Save them first, as the message says, or approve their loss.</remarks>
    public static readonly BlockerRule SilencesInPod = new("silences-in-pod");

    /// <summary>No configuration can be built from the Alertmanager's documents and the Secrets that they name.</summary>
    /// <remarks>
    /// Fix the document or Secret that the message names. Until then the base configuration and the pods stay as they are.
    /// </remarks>
    public static readonly BlockerRule RenderingRefused = new("alertmanager-configuration");

    /// <summary>A running Alertmanager rejects the configuration. The previous one was restored, or there is none.</summary>
    /// <remarks>Fix the document or Secret that the message names.</remarks>
    public static readonly BlockerRule RefusedByAlertmanager = new("refused-by-alertmanager");

    public static readonly ServerMessages Words = new("Alertmanager", Live.AlertmanagerNames.WebPort)
    {
        Paused = Paused,
        RenderingRefused = RenderingRefused,
        RefusedByServer = RefusedByAlertmanager,
        ConfigurationRejected = RefusedByAlertmanager,
        ToCatchUp = "to serve and to be connected to the others",
        ToFix = "the document or the Secret",
    };
}
