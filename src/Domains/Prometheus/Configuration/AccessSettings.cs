namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>Renders the authentication and proxy settings of Prometheus' HTTP clients. Credentials come from Secrets.</summary>
internal static class AccessSettings
{
    public static void AddBasicAuth(this ConfigMapping target, RenderingContext context, string namespaceName, SpecNode basicAuth)
    {
        if (basicAuth.Exists)
        {
            target.Add(
                "basic_auth",
                new ConfigMapping
                {
                    { "username", context.ReadSecret(namespaceName, basicAuth["username"]) ?? "" },
                    { "password", context.ReadSecret(namespaceName, basicAuth["password"]) ?? "" },
                }
            );
        }
    }

    /// <param name="authorization">The authorization settings, which may refer to a file in the pod (<c>credentialsFile</c>).</param>
    public static void AddAuthorization(
        this ConfigMapping target,
        RenderingContext context,
        string namespaceName,
        SpecNode authorization
    ) =>
        target.AddAuthorization(
            context,
            namespaceName,
            authorization,
            authorization["credentials"],
            authorization["credentialsFile"].NonEmptyText
        );

    /// <summary>Adds the authorization of a job. The scrape class supplies defaults for the settings that the job omits.</summary>
    public static void AddJobAuthorization(
        this ConfigMapping target,
        RenderingContext context,
        string namespaceName,
        SpecNode authorization,
        SpecNode scrapeClass
    )
    {
        var defaults = scrapeClass["authorization"];
        if (authorization.IsBlank)
        {
            target.AddAuthorization(context, namespaceName, defaults);
            return;
        }

        var credentials = authorization["credentials"].Exists ? authorization["credentials"] : defaults["credentials"];
        var credentialsFile = credentials.Exists ? null : defaults["credentialsFile"].NonEmptyText;
        target.AddAuthorization(context, namespaceName, authorization, credentials, credentialsFile);
    }

    public static void AddOAuth2(this ConfigMapping target, RenderingContext context, string namespaceName, SpecNode oauth2)
    {
        var clientId = oauth2.Exists ? context.ReadSecretOrConfigMap(namespaceName, oauth2["clientId"]) : null;
        if (clientId is null)
        {
            return;
        }

        var clientSecret = context.ReadSecret(namespaceName, oauth2["clientSecret"]);
        if (clientSecret is null)
        {
            return;
        }

        var rendered = new ConfigMapping
        {
            { "client_id", clientId },
            { "client_secret", clientSecret },
            { "token_url", oauth2["tokenUrl"].Text ?? "" },
        };
        rendered.CopyNonEmpty("scopes", oauth2["scopes"]);
        rendered.CopyNonEmpty("endpoint_params", oauth2["endpointParams"]);
        var hasClientSettings = HasProxy(oauth2) || oauth2["tlsConfig"].Exists;
        if (hasClientSettings && context.IsSupportedOrWarn(VersionGates.Access.OAuth2ClientSettings))
        {
            rendered.AddProxy(context, namespaceName, oauth2);
            TlsSettings.FromSecrets(oauth2["tlsConfig"]).AddTo(rendered, context, namespaceName);
        }

        if (context.IsSupportedOrWarn(VersionGates.Access.OAuth2))
        {
            target.Add("oauth2", rendered);
        }
    }

    /// <param name="settings">The section of the manifest that contains the proxy fields.</param>
    public static void AddProxy(this ConfigMapping target, RenderingContext context, string namespaceName, SpecNode settings)
    {
        target.Copy("proxy_url", settings["proxyUrl"]);
        var hasProxyOptions =
            settings["noProxy"].Exists || settings["proxyFromEnvironment"].Exists || settings["proxyConnectHeader"].Exists;
        if (!hasProxyOptions || !context.IsSupportedOrWarn(VersionGates.Access.ProxySettings))
        {
            return;
        }

        target.Copy("no_proxy", settings["noProxy"]);
        target.Copy("proxy_from_environment", settings["proxyFromEnvironment"]);
        if (settings["proxyConnectHeader"].Exists)
        {
            var headers = new ConfigMapping();
            foreach (var (headerName, secretSelectors) in settings["proxyConnectHeader"].SortedFields)
            {
                var headerValues = secretSelectors.Items.Select(selector => context.ReadSecret(namespaceName, selector) ?? "");
                headers.Add(headerName, ConfigSequence.FromTexts(headerValues));
            }

            target.Add("proxy_connect_header", headers);
        }
    }

    public static void AddSigv4(this ConfigMapping target, RenderingContext context, VersionGate gate, string namespaceName, SpecNode sigv4)
    {
        if (!sigv4.Exists || !context.IsSupportedOrWarn(gate))
        {
            return;
        }

        var rendered = new ConfigMapping();
        rendered.CopyNonEmpty("region", sigv4["region"]);
        var hasKeys = sigv4["accessKey"].Exists && sigv4["secretKey"].Exists;
        var accessKey = hasKeys ? context.ReadSecret(namespaceName, sigv4["accessKey"]) : null;
        if (accessKey is { Length: > 0 } && context.ReadSecret(namespaceName, sigv4["secretKey"]) is { Length: > 0 } secretKey)
        {
            rendered.Add("access_key", accessKey);
            rendered.Add("secret_key", secretKey);
        }

        rendered.CopyNonEmpty("profile", sigv4["profile"]);
        rendered.CopyNonEmpty("role_arn", sigv4["roleArn"]);
        rendered.CopyNonEmpty(context, VersionGates.Sigv4.ExternalId, sigv4["externalId"]);
        rendered.Copy(context, VersionGates.Sigv4.UseFipsStsEndpoint, sigv4["useFIPSSTSEndpoint"]);
        target.Add("sigv4", rendered);
    }

    /// <summary>Adds the token from the deprecated <c>bearerTokenSecret</c> field.</summary>
    public static void AddBearerToken(this ConfigMapping target, RenderingContext context, string namespaceName, SpecNode selector)
    {
        if (selector["name"].NonEmptyText is not null && context.ReadSecret(namespaceName, selector) is { } token)
        {
            target.Add("bearer_token", token);
        }
    }

    private static bool HasProxy(SpecNode settings) =>
        settings["proxyUrl"].Exists
        || settings["noProxy"].Exists
        || settings["proxyFromEnvironment"].Exists
        || settings["proxyConnectHeader"].Exists;

    private static void AddAuthorization(
        this ConfigMapping target,
        RenderingContext context,
        string namespaceName,
        SpecNode authorization,
        SpecNode credentials,
        string? credentialsFile
    )
    {
        if (!authorization.Exists || !context.IsSupportedOrWarn(VersionGates.Access.Authorization))
        {
            return;
        }

        var rendered = new ConfigMapping { { "type", authorization["type"].NonEmptyText?.Trim() ?? "Bearer" } };
        if (credentials.Exists && context.ReadSecret(namespaceName, credentials) is { } credentialsText)
        {
            rendered.Add("credentials", credentialsText);
        }

        if (credentialsFile is not null)
        {
            rendered.Add("credentials_file", credentialsFile);
        }

        target.Add("authorization", rendered);
    }
}
