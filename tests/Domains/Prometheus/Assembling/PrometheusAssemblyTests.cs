using System.Net;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Reconcile.Objects.Writing;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Domains.Prometheus.Tests.Assembling;

/// <summary>Tests the rendering of manifests that reference Secrets and ConfigMaps in the cluster.</summary>
public sealed class PrometheusAssemblyTests
{
    private const string Monitors = """
        apiVersion: monitoring.coreos.com/v1
        kind: ServiceMonitor
        metadata: {name: guarded, namespace: monitoring}
        spec:
          selector: {}
          endpoints:
          - port: web
            scheme: https
            basicAuth:
              username: {name: credentials, key: user}
              password: {name: credentials, key: password}
            tlsConfig:
              ca: {configMap: {name: authority, key: ca.crt}}
              cert: {secret: {name: client, key: tls.crt}}
              keySecret: {name: client, key: tls.key}
        ---
        apiVersion: monitoring.coreos.com/v1
        kind: ServiceMonitor
        metadata: {name: open, namespace: monitoring}
        spec:
          selector: {}
          endpoints: [{port: web}]
        """;

    private static readonly Objects All = new()
    {
        [new(IsSecret: true, "monitoring", "credentials")] = new() { ["user"] = "reader", ["password"] = "hunter2 and more" },
        [new(IsSecret: true, "monitoring", "client")] = new() { ["tls.crt"] = Pem("CERTIFICATE"), ["tls.key"] = Pem("KEY") },
        [new(IsSecret: false, "monitoring", "authority")] = new() { ["ca.crt"] = Pem("AUTHORITY") },
    };

    [Fact]
    public async Task Secret_values_are_inlined_and_certificates_share_the_configuration_Secret()
    {
        var desired = Desired(Monitors);
        var rendered = await RenderAsync(desired, All);

        var shard = rendered.Files!.Shards[0];
        Assert.Contains("password: hunter2 and more", shard.Text, StringComparison.Ordinal);
        Assert.Contains("key_file: /etc/prometheus/certs/0_monitoring_client_tls.key", shard.Text, StringComparison.Ordinal);
        var data = PrometheusRendering.RenderConfiguration(desired, rendered.Files, 0).Data;
        Assert.Equal(
            ["0_monitoring_client_tls.crt", "0_monitoring_client_tls.key", "1_monitoring_authority_ca.crt", "prometheus.yaml"],
            data.Keys.Order(StringComparer.Ordinal)
        );
        Assert.Equal(Pem("KEY"), Encoding.UTF8.GetString(data["0_monitoring_client_tls.key"]));
        Assert.Empty(rendered.Notes.Where(note => !note.Contains("promtool", StringComparison.Ordinal)));

        // The configuration that users see contains no Secret values, regardless of the field that references them.
        Assert.Contains("- job_name: serviceMonitor/monitoring/guarded/0", rendered.Files.RedactedText, StringComparison.Ordinal);
        Assert.DoesNotContain("reader", rendered.Files.RedactedText, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", rendered.Files.RedactedText, StringComparison.Ordinal);

        // The confirmed Secret stores the complete files for a rollback, together with the digests that the replicas reported.
        var reported = ImmutableSortedDictionary<string, ReplicaReportedDigest>.Empty.Add("prometheus-main-0", new("files", "words"));
        var secret = new V1Secret { Data = ConfirmedFiles.CreateSecretData(rendered.Files, null, reported) };
        var kept = ConfirmedFiles.Read(secret, _ => null);
        Assert.Equal(reported, ConfirmedFiles.ReadReportedDigests(secret));
        Assert.Equal(shard.Assets, kept!.Shards[0].Assets);
        Assert.Equal(rendered.Files.RedactedText, kept.RedactedText);
    }

    [Fact]
    public async Task All_OAuth2_and_SigV4_credential_references_are_resolved()
    {
        const string monitor = """
            apiVersion: monitoring.coreos.com/v1
            kind: ServiceMonitor
            metadata: {name: guarded, namespace: monitoring}
            spec:
              selector: {}
              endpoints:
              - port: web
                oauth2:
                  clientId: {configMap: {name: authority, key: client}}
                  clientSecret: {name: client, key: secret}
                  tokenUrl: https://tokens.example
            """;
        const string remote =
            "remoteWrite: [{url: \"https://far\", sigv4: {accessKey: {name: client, key: access}, secretKey: {name: client, key: aws}}}]";
        var objects = All.With(
                new(IsSecret: true, "monitoring", "client"),
                new()
                {
                    ["secret"] = "client-secret",
                    ["access"] = "access-key",
                    ["aws"] = "aws-secret",
                }
            )
            .With(new(IsSecret: false, "monitoring", "authority"), new() { ["client"] = "client-id" });

        var files = (await RenderAsync(Desired(monitor, remote), objects)).Files!;

        Assert.All(
            (string[])["client_id: client-id", "client_secret: client-secret", "access_key: access-key", "secret_key: aws-secret"],
            line => Assert.Contains(line, files.Shards[0].Text, StringComparison.Ordinal)
        );
        Assert.All((string[])["client-secret", "access-key", "aws-secret"], secret =>
            Assert.DoesNotContain(secret, files.RedactedText, StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task Changed_TLS_key_changes_the_configuration_digest()
    {
        var before = await RenderAsync(Desired(Monitors), All);
        var after = await RenderAsync(
            Desired(Monitors),
            All.With(new(IsSecret: true, "monitoring", "client"), new() { ["tls.crt"] = Pem("CERTIFICATE"), ["tls.key"] = Pem("ANOTHER") })
        );

        Assert.NotEqual(before.Files!.Digest, after.Files!.Digest);
        Assert.Equal(before.Files, (await RenderAsync(Desired(Monitors), All)).Files);
    }

    [Theory]
    [InlineData(
        "credentials",
        "Secret monitoring/credentials, key user is missing; Secret monitoring/credentials, key password is missing"
    )]
    [InlineData("client", "Secret monitoring/client, key tls.crt is missing; Secret monitoring/client, key tls.key is missing")]
    public async Task Monitor_with_a_missing_Secret_is_skipped_without_affecting_others(string secret, string reason)
    {
        var rendered = await RenderAsync(Desired(Monitors), All.With(new(IsSecret: true, "monitoring", secret), null));

        Assert.DoesNotContain("monitoring/guarded", rendered.Files!.Shards[0].Text, StringComparison.Ordinal);
        Assert.Contains("job_name: serviceMonitor/monitoring/open/0", rendered.Files.Shards[0].Text, StringComparison.Ordinal);
        var left = Assert.Single(rendered.Selection, item => !item.IsIncluded);
        Assert.Equal(("ServiceMonitor monitoring/guarded", reason), (left.Name, left.Reason));
        Assert.Contains($"clusters/monitors.yaml:1: ServiceMonitor monitoring/guarded is skipped: {reason}", rendered.Notes);
    }

    /// <summary>
    /// A user may replace a Secret by deleting and recreating it. Dropping the monitor in between would reset the <c>for</c> timer of each
    /// alert.
    /// </summary>
    [Fact]
    public async Task Monitor_with_a_deleted_Secret_stays_active_for_a_grace_period()
    {
        var time = new FakeTimeProvider();
        var secret = new ReferencedObject(IsSecret: true, "monitoring", "credentials");
        var objects = new ReplaceableObjects(All);
        using var promtool = new PromtoolCheck("/there/is/none");
        var assembly = new PrometheusAssembly(promtool, objects, time: time);
        var desired = Desired(Monitors);
        var active = (await RenderAsync(null)).Files!;

        objects.Now = All.With(secret, null);
        for (var minute = 0; minute <= 5; minute++)
        {
            var rendered = await RenderAsync(active);
            Assert.Equal(active, rendered.Files);
            Assert.DoesNotContain("hunter2", rendered.Files!.RedactedText, StringComparison.Ordinal);
            Assert.Equal(active.Sources, rendered.Files.Sources);
            Assert.Contains(
                "clusters/monitors.yaml:1: ServiceMonitor monitoring/guarded keeps its last known good version: "
                    + "Secret monitoring/credentials, key user is missing; Secret monitoring/credentials, key password is missing. "
                    + "The resource will be skipped if the referenced object is still missing after 5 minutes",
                rendered.Notes
            );
            time.Advance(TimeSpan.FromMinutes(1));
        }

        Assert.DoesNotContain("monitoring/guarded", (await RenderAsync(active)).Files!.Shards[0].Text, StringComparison.Ordinal);

        // The grace period restarts if the Secret is restored and then deleted again.
        objects.Now = All;
        Assert.Equal(active, (await RenderAsync(active)).Files);
        objects.Now = All.With(secret, null);
        Assert.Equal(active, (await RenderAsync(active)).Files);

        Task<RenderedFiles> RenderAsync(PrometheusFiles? confirmed) =>
            assembly.RenderAsync(
                desired.Manifest,
                1,
                new() { Cluster = desired.Cluster, Confirmed = confirmed },
                TestContext.Current.CancellationToken
            );
    }

    [Fact]
    public async Task Plan_that_adds_a_missing_Secret_does_not_use_up_the_grace_period()
    {
        var time = new FakeTimeProvider();
        using var promtool = new PromtoolCheck("/there/is/none");
        var assembly = new PrometheusAssembly(promtool, All.With(new(IsSecret: true, "monitoring", "credentials"), null), time: time);
        const string Current = """
            apiVersion: monitoring.coreos.com/v1
            kind: ServiceMonitor
            metadata: {name: guarded, namespace: monitoring}
            spec: {selector: {}, endpoints: [{port: web}]}
            """;
        var proposed = Current.Replace(
            "web",
            "web, authorization: {credentials: {name: credentials, key: user}}",
            StringComparison.Ordinal
        );
        var loaded = await RenderAsync(Current, null);
        Assert.Equal(loaded, await RenderAsync(proposed, loaded));

        time.Advance(TimeSpan.FromHours(1));
        await RenderAsync(Current, loaded);

        Assert.Equal(loaded, await RenderAsync(proposed, loaded));

        async Task<PrometheusFiles?> RenderAsync(string monitor, PrometheusFiles? confirmed)
        {
            var desired = Desired(monitor);
            var live = new PrometheusLive { Cluster = desired.Cluster, Confirmed = confirmed };
            return (await assembly.RenderAsync(desired.Manifest, 1, live, TestContext.Current.CancellationToken)).Files;
        }
    }

    [Fact]
    public async Task Monitor_stays_active_when_access_to_its_Secret_is_revoked()
    {
        var time = new FakeTimeProvider();
        var objects = new ReplaceableObjects(All);
        using var promtool = new PromtoolCheck("/there/is/none");
        var assembly = new PrometheusAssembly(promtool, objects, time: time);
        var desired = Desired(Monitors);
        var live = new PrometheusLive { Cluster = desired.Cluster };
        var before = await assembly.RenderAsync(desired.Manifest, 1, live, TestContext.Current.CancellationToken);

        objects.Now = new ObjectsWithDeniedSecret(All, "client");
        foreach (var days in new[] { 0, 1, 1 })
        {
            time.Advance(TimeSpan.FromDays(days));
            var rendered = await assembly.RenderAsync(
                desired.Manifest,
                1,
                live with
                {
                    Confirmed = before.Files,
                },
                TestContext.Current.CancellationToken
            );

            Assert.Equal(before.Files, rendered.Files);
            Assert.All(rendered.Selection, item => Assert.True(item.IsIncluded));
        }
    }

    [Fact]
    public async Task Monitor_with_a_forbidden_Secret_is_skipped_without_affecting_others()
    {
        var rendered = await RenderAsync(Desired(Monitors), new ObjectsWithDeniedSecret(All, "client"));

        Assert.Contains("job_name: serviceMonitor/monitoring/open/0", rendered.Files!.Shards[0].Text, StringComparison.Ordinal);
        Assert.Equal(
            "cannot read Secret monitoring/client: the operator needs permission to get secrets in namespace monitoring. "
                + "ClusterRole gitops-operator-prometheus grants this permission",
            Assert.Single(rendered.Selection, item => !item.IsIncluded).Reason
        );
    }

    [Fact]
    public async Task Missing_Secret_in_the_Prometheus_spec_rejects_the_whole_configuration()
    {
        var rendered = await RenderAsync(
            Desired(Monitors, "remoteWrite: [{url: \"https://far\", authorization: {credentials: {name: far, key: token}}}]"),
            All
        );

        Assert.Null(rendered.Files);
        Assert.Equal("remoteWrite[0]: Secret monitoring/far, key token is missing", rendered.Refusal);
    }

    [Fact]
    public async Task Additional_scrape_configs_come_from_a_Secret_that_may_be_optional()
    {
        var key = new ReferencedObject(IsSecret: true, "monitoring", "more");
        var existing = await RenderAsync(
            Desired(Monitors, "additionalScrapeConfigs: {name: more, key: jobs}"),
            All.With(key, new() { ["jobs"] = "- job_name: by hand\n  static_configs: [{targets: [a:1]}]\n" })
        );
        Assert.Contains("- job_name: by hand", existing.Files!.Shards[0].Text, StringComparison.Ordinal);
        Assert.DoesNotContain("by hand", existing.Files.RedactedText, StringComparison.Ordinal);

        var missing = await RenderAsync(Desired(Monitors, "additionalScrapeConfigs: {name: more, key: jobs}"), All);
        Assert.Equal("additionalScrapeConfigs: Secret monitoring/more, key jobs is missing", missing.Refusal);

        Assert.NotNull(
            (await RenderAsync(Desired(Monitors, "additionalScrapeConfigs: {name: more, key: jobs, optional: true}"), All)).Files
        );
    }

    [Fact]
    public async Task Retained_shard_has_rule_files_but_no_scrape_jobs()
    {
        var rendered = await RenderAsync(Desired(Monitors), All, shards: 2);

        Assert.Contains("job_name:", rendered.Files!.Shards[0].Text, StringComparison.Ordinal);
        Assert.DoesNotContain("job_name:", rendered.Files.Shards[1].Text, StringComparison.Ordinal);
        Assert.Contains("rule_files:", rendered.Files.Shards[1].Text, StringComparison.Ordinal);
    }

    private static string Pem(string label) => $"-----BEGIN {label}-----\nQQ==\n-----END {label}-----";

    private static async Task<RenderedFiles> RenderAsync(PrometheusDesired desired, IReferencedObjects objects, int shards = 1)
    {
        using var promtool = new PromtoolCheck("/there/is/none");
        return await new PrometheusAssembly(promtool, objects).RenderAsync(
            desired.Manifest,
            shards,
            live: null,
            TestContext.Current.CancellationToken
        );
    }

    private static PrometheusDesired Desired(string monitors, string spec = "replicas: 1") =>
        PrometheusTestStates.Of(
            (
                "clusters/main.yaml",
                $"""
                apiVersion: monitoring.coreos.com/v1
                kind: Prometheus
                metadata: {"{name: main, namespace: monitoring}"}
                spec:
                  version: v3.5.3
                  serviceMonitorSelector: {"{}"}
                  {spec}

                """
            ),
            ("clusters/monitors.yaml", monitors)
        );

    /// <summary>Provides cluster objects that a test can replace between renderings.</summary>
    private sealed class ReplaceableObjects(IReferencedObjects objects) : IReferencedObjects
    {
        public IReferencedObjects Now { get; set; } = objects;

        public Task<IReadOnlyDictionary<string, string>?> ReadAsync(ReferencedObject reference, CancellationToken cancellationToken) =>
            Now.ReadAsync(reference, cancellationToken);
    }

    private sealed class ObjectsWithDeniedSecret(Objects objects, string secret) : IReferencedObjects
    {
        public Task<IReadOnlyDictionary<string, string>?> ReadAsync(ReferencedObject reference, CancellationToken cancellationToken) =>
            reference.Name != secret
                ? objects.ReadAsync(reference, cancellationToken)
                : throw new KubernetesCallException(
                    $"read {reference}",
                    new("forbidden") { Response = new(new(HttpStatusCode.Forbidden), "") }
                );
    }

    private sealed class Objects : Dictionary<ReferencedObject, Dictionary<string, string>>, IReferencedObjects
    {
        public Task<IReadOnlyDictionary<string, string>?> ReadAsync(ReferencedObject reference, CancellationToken cancellationToken) =>
            Task.FromResult<IReadOnlyDictionary<string, string>?>(this.GetValueOrDefault(reference));

        public Objects With(ReferencedObject reference, Dictionary<string, string>? entries)
        {
            var changed = new Objects();
            foreach (var (known, values) in this.Where(known => known.Key != reference))
            {
                changed[known] = values;
            }

            if (entries is not null)
            {
                changed[reference] = entries;
            }

            return changed;
        }
    }
}
