using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Reconcile.Reporting;

/// <summary>The status of one cluster: its last report, its history, and since when each thing is as it is.</summary>
/// <param name="notify">Receives each new entry of the history.</param>
/// <param name="changed">Called after each new report.</param>
internal sealed class ClusterStatus(ClusterKey cluster, Action<ClusterEvent> notify, Action changed, TimeProvider time)
{
    private readonly ClusterHistory _history = new(notify, time);

    /// <summary>Members that the operator itself has taken down since the cluster last converged.</summary>
    private readonly HashSet<string> _disrupted = [];
    private volatile ClusterReport? _report;
    private Blocker? _refusal;

    /// <summary>The last report that an earlier process has written to git.</summary>
    private volatile ClusterReport? _written;

    /// <summary>The last report. Null before the first pass.</summary>
    public ClusterReport? Report => _report;

    /// <summary>
    /// What a report continues that no pass has made: the last one of this process or of an earlier one. A cluster that was not observed
    /// keeps its identity, since the next process may know it from nowhere else.
    /// </summary>
    private ClusterReport Last => _report ?? _written ?? ClusterReport.Unseen(cluster, revision: null);

    /// <summary>
    /// Continues the history and the times of the last report that an earlier process has written. Does nothing once that is known, or once
    /// there is a newer one.
    /// </summary>
    public void Resume(ClusterReport written)
    {
        if (_written is not null || _report is not null)
        {
            return;
        }

        _history.Recall(written.History);

        // What was found in documents then is told by who reads them now.
        _written = written with
        {
            Findings = [],
        };
        if (written.Phase == ClusterPhase.Progressing)
        {
            // The earlier process was in the middle of a change and may have taken any member down.
            _disrupted.UnionWith(written.Members.Select(member => member.Name));
        }
    }

    /// <summary>Adds an event to the history.</summary>
    public void Add(ClusterEvent news) => _history.Add(news);

    /// <summary>Adds an event if the newest document is refused, once for each reason.</summary>
    /// <param name="held">Why the newest document is not in force. Null if it is.</param>
    public void NoteRefusal(Blocker? held)
    {
        if (held is { RefusesDocument: true } && held != _refusal)
        {
            var text = $"not accepted: {held.Reason}. {held.Remediation}";
            _history.Add(new(cluster, ClusterEventKind.DocumentRefused, ConditionReason.FromRule(held.Rule), text));
        }

        _refusal = held;
    }

    /// <summary>Notes that the operator takes a member down, so that it is not reported as lost.</summary>
    /// <param name="subject">Name of a member. Any other name stands for all members of the report.</param>
    public void NoteDisruption(string subject, ClusterReport report)
    {
        var members = report.Members.Select(member => member.Name).ToList();
        _disrupted.UnionWith(members.Contains(subject) ? [subject] : members);
    }

    /// <summary>All members serve again: one that stops from now on is lost.</summary>
    public void EndDisruption() => _disrupted.Clear();

    /// <summary>Publishes the report of a pass, and an event for a member that was lost or has recovered.</summary>
    public void Publish(ClusterReport report)
    {
        var before = _report ?? _written;
        report = ReportTimes.Continue(report, before, _disrupted, time.GetUtcNow());
        if (report.LastIncident is { } incident && incident != before?.LastIncident)
        {
            _history.Add(EventOf(incident));
        }

        _report = report with { History = _history.Entries };
        changed();
    }

    /// <summary>Publishes that a pass has failed. What was last observed stays in the report.</summary>
    /// <param name="commit">The last commit that changed the document which the pass was about.</param>
    public void PublishFailure(Exception error, string commit) => Publish(Last.AfterFailure(error) with { Revision = commit });

    /// <summary>
    /// Publishes that nothing is done, since it is not known what is desired. What was last observed stays in the report.
    /// </summary>
    public void PublishUndesired(Blocker why)
    {
        NoteRefusal(why);
        Publish(Last.Stopped(why));
    }

    private ClusterEvent EventOf(Incident incident) =>
        incident.Ended is null
            ? new(cluster, ClusterEventKind.MemberLost, "MemberLost", $"{incident.Member} is lost: {incident.Because}")
            : new(cluster, ClusterEventKind.MemberRecovered, "MemberRecovered", $"{incident.Member}: {incident.Outcome}");
}
