using GitOpsOperator.Domains.Alertmanager.Rendering;
using GitOpsOperator.Domains.Alertmanager.Steps;
using GitOpsOperator.Monitoring.Reporting;
using GitOpsOperator.Monitoring.Spec.Pods;
using GitOpsOperator.Monitoring.Steps.Comparison;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Objects.Caching;
using GitOpsOperator.Reconcile.Status;
using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Domains.Alertmanager.Reporting;

public static class AlertmanagerReport
{
    public static ClusterReport Create(AlertmanagerDesired desired, AlertmanagerLive live, Decision<ServerStep> decision, string? note)
    {
        var context = new AlertmanagerComparison(desired, live, AlertmanagerHashes.Rendered);
        var report = new ServerReport(context)
        {
            Spec = new()
            {
                ["version"] = desired.Version.ToString(),
                ["replicas"] = desired.Replicas,
                ["paused"] = desired.Paused,
            },
            Conditions =
            [
                CreateReadyCondition(live),
                ServerConditions.CreateDegradedCondition(context),
                ServerConditions.CreateConfirmedCondition(context),
            ],
            Health = new(
                desired,
                live,
                StorageFields.HasClaim(desired.Spec["storage"])
                    ? [HealthCheck.Notifications, HealthCheck.Silences]
                    : [HealthCheck.Notifications]
            ),
            GetRole = _ => "notifying",
            DescribeProcess = (_, replica) =>
                context.Processes.IsOperational(replica)
                    ? "runs the published configuration"
                    : "runs the published configuration, but is not connected to all peers yet",
        };
        var resources = ResultCache
            .For(desired.Manifest)
            .GetOrCompute(nameof(ListResources), (desired.ResourceCommits, live.Confirmed?.Digest, live.Rendered), () =>
                ListResources(desired, live).ToImmutableArray()
            );
        return report.Create(decision, note) with { SelectedResources = resources };
    }

    private static IEnumerable<SelectedResourceReport> ListResources(AlertmanagerDesired desired, AlertmanagerLive live)
    {
        var isOwnerLoaded = CreateLoadedPredicate(live.Confirmed, live.Rendered.Files);
        foreach (var resource in live.Rendered.Selection)
        {
            var configName = resource.Name.Split(' ')[^1];
            var isValidBase = configName == desired.Manifest.BaseConfigName && resource.Error is null;
            yield return isValidBase
                ? ResourceState.CreateReport(desired, resource with { IsIncluded = true }, isOwnerLoaded(SuspectResources.ManifestKey))
                : ResourceState.CreateReport(desired, resource, isOwnerLoaded(configName));
        }
    }

    private static Func<string, bool> CreateLoadedPredicate(ConfigurationFiles? activeFiles, ConfigurationFiles? desiredFiles)
    {
        if (activeFiles is null || desiredFiles is null)
        {
            return _ => false;
        }

        if (activeFiles.Digest == desiredFiles.Digest)
        {
            return _ => true;
        }

        var activeDigests = ResourceDigests.ComputeDigestsByOwner(activeFiles);
        var desiredDigests = ResourceDigests.ComputeDigestsByOwner(desiredFiles);
        return owner => activeDigests.GetValueOrDefault(owner) == desiredDigests.GetValueOrDefault(owner);
    }

    private static Condition CreateReadyCondition(AlertmanagerLive live)
    {
        if (live.Replicas.Any(ProcessComparison.IsReady))
        {
            return new("Ready", true, "Serves", "At least one replica is accepting alerts");
        }

        var hasUnresponsiveReadyPod = live.Replicas.Any(replica =>
            replica.IsPodReady && ProcessComparison.GetAvailability(replica) == Availability.Unresponsive
        );
        return hasUnresponsiveReadyPod
            ? ServerConditions.ReadyUnknown
            : new("Ready", false, "NoneServes", "No replica is accepting alerts");
    }
}
