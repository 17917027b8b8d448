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
        foreach (var (name, setting) in renderer.Render(global, "Global"))
        {
            if (name != "http_config" && setting is ConfigMapping serviceSettings)
            {
                AddFlattenedSettings(section, name, serviceSettings);
            }
            else
            {
                section.Add(name.Replace("ops_genie", "opsgenie", StringComparison.Ordinal), setting);
            }
        }

        return section;
    }

    private static void AddFlattenedSettings(ConfigMapping section, string serviceName, ConfigMapping serviceSettings)
    {
        // Alertmanager spells service names as one word, so rocketChat becomes rocketchat.
        var prefix = serviceName.Replace("_", "", StringComparison.Ordinal);
        foreach (var (field, setting) in serviceSettings)
        {
            if (field == "smart_host")
            {
                AddSmartHost(section, $"{prefix}_smarthost", setting);
            }
            else
            {
                section.Add($"{prefix}_{field}", setting);
            }
        }
    }

    private static void AddSmartHost(ConfigMapping section, string key, ConfigNode smartHost)
    {
        if (smartHost is ConfigMapping address)
        {
            section.Add(key, $"{GetText(address, "host")}:{GetText(address, "port")}");
        }
        else
        {
            section.Add(key, smartHost);
        }
    }

    private static string GetText(ConfigMapping parent, string key) => (parent[key] as ConfigScalar)?.Text ?? "";
}
