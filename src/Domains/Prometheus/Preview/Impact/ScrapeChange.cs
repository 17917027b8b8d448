namespace GitOpsOperator.Domains.Prometheus.Preview.Impact;

/// <summary>The scrape jobs that differ between two configurations.</summary>
internal sealed partial class ScrapeChange
{
    private static readonly string[] FieldsOfRules = ["external_labels", "evaluation_interval", "rule_query_offset", "query_log_file"];

    private readonly Lazy<Dictionary<string, ScrapeJob>> _runningJobs;

    /// <param name="before">The running configuration and its job files, as <see cref="ConfigWriter"/> writes them.</param>
    /// <param name="after">The proposed configuration, in the same form.</param>
    public ScrapeChange(IReadOnlyList<string> before, IReadOnlyList<string> after)
    {
        var (oldDefaults, newDefaults) = (ReadDefaults(before[0]), ReadDefaults(after[0]));
        var hasSameDefaults = oldDefaults.ToHashSet().SetEquals(newDefaults);
        var oldJobs = CreateJobs(hasSameDefaults ? before.Except(after) : before, oldDefaults);
        var newJobs = CreateJobs(hasSameDefaults ? after.Except(before) : after, newDefaults);

        // The endpoints of one monitor can have the same labels, so its unchanged jobs are included.
        var changedJobs = oldJobs
            .ExceptBy(newJobs.Select(job => job.Text), job => job.Text)
            .Concat(newJobs.ExceptBy(oldJobs.Select(job => job.Text), job => job.Text));
        var changedTitles = (hasSameDefaults ? changedJobs : oldJobs.Concat(newJobs)).Select(job => job.Title).ToHashSet();
        Before = oldJobs.Where(job => changedTitles.Contains(job.Title)).ToDictionary(job => job.Name);
        After = newJobs.Where(job => changedTitles.Contains(job.Title)).ToDictionary(job => job.Name);
        _runningJobs = new(() => CreateJobs(before, oldDefaults).ToDictionary(job => job.Name));
        (QueuesBefore, QueuesAfter) = (WriteQueue.ReadAll(before[0]), WriteQueue.ReadAll(after[0]));
    }

    /// <summary>The running versions of the changed and removed jobs, by name.</summary>
    public Dictionary<string, ScrapeJob> Before { get; }

    /// <summary>The changed and new jobs, by name.</summary>
    public Dictionary<string, ScrapeJob> After { get; }

    public List<WriteQueue> QueuesBefore { get; }

    public List<WriteQueue> QueuesAfter { get; }

    public bool AddsTargets =>
        After.Values.Any(job =>
            Before.GetValueOrDefault(job.Name) is not { } previous
            || !job.SelectsSameTargets(previous)
            || job.FindUnpredictableField(previous) is not null
            || new MetricRelabeling(previous, job).MayAddSeries
        );

    /// <summary>True if a job or one of its static targets is deleted.</summary>
    public bool RemovesTargets =>
        Before.Values.Any(job =>
            After.GetValueOrDefault(job.Name) is not { } successor || job.ListStaticUrls(job).Except(job.ListStaticUrls(successor)).Any()
        );

    public ScrapeJob? FindRunningJob(string name) => _runningJobs.Value.GetValueOrDefault(name);

    /// <summary>Lists the jobs that may take over a job's targets. A monitor can be renamed, or reorder its endpoints.</summary>
    public IEnumerable<ScrapeJob> ListHeirs(ScrapeJob job) =>
        After.Values.Where(heir => heir.Title == job.Title || !Before.ContainsKey(heir.Name));

    /// <summary>The jobs that mark the operator's files have no targets.</summary>
    public static bool IsMarker(string jobName) =>
        jobName == PrometheusMarkers.AgentJob || jobName.StartsWith(PrometheusMarkers.JobPrefix, StringComparison.Ordinal);

    /// <summary>Returns the text of each field that jobs inherit.</summary>
    public static Dictionary<string, string> ReadDefaults(string configuration) =>
        ScrapeJob.SplitFields(GlobalRegex().Match(configuration).Value, []).ExceptBy(FieldsOfRules, field => field.Key).ToDictionary();

    private static List<ScrapeJob> CreateJobs(IEnumerable<string> files, Dictionary<string, string> defaults) =>
        [
            .. files
                .SelectMany(file => JobsRegex().Match(file).Groups["job"].Captures)
                .Select(text => new ScrapeJob(text.Value, defaults))
                .Where(job => !IsMarker(job.Name))
                .DistinctBy(job => job.Name),
        ];

    [GeneratedRegex(@"^global:\n(?>(?: .*\n)*)", RegexOptions.Multiline)]
    private static partial Regex GlobalRegex();

    [GeneratedRegex(@"^scrape_configs:\n(?>(?<job>- .*\n(?>(?: .*\n)*))*)", RegexOptions.Multiline)]
    private static partial Regex JobsRegex();
}
