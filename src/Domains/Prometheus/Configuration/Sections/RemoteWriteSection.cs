using GitOpsOperator.Domains.Prometheus.Configuration.Jobs;

namespace GitOpsOperator.Domains.Prometheus.Configuration.Sections;

internal static class RemoteWriteSection
{
    public static void AddTo(ConfigMapping configuration, RenderingContext context)
    {
        var targets = context.Spec["remoteWrite"];
        if (targets.Count > 0)
        {
            configuration.Add(
                "remote_write",
                new ConfigSequence(targets.Items.Select((target, index) => RenderTarget(context, target, index)))
            );
        }
    }

    private static ConfigMapping RenderTarget(RenderingContext context, SpecNode target, int index)
    {
        var namespaceName = context.Input.Namespace;
        context.CurrentJobName = $"remoteWrite[{index}]";
        var rendered = new ConfigMapping { { "url", target["url"].Text ?? "" } };
        rendered.Copy("remote_timeout", target["remoteTimeout"]);
        rendered.CopyNonEmpty(context, VersionGates.RemoteWrite.Headers, target["headers"]);
        rendered.CopyNonEmpty(context, VersionGates.RemoteWrite.Name, target["name"]);
        if (target["messageVersion"].Text is { } messageVersion && context.IsSupportedOrWarn(VersionGates.RemoteWrite.ProtobufMessage))
        {
            var messageType = messageVersion == "V2.0" ? "io.prometheus.write.v2.Request" : "prometheus.WriteRequest";
            rendered.Add(VersionGates.RemoteWrite.ProtobufMessage.Name, messageType);
        }

        rendered.Copy(context, VersionGates.RemoteWrite.SendExemplars, target["sendExemplars"]);
        rendered.Copy(context, VersionGates.RemoteWrite.SendNativeHistograms, target["sendNativeHistograms"]);
        if (target["writeRelabelConfigs"].Count > 0)
        {
            rendered.Add("write_relabel_configs", Relabeling.FromManifest(target["writeRelabelConfigs"]));
        }

        AddAuthenticationTlsAndProxy(rendered, context, namespaceName, target);
        rendered.AddSigv4(context, VersionGates.RemoteWrite.Sigv4, namespaceName, target["sigv4"]);
        AddAzureAd(rendered, context, namespaceName, target["azureAd"]);
        rendered.Copy(context, VersionGates.FollowRedirects, target["followRedirects"]);
        rendered.Copy(context, VersionGates.EnableHttp2, target["enableHTTP2"]);
        AddQueue(rendered, context, target["queueConfig"]);
        AddMetadata(rendered, context, target["metadataConfig"], hasInlineMetadata: target["messageVersion"].Text == "V2.0");
        rendered.Copy(context, VersionGates.RemoteWrite.RoundRobinDns, target["roundRobinDNS"]);
        return rendered;
    }

    public static void AddAuthenticationTlsAndProxy(ConfigMapping rendered, RenderingContext context, string namespaceName, SpecNode target)
    {
        rendered.AddBasicAuth(context, namespaceName, target["basicAuth"]);
        rendered.CopyNonEmpty("bearer_token", target["bearerToken"]);
        rendered.CopyNonEmpty("bearer_token_file", target["bearerTokenFile"]);
        rendered.AddOAuth2(context, namespaceName, target["oauth2"]);
        TlsSettings.WithFiles(target["tlsConfig"]).AddTo(rendered, context, namespaceName);
        rendered.AddAuthorization(context, namespaceName, target["authorization"]);
        rendered.AddProxy(context, namespaceName, target);
    }

    private static void AddAzureAd(ConfigMapping rendered, RenderingContext context, string namespaceName, SpecNode settings)
    {
        if (!settings.Exists || !context.IsSupportedOrWarn(VersionGates.RemoteWrite.AzureAd))
        {
            return;
        }

        var azureAd = new ConfigMapping();
        if (settings["managedIdentity"] is { Exists: true } managedIdentity)
        {
            var identity = new ConfigMapping();
            identity.CopyNonEmpty("client_id", managedIdentity["clientId"]);
            azureAd.Add("managed_identity", identity);
        }

        AddAzureOAuth(azureAd, context, namespaceName, settings["oauth"]);

        if (settings["sdk"] is { Exists: true } sdk && context.IsSupportedOrWarn(VersionGates.RemoteWrite.AzureSdk))
        {
            azureAd.Add("sdk", new ConfigMapping { { "tenant_id", sdk["tenantId"].Text ?? "" } });
        }

        AddAzureWorkloadIdentity(azureAd, context, settings["workloadIdentity"]);

        azureAd.Copy("cloud", settings["cloud"]);
        azureAd.CopyNonEmpty(context, VersionGates.RemoteWrite.AzureScope, settings["scope"]);
        rendered.Add(VersionGates.RemoteWrite.AzureAd.Name, azureAd);
    }

    private static void AddAzureOAuth(ConfigMapping azureAd, RenderingContext context, string namespaceName, SpecNode oauth)
    {
        var clientSecret = oauth.Exists ? context.ReadSecret(namespaceName, oauth["clientSecret"]) : null;
        if (clientSecret is not null && context.IsSupportedOrWarn(VersionGates.RemoteWrite.AzureOAuth))
        {
            azureAd.Add(
                "oauth",
                new ConfigMapping
                {
                    { "client_id", oauth["clientId"].Text ?? "" },
                    { "client_secret", clientSecret },
                    { "tenant_id", oauth["tenantId"].Text ?? "" },
                }
            );
        }
    }

    private static void AddAzureWorkloadIdentity(ConfigMapping azureAd, RenderingContext context, SpecNode identity)
    {
        if (identity.Exists && context.IsSupportedOrWarn(VersionGates.RemoteWrite.AzureWorkloadIdentity))
        {
            azureAd.Add(
                "workload_identity",
                new ConfigMapping { { "client_id", identity["clientId"].Text ?? "" }, { "tenant_id", identity["tenantId"].Text ?? "" } }
            );
        }
    }

    private static void AddQueue(ConfigMapping rendered, RenderingContext context, SpecNode settings)
    {
        if (!settings.Exists)
        {
            return;
        }

        var queue = new ConfigMapping();
        queue.CopyNonEmpty("capacity", settings["capacity"]);
        queue.CopyNonEmpty(context, VersionGates.RemoteWrite.MinShards, settings["minShards"]);
        queue.CopyNonEmpty("max_shards", settings["maxShards"]);
        queue.CopyNonEmpty("max_samples_per_send", settings["maxSamplesPerSend"]);
        queue.Copy("batch_send_deadline", settings["batchSendDeadline"]);
        queue.CopyNonEmpty(context, VersionGates.RemoteWrite.MaxRetries, settings["maxRetries"]);
        queue.Copy("min_backoff", settings["minBackoff"]);
        queue.Copy("max_backoff", settings["maxBackoff"]);
        queue.CopyNonEmpty(context, VersionGates.RemoteWrite.RetryOnHttp429, settings["retryOnRateLimit"]);
        queue.Copy(context, VersionGates.RemoteWrite.SampleAgeLimit, settings["sampleAgeLimit"]);
        rendered.Add("queue_config", queue);
    }

    /// <param name="hasInlineMetadata">
    /// True if the remote write message format already includes metadata with the samples. In that case, Prometheus sends no separate
    /// metadata requests.
    /// </param>
    private static void AddMetadata(ConfigMapping rendered, RenderingContext context, SpecNode settings, bool hasInlineMetadata)
    {
        if (settings.Exists && context.IsSupportedOrWarn(VersionGates.RemoteWrite.MetadataConfig))
        {
            var isSendRequested = settings["send"].Boolean == true;
            var metadata = new ConfigMapping { { "send", isSendRequested && !hasInlineMetadata } };
            metadata.CopyNonEmpty("send_interval", settings["sendInterval"]);
            metadata.Copy(context, VersionGates.RemoteWrite.MetadataMaxSamples, settings["maxSamplesPerSend"]);
            rendered.Add(VersionGates.RemoteWrite.MetadataConfig.Name, metadata);
        }
    }
}
