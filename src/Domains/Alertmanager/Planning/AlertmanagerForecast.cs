using GitOpsOperator.Domains.Alertmanager.Rendering;
using GitOpsOperator.Domains.Alertmanager.Steps;
using GitOpsOperator.Monitoring.Planning;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Domains.Alertmanager.Planning;

/// <summary>Adds the configuration changes and risks of an Alertmanager to the shared forecast.</summary>
public static class AlertmanagerForecast
{
    public static PlanForecast ForecastPlan(AlertmanagerDesired desired, AlertmanagerLive live)
    {
        var plan = CreateServerForecast(desired, live)
            .ComputePlan(
                AlertmanagerBlockers.Messages.Name,
                () => ListChanges(live.Confirmed!, live.Rendered.Files!),
                warnings: [],
                outages: []
            );
        return RestartAdvice.AddFindings(plan, desired, live);
    }

    internal static ServerFacts CaptureFacts(AlertmanagerDesired desired, AlertmanagerLive live, Decision<ServerStep> decision) =>
        CreateServerForecast(desired, live)
            .CaptureFacts(decision, replica => $"{replica.GetProcess()!.LoadedHash} and {replica.GetProcess()!.Peers.Count} peers");

    private static ServerForecast<AlertmanagerLive> CreateServerForecast(AlertmanagerDesired desired, AlertmanagerLive initialState) =>
        new(
            new AlertmanagerModel(desired, AlertmanagerHashes.Rendered),
            initialState,
            AlertmanagerPlanner.Create(desired, AlertmanagerHashes.Rendered)
        );

    /// <summary>Names the added and removed receivers, but omits other settings, because they may be secret.</summary>
    private static ImmutableArray<string> ListChanges(ConfigurationFiles confirmedFiles, ConfigurationFiles desiredFiles)
    {
        var oldReceivers = confirmedFiles.ListReceivers();
        var newReceivers = desiredFiles.ListReceivers();
        return
        [
            $"configuration {confirmedFiles.Digest} -> {desiredFiles.Digest}",
            .. newReceivers.Except(oldReceivers).Select(name => $"receiver added: {name}"),
            .. oldReceivers.Except(newReceivers).Select(name => $"receiver removed: {name}"),
        ];
    }
}
