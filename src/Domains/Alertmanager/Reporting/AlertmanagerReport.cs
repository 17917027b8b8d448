using System.Collections.Immutable;
using System.Text.Json.Nodes;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Live;
using GitOpsOperator.Domains.Alertmanager.Planning;
using GitOpsOperator.Domains.Alertmanager.Rendering;
using GitOpsOperator.Domains.Alertmanager.Steps;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Domains.Alertmanager.Reporting;

/// <summary>Builds the status report of an Alertmanager. The report has the same format as the reports for etcd and Prometheus.</summary>
public static class AlertmanagerReport
{
    public static ClusterReport Create(AlertmanagerDesired desired, AlertmanagerLive live, Decision<ServerStep> decision, string? note)
    {
        var s = new AlertmanagerComparison(desired, live, AlertmanagerHashes.Rendered);
        var phase = DecisionReport.Phase(decision, desired.Paused);
        var ready = live.Replicas.Count(ServerComparison.IsReady);
        return new()
        {
            Cluster = live.Cluster,
            Revision = desired.Commit,
            Path = desired.Document.Entry.Path,
            Desired = AlertmanagerForecast.DescribeDesired(desired),
            Spec = new JsonObject
            {
                ["version"] = desired.Version.ToString(),
                ["replicas"] = desired.Replicas,
                ["paused"] = desired.Paused,
            }.ToJsonString(),
            Phase = phase,
            Summary = $"{ready}/{desired.Replicas} ready{Suffix(phase)}",
            Conditions = [.. Conditions(s, ready, decision)],
            Members =
            [
                .. live.Replicas.Select(member => new MemberReport(
                    s.Names.Pod(member.Ordinal),
                    "notifying",
                    member.Server?.Version ?? "unknown",
                    ServerComparison.IsReady(member),
                    Detail(s, member)
                )),
            ],
            CurrentStep = DecisionReport.CurrentStep(decision, step => step.Describe(live).Sentence, note),
            Blocker = decision.Blocker,
            LeftOut = [.. live.Rendered.Selection.Select(item => item.LeftOut).OfType<SkippedResource>()],
            Findings = live.Rendered.Notes,
        };
    }

    /// <summary>
    /// Adds to each drift entry how the operator responds to that drift. The response depends on the repository's drift mode.
    /// </summary>
    public static ImmutableArray<DriftEntry> ExplainDrift(AlertmanagerDesired desired, ImmutableArray<DriftEntry> entries) =>
        ClusterReport.ExplainDrift(entries, desired.RepositoryMode, desired.Paused ? "no action while spec.paused is true" : null);

    /// <summary>
    /// Returns one line for each AlertmanagerConfig. The line shows the resource's origin, whether the Alertmanager selects the resource,
    /// and the reason.
    /// </summary>
    public static IEnumerable<string> Selection(RenderedConfiguration rendered) =>
        [
            .. rendered.Selection.Select(item =>
                $"{(item.IsIn ? "+" : "-")} {item.Name} ({item.Place}): {(item.IsIn ? "selected" : "not selected")}: {item.Reason}"
            ),
            .. rendered.Notes.Select(note => $"! {note}"),
            .. rendered.Refusal is { } refusal ? new[] { $"! rejected: {refusal}" } : [],
        ];

    private static string Suffix(ClusterPhase phase) =>
        phase switch
        {
            ClusterPhase.Progressing => ", settling",
            ClusterPhase.Blocked => ", blocked",
            ClusterPhase.Refused => ", refused",
            ClusterPhase.Suspended => ", paused",
            _ => "",
        };

    private static IEnumerable<Condition> Conditions(AlertmanagerComparison s, int ready, Decision<ServerStep> decision)
    {
        yield return new(
            "Ready",
            ready > 0,
            ready > 0 ? "Serves" : "NoneServes",
            ready > 0 ? "At least one replica is accepting alerts" : "No replica is accepting alerts"
        );
        var confirmed = s.Live.Confirmed is { } files && files.Digest == s.DesiredFiles?.Digest;
        yield return s.Desired.ListensLocally
            ? new(
                "Confirmed",
                Status: null,
                "NotConfirmable",
                "The operator cannot verify the loaded configuration, because the replicas listen only on localhost (spec.listenLocal). "
                    + "The replicas still reload automatically, but reload errors appear only in the pod logs"
            )
            : new("Confirmed", confirmed, confirmed ? "AtWork" : "NotYet", DescribeConfirmation(confirmed, s.Live.Confirmed is not null));
        var refused = decision as Decision<ServerStep>.Refused;
        yield return new(
            "Accepted",
            refused is null,
            refused?.By.Rule ?? "Accepted",
            refused?.By.Reason ?? "The manifest in Git passed all checks"
        );
    }

    private static string DescribeConfirmation(bool isConfirmed, bool wasAnyConfirmed)
    {
        if (isConfirmed)
        {
            return "Every replica has loaded the configuration from Git";
        }

        return wasAnyConfirmed
            ? "The replicas are either running the last known good configuration or still loading the new one from Git"
            : "The operator has not yet confirmed that the replicas have loaded a configuration";
    }

    private static string Detail(AlertmanagerComparison s, ReplicaLive member) =>
        member switch
        {
            { Terminating: true } => "pod is terminating",
            { Running: false } => member.NotReadyReason ?? "container is not running",
            { Server: null } => "does not respond",
            { NotReadyReason: { } reason } => reason,
            { Server.IsAssumed: true } => s.RunsPublished(s.Live.Shard(0)!, member)
                ? "ready, presumably with the published configuration (unverified, because the replica listens only on localhost)"
                : "ready, but possibly with an older configuration (unverified, because the replica listens only on localhost)",
            { Refusal: { } refusal } when !s.RunsPublished(s.Live.Shard(0)!, member) => $"rejected the configuration: {refusal.Error}",
            _ when !s.RunsPublished(s.Live.Shard(0)!, member) => "runs an older configuration",
            _ when !s.HasCaughtUp(member) => "runs the published configuration, but is not connected to all peers yet",
            _ => "runs the published configuration",
        };
}
