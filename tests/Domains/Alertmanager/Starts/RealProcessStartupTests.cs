using GitOpsOperator.TestKit.Manifests;
using GitOpsOperator.TestKit.Pods;
using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerTestStates;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Starts;

/// <summary>
/// Starts a real Alertmanager with the arguments, files and volumes rendered from valid manifests that set many fields. Alertmanager must
/// become ready and report the configured receivers.
/// </summary>
[Tier(Tier.Test)]
public sealed class RealProcessStartupTests
{
    private const string Team =
        "route: {receiver: web}\nreceivers: [{name: web, webhookConfigs: [{urlSecret: {name: s, key: url}, timeout: 10s}]}]";

    private const string Settings = """
        alertmanagerConfigSelector: {}
        web: {timeout: 30, getConcurrency: 8, httpConfig: {http2: false}}
        retention: 240h
        enableFeatures: [receiver-name-in-metrics, utf8-strict-mode]
        limits: {maxSilences: 500, maxPerSilenceBytes: 1MB}
        minReadySeconds: 1
        clusterGossipInterval: 300ms
        clusterPushpullInterval: 1m
        clusterPeerTimeout: 20s
        clusterLabel: orders
        externalUrl: "https://alerts.example.org/am"
        routePrefix: /
        logLevel: debug
        logFormat: json
        secrets: [ca.example.com]
        additionalArgs: [{name: cluster.probe-timeout, value: 1s}]
        """;

    public static IEnumerable<TheoryDataRow<string, int>> Generated =>
        RunnableManifests.ListCases(15, Binaries.Newest, Binaries.Old).LongUnless(row => row.Data is (Binaries.Newest, 0));

    [Theory]
    [MemberData(nameof(Generated))]
    public async Task Generated_manifest_starts_a_real_Alertmanager_with_its_receivers(string release, int number)
    {
        var version = Binaries.Alertmanager(release);

        // The generator does not change the base configuration or the selectors, so the team's receiver must always be loaded.
        var usual = $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Alertmanager
            metadata: {name: main, namespace: monitoring}
            spec:
              version: v{{version}}
              alertmanagerConfigSelector: {}
              alertmanagerConfigNamespaceSelector: {}
              alertmanagerConfiguration: null
            """;
        var generator = new ManifestGenerator(
            [AlertmanagerKind.Instance, .. AlertmanagerConfigKind.All],
            ManifestFields.FromTable(AlertmanagerFieldTable.Table, "AlertmanagerSpec"),
            usual
        )
        {
            Company = Config("monitoring", "team", Team),
        };
        var document = await RunnableManifests.CreateAsync(generator, usual, number, async candidate =>
            !candidate.State.Findings.Any(finding => finding.Rule == AlertmanagerValidationRules.RefusedByAlertmanager.Id)
            && (await RenderAsync(CreateDesired(candidate))).Files is not null
        );

        await StartAsync(CreateDesired(document), version);

        static AlertmanagerDesired CreateDesired(AcceptedManifest accepted) =>
            Desired("") with
            {
                Manifest = (AlertmanagerManifest)accepted.Cluster,
            };
    }

    [Theory]
    [Tier(Tier.Long)]
    [InlineData(Binaries.Newest)]
    [InlineData(Binaries.Old)]
    public async Task Valid_manifest_starts_a_real_Alertmanager_with_its_receivers(string release)
    {
        var version = Binaries.Alertmanager(release);
        await StartAsync(Desired($"version: v{version}\n{Settings}", Config("monitoring", "team", Team)), version);
    }

    private static async Task StartAsync(AlertmanagerDesired desired, string version)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var rendered = await RenderAsync(desired, amtool: Path.Combine(Binaries.Folder, "alertmanager"));
        Assert.True(rendered.Files is not null, rendered.Refusal);
        await using var alertmanager = new RenderedContainer(
            AlertmanagerRendering.RenderStatefulSet(desired, 1),
            "alertmanager",
            Path.Combine(Binaries.Folder, "alertmanager", version, "alertmanager"),
            AlertmanagerRendering.RenderConfigSecret(desired, rendered.Files)
        );

        var response = "";
        await Eventually.SucceedsAsync(
            async () =>
            {
                if (alertmanager.HasEnded)
                {
                    return;
                }

                response = await alertmanager.GetAsync(
                    AlertmanagerNames.WebPort,
                    desired.RoutePrefix,
                    "/api/v2/receivers",
                    cancellationToken
                );
                Assert.Contains("monitoring/team/web", response, StringComparison.Ordinal);
            },
            () => $"{response}\n{alertmanager.Log}",
            cancellationToken
        );
        Assert.False(alertmanager.HasEnded, alertmanager.Log);
    }
}
