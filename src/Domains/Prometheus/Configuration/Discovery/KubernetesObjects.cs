using static GitOpsOperator.Domains.Prometheus.Configuration.Discovery.DiscoveryBuilders;

namespace GitOpsOperator.Domains.Prometheus.Configuration.Discovery;

internal static class KubernetesObjects
{
    public static readonly ServiceDiscovery Discovery = new(
        "kubernetesSDConfigs",
        "kubernetes_sd_configs",
        CopyField("apiServer", "api_server"),
        AddRole,
        BasicAuth,
        Authorization,
        OAuth2,
        Proxy,
        FollowRedirects,
        EnableHttp2,
        Tls,
        AddNamespaces,
        AddSelectors,
        AddAttachedMetadata
    );

    private static void AddRole(DiscoveryEntry entry)
    {
        var role = CopiedFields.ToLower(entry.Source["role"].Text ?? "");
        if (role != "endpointslice" || entry.Context.IsSupportedOrWarn(VersionGates.Discovery.EndpointSliceRole))
        {
            entry.Rendered.Add("role", role);
        }
    }

    private static void AddNamespaces(DiscoveryEntry entry)
    {
        if (entry.Source["namespaces"] is { Exists: true } namespaces)
        {
            var rendered = new ConfigMapping { { "names", ConfigSequence.FromTexts(namespaces["names"].Texts) } };
            rendered.Copy("own_namespace", namespaces["ownNamespace"]);
            entry.Rendered.Add("namespaces", rendered);
        }
    }

    private static void AddSelectors(DiscoveryEntry entry)
    {
        if (entry.Source["selectors"].Count > 0 && entry.Context.IsSupportedOrWarn(VersionGates.Discovery.Selectors))
        {
            entry.Rendered.Add("selectors", new ConfigSequence(entry.Source["selectors"].Items.Select(RenderSelector)));
        }
    }

    private static ConfigMapping RenderSelector(SpecNode selector)
    {
        var rendered = new ConfigMapping { { "role", CopiedFields.ToLower(selector["role"].Text ?? "") } };
        rendered.Copy("label", selector["label"]);
        rendered.Copy("field", selector["field"]);
        return rendered;
    }

    private static void AddAttachedMetadata(DiscoveryEntry entry)
    {
        var attachMetadata = entry.Source["attachMetadata"];
        if (!attachMetadata.Exists)
        {
            return;
        }

        var role = CopiedFields.ToLower(entry.Source["role"].Text ?? "");
        var gate = role switch
        {
            "pod" => VersionGates.Discovery.AttachMetadataToPods,
            "endpoints" or "endpointslice" => VersionGates.Discovery.AttachMetadataToEndpoints,
            _ => null,
        };
        if (gate is null)
        {
            entry.Context.Warn("attachMetadata is ignored, because it is supported only for the Pod, Endpoints and EndpointSlice roles");
        }
        else if (entry.Context.IsSupportedOrWarn(gate))
        {
            entry.Rendered.Add(gate.Name, new ConfigMapping { { "node", CopiedFields.Copy(attachMetadata["node"]) } });
        }
    }
}
