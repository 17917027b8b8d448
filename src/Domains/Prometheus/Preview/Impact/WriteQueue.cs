namespace GitOpsOperator.Domains.Prometheus.Preview.Impact;

/// <summary>One item of <c>remote_write</c>.</summary>
/// <param name="title">A name for messages, because the URL can contain a credential.</param>
internal sealed class WriteQueue(string title, ConfigMapping settings)
{
    private const string RulesKey = "write_relabel_configs";

    /// <summary>The relabeling, which is evaluated, and the fields that cannot remove a series.</summary>
    private static readonly string[] UnderstoodFields =
    [
        RulesKey,
        .. "name queue_config remote_timeout metadata_config send_exemplars enable_http2".Split(' '),
    ];

    public string Title => title;

    public string Url => ConfigReader.GetText(settings["url"]) ?? "";

    public string Text => field ??= ConfigWriter.Write(settings);

    public RelabelRule[] Rules => field ??= [.. ConfigReader.ListItems(settings, RulesKey).Select(rule => new RelabelRule(rule))];

    private IEnumerable<(string Name, string Text)> Fields =>
        settings.Select(setting => (setting.Key, ConfigWriter.Write(new ConfigMapping { { setting.Key, setting.Value } })));

    public static List<WriteQueue> ReadAll(string configuration) =>
        [.. ConfigReader.ReadWriteQueues(configuration).Select((queue, index) => new WriteQueue($"remote write {index + 1}", queue))];

    public bool MaySend(string metric) =>
        !Rules
            .TakeWhile(rule => !rule.MayWrite(Selector.NameLabel))
            .Any(rule => IsNameFilter(rule) && rule.Apply(AlertLabels.None.With(Selector.NameLabel, metric)) is null);

    /// <summary>Returns a changed field that only a request to the destination can test.</summary>
    public string? FindUnpredictableField(WriteQueue previous) =>
        Fields
            .Except(previous.Fields)
            .Concat(previous.Fields.Except(Fields))
            .Select(item => item.Name)
            .Except(UnderstoodFields)
            .FirstOrDefault();

    /// <summary>Returns true if the rules may drop or relabel series for another reason than their metric's name.</summary>
    public bool HasUnpredictableRule(WriteQueue previous) =>
        Rules.ExceptBy(previous.Rules.Select(rule => rule.Text), rule => rule.Text).Any(rule => !IsNameFilter(rule))
        || previous.Rules.ExceptBy(Rules.Select(rule => rule.Text), rule => rule.Text).Any(rule => !rule.IsFilter)
        || Rules.Any(rule => rule.MayWrite(Selector.NameLabel));

    private static bool IsNameFilter(RelabelRule rule) => rule is { Action: "keep" or "drop", SourceLabels: [Selector.NameLabel] };
}
