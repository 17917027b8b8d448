using GitOpsOperator.Monitoring.Rendering.Containers;

namespace GitOpsOperator.Domains.Alertmanager.Live.Access;

internal static class AlertmanagerServer
{
    public static readonly ServingContainer Container = new("alertmanager", AlertmanagerNames.WebPort);

    /// <summary>Describes an Alertmanager that listens only on localhost.</summary>
    public static readonly LocalServer Local = new(AlertmanagerNames.WebPort);

    /// <summary>
    /// Renders the web configuration file, or returns null if the manifest needs no such file. prometheus-operator uses the same directory
    /// for the file.
    /// </summary>
    public static PodFile? RenderWebConfig(SpecNode spec) => WebConfiguration.Render(spec, "/etc/alertmanager/web_config");
}
