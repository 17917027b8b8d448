using System.Collections.Immutable;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Live;
using GitOpsOperator.Domains.Alertmanager.Rendering;
using GitOpsOperator.Domains.Alertmanager.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Specs.Configuration;

namespace GitOpsOperator.Domains.Alertmanager.Planning;

/// <summary>Computes a plan by applying the planner's decisions to a simulated Alertmanager until no steps remain.</summary>
public static class AlertmanagerForecast
{
    /// <summary>Returns a short description of the desired state, such as <c>3 replicas, version 0.28.0</c>.</summary>
    public static string DescribeDesired(AlertmanagerDesired desired) =>
        $"{desired.Replicas} {(desired.Replicas == 1 ? "replica" : "replicas")}, version {desired.Version}";

    public static PlanForecast Unfold(AlertmanagerDesired desired, AlertmanagerLive start)
    {
        var release = Release(start);
        var forecast = Follow(desired, start);
        var had = start.Set?.Replicas ?? 0;
        var has = forecast.End.Set?.Replicas ?? 0;
        return new(
            start.Cluster,
            $"{desired.Document.Entry.Path}:{desired.Document.Entry.Line}",
            desired.Commit,
            Changes(desired, start),
            forecast.Steps,
            new(Math.Max(0, has - had), Math.Max(0, had - has), 0, forecast.Actions.Count(step => step is AlertmanagerStep.RestartMember)),
            ["every replica accepts the configuration, which amtool has validated (otherwise the operator rolls it back)"],
            forecast.Verdict,
            forecast.Stop
        )
        {
            Noun = "replica",
            LeftOut = [.. start.Rendered.Selection.Select(item => item.LeftOut).OfType<SkippedResource>()],
            Warnings =
            [
                .. release is null ? [] : new[] { $"the plan cannot start yet: {release.Reason}. {release.Remediation}" },
                .. WebAdvice.List(desired, start),
                .. start.Rendered.Notes,
            ],
        };
    }

    /// <summary>
    /// Returns a blocker if prometheus-operator must release the Alertmanager before this operator can adopt it, otherwise null.
    /// </summary>
    private static Blocker? Release(AlertmanagerLive start) => start.Foreign.IsEmpty ? UpstreamSet.Blocks(start) : null;

    /// <summary>Simulates the steps of a plan, without building its summary or warnings.</summary>
    internal static Forecast<AlertmanagerLive, ServerStep> Follow(AlertmanagerDesired desired, AlertmanagerLive start)
    {
        // Assume that prometheus-operator has released the Alertmanager, because users want to preview the takeover before they start it.
        start = Release(start) is null ? start : start with { OtherOperator = OtherOperatorState.Released };
        var model = new AlertmanagerModel(desired, AlertmanagerHashes.Rendered);
        return Forecast.Unfold<AlertmanagerLive, ServerStep>(
            start.Cluster,
            start,
            live => AlertmanagerPlanner.Decide(desired, live).Decision,
            model.Apply,
            model.Advance,
            (before, after) =>
                [
                    new("replicas", before.Set?.Replicas ?? 0, after.Set?.Replicas ?? 0),
                    new("serving", before.Replicas.Count(ServerComparison.Serves), after.Replicas.Count(ServerComparison.Serves)),
                ],
            isSuspended: desired.Paused
        );
    }

    /// <summary>
    /// Summarizes the change. The summary names the added and removed receivers but omits other configuration settings, because those may
    /// be secret.
    /// </summary>
    private static ImmutableArray<string> Changes(AlertmanagerDesired desired, AlertmanagerLive start)
    {
        if (start.OtherOperator is not null)
        {
            return [$"{DescribeDesired(desired)}, taken over from prometheus-operator"];
        }

        if (start.Confirmed is not { } confirmed)
        {
            return [$"new Alertmanager: {DescribeDesired(desired)}"];
        }

        if (start.Rendered.Files is not { } files || files.Digest == confirmed.Digest)
        {
            return [];
        }

        var had = ReceiversOf(confirmed);
        var has = ReceiversOf(files);
        return
        [
            $"configuration {confirmed.Digest} -> {files.Digest}",
            .. has.Except(had).Select(name => $"receiver added: {name}"),
            .. had.Except(has).Select(name => $"receiver removed: {name}"),
        ];
    }

    private static ImmutableSortedSet<string> ReceiversOf(ConfigurationFiles files) =>
        ConfigParser.Parse(files.Text) is ConfigMapping root && root["receivers"] is ConfigSequence receivers
            ? [.. receivers.OfType<ConfigMapping>().Select(receiver => (receiver["name"] as ConfigScalar)?.Text ?? "")]
            : [];
}
