using System.Diagnostics;
using GitOpsOperator.Domains.Prometheus.Spec.Validation;
using GitOpsOperator.Specs.Findings;
using GitOpsOperator.TestKit.Manifests;

namespace GitOpsOperator.Domains.Prometheus.Tests.Spec;

/// <summary>Verifies that flags that would prevent Prometheus from starting are reported at their location in the manifest.</summary>
public sealed class AdditionalArgumentTests
{
    [Theory]
    [InlineData("{name: config.file, value: a}", "", "already sets --config.file")]
    [InlineData("{name: no-web.enable-lifecycle}", "", "already sets --no-web.enable-lifecycle")]
    [InlineData("{name: query.timeout, value: 1m}", "query: {timeout: 2m}", "spec.query.timeout instead")]
    [InlineData("{name: web.enable-admin-api}", "enableAdminAPI: true", "spec.enableAdminAPI instead")]
    [InlineData("{name: log.level, value: debug}", "logLevel: warn", "spec.logLevel instead")]
    [InlineData("{name: web.enable-otlp-receiver}", "version: v2.53.3", "--web.enable-otlp-receiver, which was added in 3.0")]
    [InlineData("{name: storage.tsdb.retention, value: 1d}", "version: v3.5.3", "removed after 2.55")]
    [InlineData("{name: web.enable-admin-apis}", "version: v3.5.3", "mean web.enable-admin-api?")]
    [InlineData("{name: web.enable-admin-api, value: 'true'}", "version: v3.5.3", "does not accept a value")]
    [InlineData("{name: web.page-title}", "version: v3.5.3", "has no value")]
    [InlineData("{name: storage.agent.path, value: /data}", "version: v3.5.3", "only in agent mode")]
    [InlineData("{name: --web.cors.origin, value: a}", "", "start with a dash")]
    public void Flag_that_prevents_startup_is_an_error_at_its_location(string argument, string field, string reason)
    {
        var finding = Assert.Single(Findings(field, argument));

        Assert.Equal((FindingSeverity.Error, "spec.additionalArgs[0].name", 6), (finding.Severity, finding.Field, finding.Location.Line));
        Assert.Contains(reason, finding.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{name: log.level, value: debug}", "logLevel: info")]
    [InlineData("{name: web.enable-admin-api}", "enableAdminAPI: false")]
    [InlineData("{name: web.enable-otlp-receiver}", "version: v3.5.3")]
    [InlineData("{name: web.enable-otlp-receiver}", "version: v3.99.0")]
    [InlineData("{name: enable-feature, value: extra-scrape-metrics}", "enableFeatures: [native-histograms]")]
    public void Valid_flags_produce_no_findings(string argument, string field) => Assert.Empty(Findings(field, argument));

    [Theory]
    [InlineData("{name: brand.new, value: a}", "v3.14.1", "cannot check the flag --brand.new", FindingSeverity.Warning)]
    [InlineData("{name: brand.new, value: a}", "v3.99.0", "cannot check the flag --brand.new", FindingSeverity.Warning)]
    [InlineData("{name: storage.tsdb.retention, value: 1d}", "v3.99.0", "removed after 2.55", FindingSeverity.Error)]
    [InlineData("{name: web.enable-otlp-receiver, value: 'true'}", "v3.99.0", "fail to start", FindingSeverity.Error)]
    public void Newer_release_may_only_add_flags(string argument, string version, string reason, FindingSeverity severity)
    {
        var finding = Assert.Single(Findings($"version: {version}", argument));

        Assert.Equal(severity, finding.Severity);
        Assert.Contains(reason, finding.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Unknown_flag_is_a_warning_if_the_release_is_unknown()
    {
        var finding = Assert.Single(Findings("replicas: 1", "{name: web.enable-admin-apis}"));

        Assert.Equal(FindingSeverity.Warning, finding.Severity);
        Assert.Contains("mean web.enable-admin-api?", finding.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{name: log.level, value: debug}", "logLevel: warn", "spec.thanos.logLevel instead")]
    [InlineData("{name: grpc-address, value: ':1'}", "", "spec.thanos.grpcListenLocal instead")]
    [InlineData("{name: http-grace-period, value: 1m}, {name: http-grace-period, value: 2m}", "", "duplicate flag")]
    [InlineData("{name: http-grace-perod, value: 1m}", "", "mean http-grace-period?")]
    [InlineData("{name: shipper.upload-concurrency, value: '2'}", "version: v0.38.0", "added in 0.41")]
    [InlineData("{name: http-grace-period, value: 1m}", "logLevel: warn", null)]
    public void Flag_that_prevents_the_Thanos_sidecar_from_starting_is_reported(string arguments, string field, string? reason)
    {
        var findings = SpecManifests
            .Read(
                $$"""
                apiVersion: monitoring.coreos.com/v1
                kind: Prometheus
                metadata: {name: main}
                spec:
                  thanos:
                    additionalArgs: [{{arguments}}]
                    {{field}}
                """
            )
            .Findings;

        Assert.Equal(reason is null ? 0 : 1, findings.Length);
        Assert.All(findings, finding => Assert.Contains(reason!, finding.Message, StringComparison.Ordinal));
        Assert.All(findings, finding => Assert.StartsWith("spec.thanos.additionalArgs[", finding.Field, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("storage.tsdb.retention.time, value: 15d", "only in server mode")]
    [InlineData("query.timeout, value: 1m", "only in server mode")]
    [InlineData("no-storage.agent.wal-compression", "spec.walCompression instead")]
    [InlineData("agent", "already sets")]
    [InlineData("storage.agent.retention.max-time, value: 1h", null)]
    public void Flag_that_prevents_an_agent_from_starting_is_reported(string argument, string? reason)
    {
        var findings = SpecManifests
            .Read(
                $$"""
                apiVersion: monitoring.coreos.com/v1alpha1
                kind: PrometheusAgent
                metadata: {name: edge}
                spec:
                  version: v3.5.3
                  walCompression: true
                  remoteWrite: [{url: "http://store.example"}]
                  additionalArgs: [{name: {{argument}}}]
                """
            )
            .Findings;

        Assert.Equal(reason is null ? 0 : 1, findings.Length);
        Assert.All(findings, finding => Assert.Contains(reason!, finding.Message, StringComparison.Ordinal));
    }

    [Fact]
    public void Duplicate_flag_is_reported_at_its_second_occurrence()
    {
        var finding = Assert.Single(Findings("", "{name: web.cors.origin, value: a}", "{name: web.cors.origin, value: b}"));

        Assert.Equal(7, finding.Location.Line);
    }

    /// <summary>If validation did not know a flag that the operator sets, a user could add a duplicate without an error.</summary>
    [Fact]
    public void Validation_knows_every_flag_that_the_operator_sets()
    {
        const string Uploading = "thanos: {objectStorageConfigFile: /bucket}\ntsdb: {outOfOrderTimeWindow: 1h}";
        string[] documents =
        [
            """
                disableCompaction: true
                enableAdminAPI: true
                enableOTLPReceiver: true
                enableRemoteWriteReceiver: true
                externalUrl: "http://prometheus.example"
                logFormat: json
                logLevel: debug
                query: {lookbackDelta: 5m, maxConcurrency: 1, maxSamples: 1, timeout: 1m}
                retentionSize: 1GB
                rules: {alert: {forGracePeriod: 1m, forOutageTolerance: 1m, resendDelay: 1m}}
                listenLocal: true
                walCompression: true
                web: {maxConnections: 5, pageTitle: a, httpConfig: {http2: false}}
                """,
            Uploading,
            $"{Uploading}\nversion: v3.9.0",
        ];
        var renderedFlags = documents
            .SelectMany(document => PrometheusArguments.Render(PrometheusTestStates.Desired(document), "a", "b"))
            .Select(argument => PrometheusFlags.Prometheus.GetFlagName(argument.Split('=')[0][2..]))
            .ToHashSet();

        Assert.Empty(renderedFlags.Except(AdditionalArgsValidator.Names));
        Assert.Empty(AdditionalArgsValidator.Names.Except(renderedFlags));
    }

    [Fact]
    public void Validation_knows_every_sidecar_flag_that_the_operator_sets()
    {
        const string Tls =
            "grpcServerTlsConfig: {certFile: /a, keyFile: /b, caFile: /c, minVersion: TLS12, cipherSuites: [a, b], curves: [c, d]}";
        const string Times = "minTime: 1h, readyTimeout: 1m, getConfigTimeout: 1m, getConfigInterval: 1m, logLevel: warn, logFormat: json";
        string[] documents =
        [
            $"version: v3.9.0\nthanos: {{{Tls}, {Times}, objectStorageConfigFile: /bucket, tracingConfigFile: /tracing}}\n"
                + "web: {tlsConfig: {certFile: /a, keyFile: /b}}",
            "thanos: {objectStorageConfig: {name: bucket, key: a}, tracingConfig: {name: tracing, key: a}}",
        ];

        var renderedFlags = documents
            .SelectMany(document => GetSidecar(document).Args.Skip(1))
            .Select(argument => argument.Split('=')[0][2..])
            .ToHashSet();

        Assert.Empty(renderedFlags.Except(AdditionalArgsValidator.SidecarNames));
        Assert.Equal(["prometheus.http-client-file"], AdditionalArgsValidator.SidecarNames.Except(renderedFlags));
        Assert.All(renderedFlags, name => Assert.NotNull(PrometheusFlags.Sidecar.FindFlagType(name)));
    }

    /// <summary>
    /// The operator sets some flags depending on the Prometheus and Thanos versions. Users may set those flags only if the operator does
    /// not.
    /// </summary>
    [Theory]
    [InlineData("version: v3.9.0", "", true)]
    [InlineData("version: v3.8.0", "", false)]
    [InlineData("version: v3.9.0", ", version: v0.40.1", false)]
    [InlineData("version: v3.9.0", ", version: v0.41.0", false)]
    [InlineData("version: v3.9.0", ", version: v0.42.0", true)]
    [InlineData("version: v3.9.0\ndisableCompaction: true", "", false)]
    [InlineData("replicas: 1", "", false)]
    public void Sidecar_flag_is_rejected_only_if_the_operator_also_sets_it(string spec, string thanos, bool isSet)
    {
        const string Flag = "shipper.ignore-unequal-block-size";
        var document = $"{spec}\nthanos: {{objectStorageConfigFile: /bucket{thanos}}}";

        Assert.Equal(isSet, GetSidecar(document).Args.Contains($"--{Flag}"));
        var added = document.Replace("/bucket", $"/bucket, additionalArgs: [{{name: {Flag}}}]", StringComparison.Ordinal);
        var findings = Findings(added.Replace("\n", "\n  ", StringComparison.Ordinal));
        Assert.Equal(isSet ? 1 : 0, findings.Count(finding => finding.Severity == FindingSeverity.Error));
    }

    /// <summary>Thanos expects one cipher per flag. It exits with "invalid cipher suite" if a flag lists several ciphers.</summary>
    [Fact]
    public void Sidecar_gets_one_flag_per_cipher_and_curve()
    {
        var arguments = GetSidecar("thanos: {grpcServerTlsConfig: {certFile: /a, keyFile: /b, cipherSuites: [a, b], curves: [c, d]}}").Args;

        Assert.Equal(
            ["ciphers=a", "ciphers=b", "curves=c", "curves=d"],
            arguments
                .Where(argument =>
                    argument.Contains("-tls-c", StringComparison.Ordinal) && !argument.Contains("cert", StringComparison.Ordinal)
                )
                .Select(argument => argument["--grpc-server-tls-".Length..])
        );
    }

    /// <summary>The excluded flags are missing from Debian's builds, which invert the lockfile flag and omit the OTLP receiver.</summary>
    [Theory]
    [InlineData(Binaries.Old, "storage.tsdb.no-lockfile", Traits = [Tier.Trait, Tier.Long])]
    [InlineData(Binaries.Newer, "storage.tsdb.no-lockfile", Traits = [Tier.Trait, Tier.Long])]
    [InlineData(Binaries.Newest, "web.enable-otlp-receiver")]
    [Tier(Tier.Test)]
    public async Task Flag_table_matches_the_real_Prometheus_binary(string role, string except)
    {
        var version = Binaries.Prometheus(role);
        var release = PrometheusVersion.Parse(version);
        var flags = PrometheusFlags
            .Prometheus.Names.Where(name => name != except && PrometheusFlags.Prometheus.FindFlagType(name) is not ("end" or "agent"))
            .ToArray();
        var supportedFlags = flags.Where(name => PrometheusFlags.Prometheus.IsSupportedIn(name, (release.Major, release.Minor))).ToArray();
        Assert.True(supportedFlags.Length > 40);

        Assert.DoesNotContain("unknown long flag", await RunWithFlagsAsync(supportedFlags), StringComparison.Ordinal);
        foreach (var name in flags.Except(supportedFlags))
        {
            Assert.Contains("unknown long flag", await RunWithFlagsAsync([name]), StringComparison.Ordinal);
        }

        async Task<string> RunWithFlagsAsync(IEnumerable<string> names)
        {
            var arguments = names.Select(name => PrometheusFlags.Prometheus.FindFlagType(name) == "boolean" ? $"--{name}" : $"--{name}=1");
            using var process = Process.Start(
                new ProcessStartInfo(Path.Combine(Binaries.Folder, "prometheus", version, "prometheus"), [.. arguments, "--version"])
                {
                    RedirectStandardOutput = true,
                    RedirectStandardError = true,
                }
            )!;
            var output = process.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
            return await process.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken) + await output;
        }
    }

    private static V1Container GetSidecar(string spec) =>
        PrometheusRendering
            .RenderStatefulSet(PrometheusTestStates.Desired(spec), 0, 1)
            .Spec.Template.Spec.Containers.Single(container => container.Name == ThanosSidecar.ContainerName);

    private static ImmutableArray<Finding> Findings(string field, params string[] arguments) =>
        SpecManifests
            .Read(
                $"""
                apiVersion: monitoring.coreos.com/v1
                kind: Prometheus
                metadata: {"{name: main}"}
                spec:
                  additionalArgs:
                {string.Join('\n', arguments.Select(argument => $"  - {argument}"))}
                  {field}
                """
            )
            .Findings;
}
