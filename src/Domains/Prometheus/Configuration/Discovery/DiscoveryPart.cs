namespace GitOpsOperator.Domains.Prometheus.Configuration.Discovery;

/// <param name="Namespace">The namespace of the Secrets that the entry refers to.</param>
/// <param name="Source">The entry in the manifest.</param>
internal sealed record DiscoveryEntry(ConfigMapping Rendered, RenderingContext Context, string Namespace, SpecNode Source);

internal delegate void DiscoveryPart(DiscoveryEntry entry);

internal static class DiscoveryBuilders
{
    public static readonly DiscoveryPart BasicAuth = entry =>
        entry.Rendered.AddBasicAuth(entry.Context, entry.Namespace, entry.Source["basicAuth"]);
    public static readonly DiscoveryPart Authorization = entry =>
        entry.Rendered.AddAuthorization(entry.Context, entry.Namespace, entry.Source["authorization"]);
    public static readonly DiscoveryPart OAuth2 = entry => entry.Rendered.AddOAuth2(entry.Context, entry.Namespace, entry.Source["oauth2"]);
    public static readonly DiscoveryPart Proxy = entry => entry.Rendered.AddProxy(entry.Context, entry.Namespace, entry.Source);
    public static readonly DiscoveryPart Tls = entry =>
        TlsSettings.FromSecrets(entry.Source["tlsConfig"]).AddTo(entry.Rendered, entry.Context, entry.Namespace);
    public static readonly DiscoveryPart RefreshInterval = CopyField("refreshInterval", "refresh_interval");
    public static readonly DiscoveryPart Port = CopyField("port", "port");
    public static readonly DiscoveryPart FollowRedirects = CopyField("followRedirects", VersionGates.FollowRedirects);
    public static readonly DiscoveryPart EnableHttp2 = CopyField("enableHTTP2", VersionGates.EnableHttp2);
    public static readonly DiscoveryPart Filters = AddFilters;

    public static readonly DiscoveryPart AccessKeys = entry =>
    {
        if (entry.Source["accessKey"].Exists && entry.Source["secretKey"].Exists)
        {
            CopyRequiredSecret("accessKey", "access_key")(entry);
            CopyRequiredSecret("secretKey", "secret_key")(entry);
        }
    };

    public static DiscoveryPart CopyField(string field, string key) => entry => entry.Rendered.Copy(key, entry.Source[field]);

    public static DiscoveryPart CopyField(string field, VersionGate gate) =>
        entry => entry.Rendered.Copy(entry.Context, gate, entry.Source[field]);

    public static DiscoveryPart CopyRequired(string field, string key) =>
        entry => entry.Rendered.Add(key, CopiedFields.Copy(entry.Source[field]));

    public static DiscoveryPart CopyRequiredText(string field, string key) =>
        entry => entry.Rendered.Add(key, entry.Source[field].Text ?? "");

    public static DiscoveryPart CopyRequiredLowercase(string field, string key) =>
        entry => entry.Rendered.Add(key, CopiedFields.ToLower(entry.Source[field].Text ?? ""));

    public static DiscoveryPart CopyLowercase(string field, string key) =>
        entry => entry.Rendered.CopyAsLowercase(key, entry.Source[field]);

    public static DiscoveryPart CopyNonEmpty(string field, string key) => entry => entry.Rendered.CopyNonEmpty(key, entry.Source[field]);

    public static DiscoveryPart CopyNonEmpty(string field, VersionGate gate) =>
        entry => entry.Rendered.CopyNonEmpty(entry.Context, gate, entry.Source[field]);

    public static DiscoveryPart CopyRequiredSecret(string field, string key) =>
        entry =>
        {
            if (!entry.Source[field].Exists)
            {
                return;
            }

            if (entry.Context.ReadSecret(entry.Namespace, entry.Source[field]) is { } secretValue)
            {
                entry.Rendered.Add(key, secretValue);
            }
            else
            {
                entry.Context.AddError($"cannot read {field} from its Secret. Create the Secret key or remove the service discovery entry");
            }
        };

    /// <summary>Renders a Secret value. A missing value is rendered as an empty string, as in prometheus-operator.</summary>
    public static DiscoveryPart CopySecretOrEmpty(string field, string key) =>
        entry => entry.Rendered.Add(key, entry.Context.ReadSecret(entry.Namespace, entry.Source[field]) ?? "");

    /// <param name="fields">
    /// The manifest fields that make up the setting. If Prometheus is older, the operator warns about each of these fields that the
    /// manifest sets.
    /// </param>
    public static DiscoveryPart RequireVersion(PrometheusVersion minVersion, DiscoveryPart addSetting, params string[] fields) =>
        entry =>
        {
            if (entry.Context.Version >= minVersion || entry.Context.Input.Options.IgnoreVersions)
            {
                addSetting(entry);
                return;
            }

            foreach (var field in fields.Where(field => entry.Source[field].Exists))
            {
                entry.Context.Warn($"{field} is ignored, because the operator supports it only with Prometheus {minVersion} or later");
            }
        };

    /// <summary>
    /// Warns about fields that have no effect. The fields are valid in a manifest, but prometheus-operator does not render them for this
    /// service discovery.
    /// </summary>
    public static DiscoveryPart CreateIgnoredFieldsWarner(params string[] fields) =>
        entry =>
        {
            foreach (var field in fields.Where(field => entry.Source[field].Exists))
            {
                entry.Context.Warn($"{field} is ignored for this type of service discovery (prometheus-operator also ignores it)");
            }
        };

    private static void AddFilters(DiscoveryEntry entry)
    {
        var sortedFilters = entry.Source["filters"].Items.OrderBy(filter => filter["name"].Text, StringComparer.Ordinal);
        var renderedFilters = new ConfigSequence(sortedFilters.Select(RenderFilter));
        if (renderedFilters.Count > 0)
        {
            entry.Rendered.Add("filters", renderedFilters);
        }
    }

    private static ConfigMapping RenderFilter(SpecNode filter) =>
        new() { { "name", filter["name"].Text ?? "" }, { "values", ConfigSequence.FromTexts(filter["values"].Texts) } };
}
