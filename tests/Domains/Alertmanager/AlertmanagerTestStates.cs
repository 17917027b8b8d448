using GitOpsOperator.Domains.Alertmanager.Assembling;
using GitOpsOperator.Domains.Alertmanager.Checking;
using GitOpsOperator.Drift.Owners;

namespace GitOpsOperator.Domains.Alertmanager.Tests;

/// <summary>
/// Builds manifests, rendered configurations and live states for Alertmanager tests. Live states are created by applying the planner's own
/// steps.
/// </summary>
internal static class AlertmanagerTestStates
{
    /// <summary>The default base configuration, into which the AlertmanagerConfigs are merged.</summary>
    public const string Base = """
        route:
          receiver: web
          routes:
          - receiver: web
            matchers: [severity="page"]
        receivers:
        - name: web

        """;

    public static DesiredState Read(string text) =>
        new ManifestReader([AlertmanagerKind.Instance, .. AlertmanagerConfigKind.All]).Read([
            new("clusters/main.yaml", "blob", Encoding.UTF8.GetBytes(text)),
        ]);

    /// <param name="spec">The lines of the Alertmanager's spec.</param>
    /// <param name="configs">The complete AlertmanagerConfig manifests.</param>
    public static AlertmanagerDesired Desired(string spec, params string[] configs)
    {
        var lines = spec.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).Select(line => $"  {line}\n");
        var state = Read(
            "apiVersion: monitoring.coreos.com/v1\nkind: Alertmanager\nmetadata: {name: main, namespace: monitoring}\nspec:\n"
                + $"{string.Concat(lines.DefaultIfEmpty("  {}\n"))}---\n{string.Join("\n---\n", configs)}"
        );
        Assert.DoesNotContain(state.Findings, finding => finding.Severity == FindingSeverity.Error);
        var document = Assert.IsType<AlertmanagerManifest>(Assert.Single(state.Manifests));
        return new(document.Key, new OwnerId("default"), "https://git.example/clusters.git", "c0ffee05", document, DriftMode.Correct);
    }

    /// <param name="version">The API version. The fields of AlertmanagerConfig differ slightly between versions.</param>
    public static string Config(string @namespace, string name, string spec, string version = "v1alpha1") =>
        $"apiVersion: monitoring.coreos.com/{version}\nkind: AlertmanagerConfig\nmetadata: {{name: {name}, namespace: {@namespace}}}\n"
        + "spec:\n"
        + string.Join('\n', spec.Split('\n').Select(line => $"  {line}"));

    /// <param name="amtool">
    /// The folder that contains the amtool binaries. If the folder does not exist, amtool validation is skipped.
    /// </param>
    /// <param name="live">The Alertmanager's live state, or null to render without one.</param>
    /// <param name="cluster">The selectable resources in the cluster, or null to select only from Git.</param>
    public static async Task<RenderedConfiguration> RenderAsync(
        AlertmanagerDesired desired,
        string? text = Base,
        string amtool = "/there/is/none",
        AlertmanagerLive? live = null,
        ISelectableObjects? cluster = null
    )
    {
        using var check = new AmtoolCheck(amtool);
        return await new ConfigurationAssembly(check, new Entries(text), TimeProvider.System, cluster).RenderAsync(
            desired.Manifest,
            live,
            TestContext.Current.CancellationToken
        );
    }

    public static async Task<AlertmanagerLive> SeenByAsync(this AlertmanagerLive live, AlertmanagerDesired desired, string? text = Base) =>
        live with
        {
            Rendered = await RenderAsync(desired, text, live: live),
        };

    /// <summary>Returns the desired state with the approval annotation that the blocker requests.</summary>
    public static AlertmanagerDesired Approving(AlertmanagerDesired desired, Blocker blocker) =>
        desired with
        {
            Manifest = desired.Manifest with
            {
                Annotations = desired.Manifest.Annotations.Add(ClusterManifest.ApprovalAnnotation, blocker.Approval!),
            },
        };

    /// <summary>Returns the live state after the planner has converged on the desired state.</summary>
    public static async Task<AlertmanagerLive> ReachedAsync(AlertmanagerDesired desired) =>
        Follow(desired, await new AlertmanagerLive { Cluster = desired.Cluster }.SeenByAsync(desired), []);

    /// <summary>Applies the planner's steps until the planner converges, and adds each step to <c>steps</c>.</summary>
    public static AlertmanagerLive Follow(AlertmanagerDesired desired, AlertmanagerLive live, List<ServerStep> steps)
    {
        var model = new AlertmanagerModel(desired, AlertmanagerHashes.Rendered);
        for (var i = 0; i < 200; i++)
        {
            switch (AlertmanagerPlanner.Decide(desired, live).Decision)
            {
                case Decision<ServerStep>.Act { Step: var step }:
                    steps.Add(step);
                    live = model.Apply(live, step);
                    break;
                case Decision<ServerStep>.Progress:
                    live = model.Advance(live);
                    break;
                case var last:
                    Assert.IsType<Decision<ServerStep>.Converged>(last);
                    return live;
            }
        }

        throw new InvalidOperationException($"No end after {string.Join(", ", steps.TakeLast(5))}");
    }

    public static AlertmanagerLive With(this AlertmanagerLive live, Func<ShardLive, ShardLive> change) =>
        ServerModel.WithShard(live, 0, change);

    public static AlertmanagerLive With(this AlertmanagerLive live, int ordinal, Func<ReplicaLive, ReplicaLive> change) =>
        live.WithAll(replica => replica.Ordinal == ordinal ? change(replica) : replica);

    public static AlertmanagerLive WithAll(this AlertmanagerLive live, Func<ReplicaLive, ReplicaLive> change) =>
        live.With(shard => shard with { Replicas = [.. shard.Replicas.Select(change)] });

    /// <summary>
    /// Simulates the cluster's Secrets. The base Secret contains the given configuration. Every other Secret, except one named
    /// <c>missing</c>, contains all keys that the test manifests reference.
    /// </summary>
    private sealed class Entries(string? text) : IReferencedObjects
    {
        public Task<IReadOnlyDictionary<string, string>?> ReadAsync(ReferencedObject reference, CancellationToken cancellationToken) =>
            Task.FromResult<IReadOnlyDictionary<string, string>?>(
                reference.Name == "missing" || (reference.Name == "alertmanager-main" && text is null) ? null
                : reference.Name == "alertmanager-main" ? new Dictionary<string, string> { [ConfigurationFiles.ConfigurationKey] = text! }
                : new Dictionary<string, string>
                {
                    ["url"] = "https://example.org/hook",
                    ["url-line"] = "https://example.org/hook\r\n",
                    ["text"] = "hidden",
                }
            );
    }
}
