using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Monitoring.Live;
using GitOpsOperator.Monitoring.Live.Access;
using GitOpsOperator.Specs.Manifests;

namespace GitOpsOperator.Preview.Tests;

/// <summary>A Prometheus that runs the given manifests, and whose replicas are servers that the test has started.</summary>
/// <param name="shards">The replicas of each shard.</param>
internal sealed class PreviewedPrometheus(string running, params ServerAddress[][] shards) : IAlertSource, IDisposable
{
    private readonly LiveRules _rules = new(TimeProvider.System, connections: null);

    public PreviewLimits Limits { get; init; } = new(100, TestWaitLimit.Left, TimeSpan.FromHours(1));

    /// <summary>The clock of the preview's time limit.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    public string Version { get; init; } = "3.5.3";

    public Task<AlertPreview> PreviewAsync(string proposed) =>
        new AlertPreviewBuilder([(new(PreviewManifests.Read<PrometheusManifest>(proposed), null), this)], [], Limits, Time).BuildAsync(
            TestContext.Current.CancellationToken
        );

    public async Task<AlertSourceState> ReadRulesAsync(
        ClusterManifest manifest,
        ManifestOverlay? objects,
        CancellationToken cancellationToken
    )
    {
        var live = new PrometheusLive
        {
            Cluster = manifest.Key,
            Rendered = RenderedFiles.None with { Files = await PreviewManifests.RenderAsync((PrometheusManifest)manifest) },
            Confirmed = await PreviewManifests.RenderAsync(PreviewManifests.Read<PrometheusManifest>(running)),
            Shards = [.. shards.Select((replicas, index) => new ShardLive(index) { Replicas = [.. replicas.Select(CreateReplica)] })],
        };
        return _rules.ReadSourceState((PrometheusManifest)manifest, live);
    }

    public void Dispose() => _rules.Dispose();

    private ReplicaLive CreateReplica(ServerAddress address, int ordinal) =>
        new(ordinal, $"uid-{ordinal}", null, Running: true, Ready: true, Terminating: false, address)
        {
            Server = new PrometheusProcess(Version, true, null, [], true, 0),
        };
}
