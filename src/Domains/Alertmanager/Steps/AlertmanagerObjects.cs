using GitOpsOperator.Domains.Alertmanager.Rendering;
using GitOpsOperator.Drift.Comparison.Adoption;
using GitOpsOperator.Monitoring.Rendering;
using GitOpsOperator.Monitoring.Steps.Execution;
using k8s.Models;

namespace GitOpsOperator.Domains.Alertmanager.Steps;

/// <param name="output">Null in a simulation, which starts no process.</param>
internal sealed class AlertmanagerObjects(AlertmanagerComparison context, ProcessOutput? output) : ServerRendering
{
    private AlertmanagerDesired Desired => context.Desired;

    public override V1Service GoverningService => AlertmanagerRendering.RenderGoverningService(Desired, context.Live.ServiceHash);

    public override Workload CreateWorkload(int shard) => AlertmanagerRendering.CreateWorkload(Desired);

    public override IEnumerable<V1Secret> RenderStateSecrets(ServersLive live, Func<string, V1Secret?> findSecret) =>
        [AlertmanagerRendering.RenderConfirmedSecret(Desired, (AlertmanagerLive)live)];

    public override IEnumerable<string[]> ListCheckCommands(ServerFiles files, int shard) =>
        [
            ["/bin/amtool", "check-config", $"{ConfigurationFiles.Folder}/{ConfigurationFiles.ConfigurationKey}"],
        ];

    /// <summary>Alertmanager creates this folder before it joins its peers, but reads its configuration only afterwards.</summary>
    public override string FirstFileFlag => "--storage.path";

    public override string MaskSecrets(string message, int shard) => output!.Mask(message, context.Live, shard);

    public override Task PublishAsync(ServerExecution execution, ServerStep.Publish step, CancellationToken cancellationToken) =>
        execution.ApplyAsync(
            execution.Objects.Kinds.Secrets,
            AlertmanagerRendering.RenderConfigSecret(Desired, (ConfigurationFiles)step.Files),
            cancellationToken
        );

    public override V1Secret? RenderPublishedSecret(ShardLive shard, string? generation) =>
        shard.Index == 0 && context.Files.Published is { } published ? AlertmanagerRendering.RenderConfigSecret(Desired, published) : null;

    public override IEnumerable<ManifestLine> ListFlagLines(string name, IReadOnlyDictionary<string, string> flags) =>
        AlertmanagerArguments.ListFlagLines(name, flags);
}
