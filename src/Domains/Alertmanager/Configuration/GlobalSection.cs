using GitOpsOperator.Specs.Configuration;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>
/// Renders <c>spec.alertmanagerConfiguration.global</c>. The CRD groups settings by service, while Alertmanager uses flat keys. For
/// example, <c>smtp: {from: …}</c> becomes <c>smtp_from</c>.
/// </summary>
internal static class GlobalSection
{
    public static ConfigMapping Render(SpecNode global, ReceiverRendering renderer)
    {
        var section = new ConfigMapping();
        foreach (var (name, value) in renderer.Render(global, "Global"))
        {
            if (name == "http_config" || value is not ConfigMapping service)
            {
                section.Add(name.Replace("ops_genie", "opsgenie", StringComparison.Ordinal), value);
                continue;
            }

            // Alertmanager spells service names as one word, so rocketChat becomes rocketchat.
            var prefix = name.Replace("_", "", StringComparison.Ordinal);
            foreach (var (field, setting) in service)
            {
                var isHost = field == "smart_host";
                var key = isHost ? $"{prefix}_smarthost" : $"{prefix}_{field}";
                section.Add(key, isHost && setting is ConfigMapping host ? $"{GetText(host, "host")}:{GetText(host, "port")}" : setting);
            }
        }

        return section;
    }

    private static string GetText(ConfigMapping parent, string key) => (parent[key] as ConfigScalar)?.Text ?? "";
}
