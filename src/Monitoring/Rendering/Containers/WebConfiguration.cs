using GitOpsOperator.Specs.Configuration;

namespace GitOpsOperator.Monitoring.Rendering.Containers;

/// <summary>
/// Renders the file for <c>--web.config.file</c>, which contains a web server's TLS settings and response headers
/// (https://prometheus.io/docs/prometheus/latest/configuration/https/).
/// </summary>
public static class WebConfiguration
{
    public const string Annotation = "gitops-operator.dev/web-config";

    public const string VolumeName = "web-config";

    private const string FileName = "web-config.yaml";

    /// <summary>
    /// Renders the file. Returns null if the manifest has no web settings, in which case the server starts without the file.
    /// </summary>
    /// <param name="folder">The folder in the container for this file and the files that it references.</param>
    public static PodFile? Render(SpecNode spec, string folder)
    {
        var tls = spec["web"]["tlsConfig"];
        var http = spec["web"]["httpConfig"];
        if (tls.IsBlank && http.IsBlank)
        {
            return null;
        }

        var configuration = new ConfigMapping();
        var entries = new NamedEntries(folder);
        if (!tls.IsBlank)
        {
            configuration.Add("tls_server_config", ServerTls.Render(tls, "web.tlsConfig", entries));
        }

        if (!http.IsBlank)
        {
            configuration.Add("http_server_config", RenderHttpConfig(http));
        }

        return new(Annotation, folder, FileName, ConfigWriter.Write(configuration), entries.All);
    }

    public static bool IsEncrypted(SpecNode spec) => !spec["web"]["tlsConfig"].IsBlank;

    private static ConfigMapping RenderHttpConfig(SpecNode http)
    {
        var httpConfig = new ConfigMapping();
        httpConfig.Copy("http2", http["http2"]);
        var headerSpec = http["headers"];
        var headers = new ConfigMapping();
        headers.CopyNonEmpty("Content-Security-Policy", headerSpec["contentSecurityPolicy"]);
        headers.CopyNonEmpty("Strict-Transport-Security", headerSpec["strictTransportSecurity"]);
        AddLowercaseHeader(headers, "X-Content-Type-Options", headerSpec["xContentTypeOptions"]);
        AddLowercaseHeader(headers, "X-Frame-Options", headerSpec["xFrameOptions"]);
        headers.CopyNonEmpty("X-XSS-Protection", headerSpec["xXSSProtection"]);
        if (headers.Count > 0)
        {
            httpConfig.Add("headers", headers);
        }

        return httpConfig;
    }

    private static void AddLowercaseHeader(ConfigMapping headers, string headerName, SpecNode field)
    {
        if (field.NonEmptyText is { } headerValue)
        {
            headers.Add(headerName, CopiedFields.ToLower(headerValue));
        }
    }
}
