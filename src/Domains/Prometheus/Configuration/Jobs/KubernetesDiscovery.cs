namespace GitOpsOperator.Domains.Prometheus.Configuration.Jobs;

internal static class KubernetesDiscovery
{
    public const string EndpointSlice = "endpointslice";
    private const string Endpoints = "endpoints";

    /// <summary>prometheus-operator's placeholder for the node name, which differs between the pods of a DaemonSet.</summary>
    public const string NodePlaceholder = "$(NODE_NAME)";

    /// <summary>
    /// Returns the discovery role that finds the endpoints of a Service. EndpointSlices are used only if the manifest requests them and
    /// both the API server and Prometheus support them.
    /// </summary>
    public static string GetEndpointRole(RenderingContext context, SpecNode requestedRole)
    {
        var role = requestedRole.Exists ? requestedRole : context.Spec["serviceDiscoveryRole"];
        var wantsSlices = role.Text == "EndpointSlice" && context.Input.Options.EndpointSlices;
        return wantsSlices && context.IsSupportedOrWarn(VersionGates.Discovery.EndpointSliceRole) ? EndpointSlice : Endpoints;
    }

    public static string GetEndpointLabelPrefix(string role) => $"__meta_kubernetes_{(role == EndpointSlice ? EndpointSlice : "endpoint")}";

    /// <param name="monitorNamespace">The monitor's namespace. By default, Prometheus discovers targets in this namespace.</param>
    /// <param name="secretNamespace">The namespace of the discovery's Secrets, or null to use the monitor's namespace.</param>
    public static ConfigMapping Render(
        RenderingContext context,
        string role,
        string monitorNamespace,
        SpecNode namespaceSelector,
        string? secretNamespace = null
    )
    {
        var discovery = new ConfigMapping { { "role", role } };
        if (FindNamespaceRestriction(context, monitorNamespace, namespaceSelector) is { } namespaces)
        {
            discovery.Add("namespaces", new ConfigMapping { { "names", ConfigSequence.FromTexts(namespaces) } });
        }

        AddApiServer(discovery, context, secretNamespace ?? monitorNamespace);
        return discovery;
    }

    public static void AddAttachedMetadata(
        this ConfigMapping discovery,
        RenderingContext context,
        VersionGate gate,
        SpecNode monitorSpec,
        SpecNode scrapeClass
    )
    {
        var attachMetadata = monitorSpec["attachMetadata"].Exists ? monitorSpec["attachMetadata"] : scrapeClass["attachMetadata"];
        var needsZone = context.Zones is not null && !context.Input.Options.PodsHaveZones;
        var needsMetadata = attachMetadata.Exists || needsZone;
        if (needsMetadata && context.IsSupportedOrWarn(gate))
        {
            var isNodeRequested = attachMetadata["node"].Boolean == true;
            discovery.Add(gate.Name, new ConfigMapping { { "node", needsZone || isNodeRequested } });
        }
    }

    /// <summary>
    /// Adds selectors that the API server evaluates. Server-side filtering reduces the number of objects that Prometheus watches.
    /// </summary>
    public static void AddSelectors(this ConfigMapping discovery, RenderingContext context, SpecNode monitorSpec, params string[] roles)
    {
        var labelQuery = ObjectSelection.IsServerSide(monitorSpec) ? ObjectSelection.ToQuery(monitorSpec["selector"]) : null;
        if (labelQuery is not null || context.Input.RunsOnEachNode)
        {
            var selectors = roles.Select(role => RenderSelector(context, role, labelQuery));
            discovery.Add("selectors", new ConfigSequence(selectors));
        }
    }

    private static ConfigMapping RenderSelector(RenderingContext context, string role, string? labelQuery)
    {
        var selector = new ConfigMapping { { "role", role } };
        if (labelQuery is not null)
        {
            selector.Add("label", labelQuery);
        }

        if (context.Input.RunsOnEachNode)
        {
            selector.Add("field", $"spec.nodeName={NodePlaceholder}");
        }

        return selector;
    }

    /// <summary>Returns null if targets are discovered in all namespaces.</summary>
    private static string[]? FindNamespaceRestriction(RenderingContext context, string monitorNamespace, SpecNode selector)
    {
        if (context.Spec["ignoreNamespaceSelectors"].Boolean == true)
        {
            return [monitorNamespace];
        }

        var selectsAllNamespaces = selector["any"].Boolean == true;
        if (selectsAllNamespaces)
        {
            return null;
        }

        var selectedNamespaces = selector["matchNames"].Texts.ToArray();
        return selectedNamespaces.Length == 0 ? [monitorNamespace] : selectedNamespaces;
    }

    private static void AddApiServer(ConfigMapping discovery, RenderingContext context, string namespaceName)
    {
        var apiServer = context.Spec["apiserverConfig"];
        if (apiServer.Exists)
        {
            discovery.Add("api_server", apiServer["host"].Text ?? "");
            discovery.AddBasicAuth(context, namespaceName, apiServer["basicAuth"]);
            discovery.CopyNonEmpty("bearer_token", apiServer["bearerToken"]);
            discovery.CopyNonEmpty("bearer_token_file", apiServer["bearerTokenFile"]);
            discovery.AddAuthorization(context, namespaceName, apiServer["authorization"]);
            TlsSettings.WithFiles(apiServer["tlsConfig"]).AddTo(discovery, context, namespaceName);
            discovery.AddProxy(context, namespaceName, apiServer);
        }
    }
}
