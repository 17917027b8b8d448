using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Nodes;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Planning;
using GitOpsOperator.Domains.Prometheus.Rendering;
using GitOpsOperator.Domains.Prometheus.Steps;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Domains.Prometheus.Reporting;

/// <summary>Builds the status report of a Prometheus. The report has the same format as the reports for etcd and Alertmanager.</summary>
public static class PrometheusReport
{
    private const int MaxFindings = 100;

    public static ClusterReport Create(PrometheusDesired desired, PrometheusLive live, Decision<ServerStep> decision, string? note)
    {
        var situation = new PrometheusComparison(desired, live, PrometheusHashes.Rendered);
        var phase = DecisionReport.Phase(decision, desired.Paused);
        var members = situation
            .Running.SelectMany(shard => shard.Replicas.Select(replica => Member(situation, shard, replica)))
            .ToImmutableArray();
        return new()
        {
            Cluster = live.Cluster,
            Revision = desired.Commit,
            Path = desired.Document.Entry.Path,
            Desired = PrometheusForecast.DescribeDesired(desired),
            Spec = Shown(desired).ToJsonString(),
            Phase = phase,
            Summary = string.Create(
                CultureInfo.InvariantCulture,
                $"{members.Count(member => member.Healthy)}/{desired.Shards * desired.Replicas} ready{Suffix(phase)}"
            ),
            Conditions = [.. PrometheusConditions.Create(situation, decision)],
            Members = members,
            Parts = [.. SelectedResourceReports.Report(desired, live)],
            CurrentStep = DecisionReport.CurrentStep(decision, step => step.Describe(live).Sentence, note),
            Blocker = decision.Blocker,
            LeftOut = [.. live.Rendered.Selection.Select(item => item.LeftOut).OfType<SkippedResource>()],
            Findings = Bounded(live.Rendered.Notes),
        };
    }

    /// <summary>
    /// Adds to each drift entry how the operator responds to that drift. The response depends on the repository's drift mode.
    /// </summary>
    public static ImmutableArray<DriftEntry> ExplainDrift(PrometheusDesired desired, ImmutableArray<DriftEntry> entries) =>
        ClusterReport.ExplainDrift(entries, desired.RepositoryMode, desired.Paused ? "no action while spec.paused is true" : null);

    /// <summary>
    /// Truncates the list of warnings, because thousands of resources can be invalid. Each invalid resource already has a row in the
    /// report's list of selected resources.
    /// </summary>
    private static ImmutableArray<string> Bounded(ImmutableArray<string> notes) =>
        notes.Length <= MaxFindings
            ? notes
            : [.. notes.Take(MaxFindings), $"and {notes.Length - MaxFindings} more (see the selected resources on the status branch)"];

    /// <summary>
    /// Returns the most important fields of the spec. The full spec can have thousands of fields and is available in Git.
    /// </summary>
    private static JsonObject Shown(PrometheusDesired desired)
    {
        var shown = new JsonObject
        {
            ["version"] = PrometheusRendering.VersionOf(desired).ToString(),
            ["shards"] = desired.Shards,
            ["replicas"] = desired.Replicas,
            ["paused"] = desired.Paused,
        };
        foreach (var field in (string[])["retention", "retentionSize"])
        {
            if (desired.Spec[field].NonEmptyText is { } text)
            {
                shown[field] = text;
            }
        }

        return shown;
    }

    private static string Suffix(ClusterPhase phase) =>
        phase switch
        {
            ClusterPhase.Progressing => ", settling",
            ClusterPhase.Blocked => ", blocked",
            ClusterPhase.Refused => ", refused",
            ClusterPhase.Suspended => ", paused",
            _ => "",
        };

    private static MemberReport Member(PrometheusComparison situation, ShardLive shard, ReplicaLive replica) =>
        new(
            situation.Replica(shard, replica),
            Role(situation, shard),
            replica.Server?.Version ?? "unknown",
            ServerComparison.IsReady(replica),
            Detail(situation, shard, replica)
        );

    private static string Role(PrometheusComparison situation, ShardLive shard)
    {
        if (shard.Index < situation.Desired.Shards)
        {
            return "scraping";
        }

        return situation.Desired.IsAgent ? "leaving" : "kept for queries";
    }

    private static string Detail(PrometheusComparison situation, ShardLive shard, ReplicaLive replica) =>
        replica switch
        {
            { Terminating: true } => "pod is terminating",
            { IsNodeSilent: true } => "node does not respond",
            { NotReadyReason: { } reason } => reason,
            { Running: false } => "container is not running",
            { Server: null, Address.CertificateFile: { } file } => $"does not respond with the certificate from {file}",
            { Server: null } => "does not respond",
            { Server.Ready: false } => situation.Desired.IsAgent ? "replaying unsent samples" : "replaying the write-ahead log",
            { Refusal: { } refusal } when !situation.RunsPublished(shard, replica) => $"rejected the configuration: {refusal.Error}",
            { Server.IsAssumed: true } => situation.RunsPublished(shard, replica)
                ? "ready, presumably with the published configuration (unverified, because the replica listens only on localhost)"
                : "ready, and will load the published configuration automatically",
            _ when !situation.RunsPublished(shard, replica) => "runs an older configuration",
            _ when situation.HasReadAnEdit(shard, replica) => "runs a manually edited configuration",
            _ when situation.Desired.IsAgent => "runs the published configuration",
            _ => WithRuleGroups(replica.Process()!.RuleGroups),
        };

    private static string WithRuleGroups(int groups) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"runs the published configuration, {groups} rule {(groups == 1 ? "group" : "groups")}"
        );
}
