using System.Collections.Immutable;
using System.Text;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;
using YamlDotNet.Core;
using YamlDotNet.Serialization;
using YamlDotNet.Serialization.NamingConventions;
using static GitOpsOperator.Reconcile.Plans.MarkdownText;

namespace GitOpsOperator.Operator.Outputs.StatusBranch;

/// <summary>Turns reports into the files of the status branch. The same reports give the same bytes.</summary>
public static class StatusFiles
{
    public const string SummaryPath = "status/README.md";

    private const string Banner = "**The repository cannot be followed:** ";

    /// <summary>A forge shows no longer lists. The file of each cluster has its own.</summary>
    private const int MaxLeftOut = 1000;

    internal static readonly ISerializer Yaml = new SerializerBuilder()
        .WithNamingConvention(CamelCaseNamingConvention.Instance)
        .WithQuotingNecessaryStrings()
        .WithIndentedSequences()
        .DisableAliases()
        .ConfigureDefaultValuesHandling(DefaultValuesHandling.OmitNull | DefaultValuesHandling.OmitEmptyCollections)
        .Build();

    private static readonly IDeserializer Reader = new DeserializerBuilder()
        .WithNamingConvention(CamelCaseNamingConvention.Instance)
        .IgnoreUnmatchedProperties()
        .Build();

    /// <summary>The one file of a cluster.</summary>
    /// <param name="file">As <see cref="FileOf"/> names it.</param>
    public static ImmutableSortedDictionary<string, string> Render(ClusterReport report, string file) =>
        ImmutableSortedDictionary<string, string>
            .Empty.WithComparers(StringComparer.Ordinal)
            .Add($"status/{file}.yaml", Yaml.Serialize(ClusterReportDto.FromReport(report)));

    /// <summary>What <see cref="Render"/> wrote; null where somebody or another release has made something else of it.</summary>
    public static ClusterReport? Read(string content)
    {
        try
        {
            return Reader.Deserialize<ClusterReportDto?>(content)?.Read();
        }
        catch (YamlException)
        {
            return null;
        }
    }

    /// <summary>A cluster's line of the summary.</summary>
    public static string Row(ClusterReport report, string file) =>
        $"| [{report.Cluster}]({file}.yaml) | {report.Phase} | {DriftTime.Shown(report.Since)} "
        + $"| {Escape(report.Summary)} | {Escape(report.Desired)} | {Escape(report.DoingInTable)} |\n";

    /// <summary>
    /// Returns the path of a cluster's files without their folder and ending. People and scripts point at them, so etcd clusters have no
    /// domain in theirs, except where a <see cref="Namesake"/> has that name: no cluster's own name has a dot.
    /// </summary>
    internal static string FileOf(ClusterKey cluster, bool hasNamesake = false) =>
        (cluster.Domain, hasNamesake) switch
        {
            ("etcd", false) => $"{cluster.Namespace}/{cluster.Name}",
            ("etcd", true) => $"{cluster.Namespace}/{cluster.Domain}.{cluster.Name}",
            _ => $"{cluster.Namespace}/{cluster.Domain}-{cluster.Name}",
        };

    /// <summary>
    /// Returns the one cluster of another domain whose files would have the same names: the Prometheus <c>main</c> for the etcd cluster
    /// <c>prometheus-main</c>, and the other way round. Null where there can be none.
    /// </summary>
    internal static ClusterKey? Namesake(ClusterKey cluster)
    {
        if (cluster.Domain != "etcd")
        {
            return new("etcd", cluster.Namespace, $"{cluster.Domain}-{cluster.Name}");
        }

        return cluster.Name.Split('-', 2) is [var domain, var name] ? new(domain, cluster.Namespace, name) : null;
    }

    /// <summary>Subject of the commit: the cluster, its summary and what is new where one changed, else a count.</summary>
    /// <param name="before">What was last written of a cluster; null where nothing was.</param>
    public static string Subject(IReadOnlyCollection<ClusterReport> changed, Func<ClusterKey, ClusterReport?> before) =>
        changed.Count switch
        {
            0 => "status: repository",
            1 when changed.First() is var one => $"status({one.Cluster}): {one.Summary}{DriftFiles.Suffix(one)}"
                + (ReportChange.Describe(before(one.Cluster), one) is { } news ? $"; {news}" : ""),
            _ => $"status: {changed.Count} clusters, {changed.Count(report => report.Phase == ClusterPhase.Converged)} converged",
        };

    /// <summary>The file for people: every cluster's row, and what is to be said of the repository.</summary>
    /// <param name="leftOut">The parts that clusters go on without, each with its cluster and its fault.</param>
    public static string Summary(IReadOnlyCollection<string> rows, RepositoryReport repository, IReadOnlyCollection<string> leftOut)
    {
        var text = new StringBuilder(
            "# Status\n\nWritten by GitOps Operator; nothing is read back from here but uid, nextMember, revision, phase, times and "
                + "history of a cluster.\n\n"
        );
        if (repository.Error is { } error)
        {
            text.Append(Banner).Append(Escape(error)).Append("\n\n");
        }

        if (repository.Rollout is { } rollout)
        {
            text.Append($"**Rollout of {PlanText.ShortCommit(rollout.Revision)}**, ").Append(Escape(rollout.Summary)).Append("\n\n");
            text.Append(rollout.Stopped is { } stopped ? $"**Stopped:** {Escape(stopped)}\n\n" : "");
        }

        if (rows.Count == 0)
        {
            text.Append("No clusters.\n");
        }
        else
        {
            text.Append("| cluster | phase | since | current | desired | doing |\n|---|---|---|---|---|---|\n").AppendJoin("", rows);
        }

        List<string> findings = [.. repository.ListedFindings.Select(finding => finding.ToString()), .. leftOut.Take(MaxLeftOut)];
        if (leftOut.Count > MaxLeftOut)
        {
            findings.Add($"and {leftOut.Count - MaxLeftOut} more, in the files of their clusters");
        }

        if (findings.Count > 0)
        {
            text.Append("\n## Findings\n\n");
            foreach (var finding in findings)
            {
                text.Append("- ").Append(Escape(finding)).Append('\n');
            }
        }

        return text.ToString();
    }

    /// <summary>Returns a summary that was written earlier, with why the repository cannot be followed now before its table.</summary>
    public static string WithBanner(string summary, string error)
    {
        const int TitleAndIntroduction = 2;
        const string Outdated = "**What follows may be out of date:** it was written before the operator was last started.";
        var paragraphs = summary.Split("\n\n").ToList();
        paragraphs.RemoveAll(paragraph => paragraph == Outdated || paragraph.StartsWith(Banner, StringComparison.Ordinal));
        paragraphs.InsertRange(Math.Min(TitleAndIntroduction, paragraphs.Count), [Banner + Escape(error), Outdated]);
        return string.Join("\n\n", paragraphs);
    }
}
