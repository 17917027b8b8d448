namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>
/// Lists the Prometheus versions that support each configuration key. The data comes from the Prometheus changelog and from
/// prometheus-operator's version checks. Keys that are not listed exist in every supported version.
/// </summary>
internal static class VersionGates
{
    public static readonly VersionGate BodySizeLimit = FromVersion("body_size_limit", "2.28.0");
    public static readonly VersionGate EnableCompression = FromVersion("enable_compression", "2.49.0");
    public static readonly VersionGate EnableHttp2 = FromVersion("enable_http2", "2.35.0");
    public static readonly VersionGate FallbackScrapeProtocol = FromVersion("fallback_scrape_protocol", "3.0.0");
    public static readonly VersionGate FollowRedirects = FromVersion("follow_redirects", "2.26.0");
    public static readonly VersionGate HonorTimestamps = FromVersion("honor_timestamps", "2.9.0");
    public static readonly VersionGate NameEscapingScheme = FromVersion("metric_name_escaping_scheme", "3.4.0");
    public static readonly VersionGate NameValidationScheme = FromVersion("metric_name_validation_scheme", "3.0.0");
    public static readonly VersionGate ScrapeConfigFiles = FromVersion("scrape_config_files", "2.43.0");
    public static readonly VersionGate ScrapeProtocols = FromVersion("scrape_protocols", "2.49.0");
    public static readonly VersionGate TextProtocol1 = FromVersion("scrape protocol PrometheusText1.0.0", "3.0.0-rc.0");
    public static readonly VersionGate TrackTimestampsStaleness = FromVersion("track_timestamps_staleness", "2.48.0");

    public static class Access
    {
        public static readonly VersionGate Authorization = FromVersion("authorization", "2.26.0");
        public static readonly VersionGate OAuth2 = FromVersion("oauth2", "2.27.0");
        public static readonly VersionGate OAuth2ClientSettings = FromVersion("oauth2: proxy and tls_config", "2.43.0");
        public static readonly VersionGate ProxySettings = FromVersion(
            "no_proxy, proxy_from_environment and proxy_connect_header",
            "2.43.0"
        );
        public static readonly VersionGate TlsMaxVersion = FromVersion("max_version", "2.41.0");
        public static readonly VersionGate TlsMinVersion = FromVersion("min_version", "2.35.0");
    }

    public static class Histograms
    {
        public static readonly VersionGate AlwaysScrapeClassic = FromVersion("always_scrape_classic_histograms", "3.0.0-alpha");
        public static readonly VersionGate BucketLimit = FromVersion("native_histogram_bucket_limit", "2.45.0");
        public static readonly VersionGate ConvertClassic = FromVersion("convert_classic_histograms_to_nhcb", "3.0.0");
        public static readonly VersionGate MinBucketFactor = FromVersion("native_histogram_min_bucket_factor", "2.50.0");
        public static readonly VersionGate ScrapeClassic = FromVersion("scrape_classic_histograms", "2.45.0");
        public static readonly VersionGate ScrapeNative = FromVersion("scrape_native_histograms", "3.8.0");
    }

    public static class Global
    {
        public static readonly VersionGate BodySizeLimit = FromVersion("body_size_limit", "2.45.0");
        public static readonly VersionGate AlwaysScrapeClassicHistograms = FromVersion("always_scrape_classic_histograms", "3.5.0");
        public static readonly VersionGate ConvertClassicHistograms = FromVersion("convert_classic_histograms_to_nhcb", "3.4.0");
        public static readonly VersionGate QueryLogFile = FromVersion("query_log_file", "2.16.0");
        public static readonly VersionGate RuleQueryOffset = FromVersion("rule_query_offset", "2.53.0");
        public static readonly VersionGate Runtime = FromVersion("runtime", "2.53.0");
        public static readonly VersionGate ScrapeFailureLogFile = FromVersion("scrape_failure_log_file", "2.55.0");
    }

    public static class RuleGroups
    {
        public static readonly VersionGate Labels = FromVersion("labels", "3.0.0");
        public static readonly VersionGate QueryOffset = FromVersion("query_offset", "2.53.0");
    }

    public static class Discovery
    {
        public static readonly VersionGate AttachMetadataToEndpoints = FromVersion("attach_metadata", "2.37.0");
        public static readonly VersionGate AttachMetadataToPods = FromVersion("attach_metadata", "2.35.0");
        public static readonly VersionGate DnsTypeMx = FromVersion("type MX", "2.38.0");
        public static readonly VersionGate DnsTypeNs = FromVersion("type NS", "2.49.0");
        public static readonly VersionGate DockerMatchFirstNetwork = FromVersion("match_first_network", "2.54.1");
        public static readonly VersionGate Ec2Filters = FromVersion("filters", "2.3.0");
        public static readonly VersionGate Ec2FollowRedirects = FromVersion("follow_redirects", "2.41.0");
        public static readonly VersionGate Ec2EnableHttp2 = FromVersion("enable_http2", "2.41.0");
        public static readonly VersionGate Ec2Tls = FromVersion("tls_config", "2.41.0");
        public static readonly VersionGate EndpointSliceRole = FromVersion("role", "2.21.0");
        public static readonly VersionGate HetznerLabelSelector = FromVersion("label_selector", "3.5.0");
        public static readonly VersionGate Selectors = FromVersion("selectors", "2.17.0");
    }

    public static class Alerting
    {
        public static readonly VersionGate AlertRelabelConfigs = FromVersion("alert_relabel_configs", "2.51.0");
        public static readonly VersionGate ApiV1 = FromRange("api_version", "2.11.0", "3.0.0-alpha");
        public static readonly VersionGate ApiVersion = FromVersion("api_version", "2.11.0");
        public static readonly VersionGate BasicAuth = FromVersion("basic_auth", "2.26.0");
        public static readonly VersionGate Sigv4 = FromVersion("sigv4", "2.48.0");
    }

    public static class Sigv4
    {
        public static readonly VersionGate ExternalId = FromVersion("external_id", "3.11.0");
        public static readonly VersionGate UseFipsStsEndpoint = FromVersion("use_fips_sts_endpoint", "2.54.0");
    }

    public static class RemoteRead
    {
        public static readonly VersionGate FilterExternalLabels = FromVersion("filter_external_labels", "2.34.0");
        public static readonly VersionGate Headers = FromVersion("headers", "2.26.0");
        public static readonly VersionGate Name = FromVersion("name", "2.15.0");
    }

    public static class RemoteWrite
    {
        public static readonly VersionGate AzureAd = FromVersion("azuread", "2.45.0");
        public static readonly VersionGate AzureOAuth = FromVersion("oauth", "2.48.0");
        public static readonly VersionGate AzureScope = FromVersion("scope", "3.9.0");
        public static readonly VersionGate AzureSdk = FromVersion("sdk", "2.52.0");
        public static readonly VersionGate AzureWorkloadIdentity = FromVersion("workload_identity", "3.7.0");
        public static readonly VersionGate Headers = FromVersion("headers", "2.15.0");
        public static readonly VersionGate MaxRetries = FromRange("max_retries", "0.0.0", "2.11.0");
        public static readonly VersionGate MetadataConfig = FromVersion("metadata_config", "2.23.0");
        public static readonly VersionGate MetadataMaxSamples = FromVersion("max_samples_per_send", "2.29.0");
        public static readonly VersionGate MinShards = FromVersion("min_shards", "2.6.0");
        public static readonly VersionGate Name = FromVersion("name", "2.15.0");
        public static readonly VersionGate ProtobufMessage = FromVersion("protobuf_message", "2.54.0");
        public static readonly VersionGate RetryOnHttp429 = FromVersion("retry_on_http_429", "2.26.0");
        public static readonly VersionGate RoundRobinDns = FromVersion("round_robin_dns", "3.1.0");
        public static readonly VersionGate SampleAgeLimit = FromVersion("sample_age_limit", "2.50.0");
        public static readonly VersionGate SendExemplars = FromVersion("send_exemplars", "2.27.0");
        public static readonly VersionGate SendNativeHistograms = FromVersion("send_native_histograms", "2.40.0");
        public static readonly VersionGate Sigv4 = FromVersion("sigv4", "2.26.0");
    }

    public static class Storage
    {
        public static readonly VersionGate ChunkEncoding = FromVersion("chunk_encoding", "3.13.0");
        public static readonly VersionGate Exemplars = FromVersion("exemplars", "2.29.0");
        public static readonly VersionGate OutOfOrderTimeWindow = FromVersion("out_of_order_time_window", "2.39.0");
        public static readonly VersionGate OutOfOrderTimeWindowOfAgents = FromVersion("out_of_order_time_window", "2.54.0");
        public static readonly VersionGate Retention = FromVersion("retention", "3.11.0");
        public static readonly VersionGate Section = FromVersion("storage", "2.29.0");
        public static readonly VersionGate StaleSeriesCompaction = FromVersion("stale_series_compaction_threshold", "3.10.0");
    }

    public static class Otlp
    {
        public static readonly VersionGate ConvertHistograms = FromVersion("convert_histograms_to_nhcb", "3.4.0");
        public static readonly VersionGate IgnoreResourceAttributes = FromVersion("ignore_resource_attributes", "3.5.0");
        public static readonly VersionGate KeepIdentifyingAttributes = FromVersion("keep_identifying_resource_attributes", "3.1.0");
        public static readonly VersionGate PreserveUnderscores = FromVersion("label_name_preserve_multiple_underscores", "3.8.0");
        public static readonly VersionGate PromoteAllAttributes = FromVersion("promote_all_resource_attributes", "3.5.0");
        public static readonly VersionGate PromoteAttributes = FromVersion("promote_resource_attributes", "2.55.0");
        public static readonly VersionGate PromoteScopeMetadata = FromVersion("promote_scope_metadata", "3.6.0");
        public static readonly VersionGate Section = FromVersion("otlp", "2.55.0");
        public static readonly VersionGate TranslationStrategy = FromVersion("translation_strategy", "3.0.0");
        public static readonly VersionGate NoTranslation = FromVersion("translation strategy NoTranslation", "3.4.0");
        public static readonly VersionGate UnderscoresWithoutSuffixes = FromVersion(
            "translation strategy UnderscoreEscapingWithoutSuffixes",
            "3.6.0"
        );
        public static readonly VersionGate UnderscoreSanitization = FromVersion("label_name_underscore_sanitization", "3.8.0");
    }

    public static VersionGate FromVersion(string name, string version) => new(name, PrometheusVersion.Parse(version));

    private static VersionGate FromRange(string name, string since, string until) =>
        new(name, PrometheusVersion.Parse(since), PrometheusVersion.Parse(until));
}
