using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Domains.Alertmanager.Steps;

/// <summary>What keeps an Alertmanager from being changed.</summary>
internal static class AlertmanagerBlockers
{
    /// <summary>The document of an Alertmanager says <c>spec.paused: true</c>.</summary>
    /// <remarks>Set it to <c>false</c>.</remarks>
    public static readonly BlockerRule Paused = new("alertmanager-paused");

    /// <summary>
    /// A change would have an Alertmanager forget its silences: no volume has them, and no other replica would learn them.
    /// </summary>
    /// <remarks>Save them before, as the message says, or approve that they are lost.</remarks>
    public static readonly BlockerRule SilencesInPod = new("silences-in-pod");

    /// <summary>No configuration can be made of what the documents of an Alertmanager name.</summary>
    /// <remarks>Fix the document or the Secret that the message names; until then the base and the pods stay as they are.</remarks>
    public static readonly BlockerRule RenderingRefused = new("alertmanager-configuration");

    /// <summary>A running Alertmanager refuses the configuration, and there is no earlier one to go back to, or that one is back.</summary>
    /// <remarks>Fix the document or the Secret that the message speaks of.</remarks>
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
