namespace GitOpsOperator.Preview;

/// <summary>The rules of one server, and the destinations of its alerts.</summary>
public sealed record AlertRuleSet(
    ImmutableArray<AlertRule> Rules,
    ImmutableArray<RecordingRule> Recordings,
    ImmutableArray<AlertDelivery> Deliveries
)
{
    public static readonly AlertRuleSet Empty = new([], [], []);

    public ImmutableDictionary<string, string> ExternalLabels { get; init; } = [];

    /// <summary>A text that changes whenever a setting outside the rules can change the labels or destinations of an alert.</summary>
    public string DeliverySettings { get; init; } = "";

    /// <summary>The settings that affect routing but that the preview cannot evaluate, as sentences without periods.</summary>
    public ImmutableArray<string> Caveats { get; init; } = [];

    /// <summary>Whether the server loads each existing monitor and rule manifest, by <c>KIND NAMESPACE/NAME</c>.</summary>
    public IReadOnlyDictionary<string, bool> Selection { get; init; } = ImmutableDictionary<string, bool>.Empty;

    /// <summary>The monitors and rule manifests that the server loads now, in the same form.</summary>
    public IEnumerable<string> LoadedResources { get; init; } = [];

    /// <summary>True if the manifest asks for Prometheus 3, whichever version the pods run.</summary>
    public bool NeedsVersion3 { get; init; }

    public bool HasThanosSidecar { get; init; }

    /// <summary>True if rules elsewhere can read the server's samples.</summary>
    public bool ExportsSamples { get; init; }

    /// <summary>The usual names of the server's Services, or none if it accepts no remote write.</summary>
    public ImmutableArray<string> ReceivingServices { get; init; } = [];

    public bool ReceivesSamples => !ReceivingServices.IsEmpty;

    /// <summary>True if the rules arrive together with targets whose series the server does not have yet.</summary>
    public bool ExpectsNewSeries { get; init; }

    /// <summary>Both versions of the recording rules whose series a replay must compute, instead of reading their stored samples.</summary>
    public ImmutableArray<RecordingRule> EditedRecordings { get; init; } = [];

    public AlertRuleSet Add(AlertRuleSet? other) =>
        this with
        {
            Rules = Rules.AddRange(other?.Rules ?? []),
            Recordings = Recordings.AddRange(other?.Recordings ?? []),
        };
}

/// <param name="Resource">The manifest that defines the rule, or null if it is unknown.</param>
/// <param name="Definition">A text that changes if the rule or the settings of its group change.</param>
/// <param name="Labels">The labels that follow from the rule alone.</param>
public sealed record AlertRule(string Name, ClusterKey? Resource, string Expression, string Definition, AlertLabels Labels)
{
    /// <summary>The location of the expression in Git, or null if the rule does not come from Git.</summary>
    public SourceLocation? Location { get; init; }

    /// <summary>The manifest as <c>KIND NAMESPACE/NAME</c>. Empty if it is unknown.</summary>
    public required string ResourceName { get; init; }

    public string Group { get; init; } = "";

    /// <summary>Tells apart the folders from which the server loads its rule files.</summary>
    public int Folder { get; init; }

    /// <summary>Null unless several environments have different versions of the manifest.</summary>
    public DeploymentEnvironment? Environment => DeploymentEnvironment.Of(Resource);

    /// <summary>True if the server restricts the rule to the series of its own namespace.</summary>
    public bool IsRestricted { get; init; }

    /// <summary>True if the expression has no selector, such as <c>vector(1)</c>.</summary>
    public bool ReadsNoSeries { get; init; }

    public required RuleEvaluation Evaluation { get; init; }

    /// <summary>The labels of the rule and its group, with unexpanded templates.</summary>
    public required IReadOnlyDictionary<string, string> LabelTemplates { get; init; }

    /// <summary>The expression without differences in whitespace and comments.</summary>
    public required string NormalizedExpression { get; init; }

    /// <summary>All fields except the name and the expression, by paths such as <c>labels.severity</c>.</summary>
    public required IReadOnlyDictionary<string, string> Fields { get; init; }

    /// <summary>The annotation that explains the alert, with unexpanded templates, or null.</summary>
    public string? Summary =>
        Fields.GetValueOrDefault("annotations.summary")
        ?? Fields.GetValueOrDefault("annotations.description")
        ?? Fields.GetValueOrDefault("annotations.message");

    /// <summary>Returns true if an alert has all labels that follow from this rule. Several rules can have the same name.</summary>
    public bool MayHaveFired(AlertLabels alert) => Labels.KnownValues.All(label => alert.Find(label.Key) == label.Value);

    /// <summary>Returns true if the expression may select series of a recording rule.</summary>
    public required Func<RecordingRule, bool> Reads { get; init; }
}

/// <param name="Limit">The maximum number of active alerts, or 0 for no limit.</param>
public sealed record RuleEvaluation(TimeSpan Interval, TimeSpan QueryOffset, TimeSpan For, TimeSpan KeepFiringFor, int Limit);

/// <param name="Rule">The expression and settings, in the form that can be replayed.</param>
public sealed record RecordingRule(string Metric, AlertRule Rule, IReadOnlyDictionary<string, string> FixedLabels);

/// <param name="Relabel">
/// Adds the external labels and applies the relabeling rules. Returns null for a dropped alert, and throws
/// <see cref="RelabelingException"/> if the result is unknown.
/// </param>
public sealed record AlertDelivery(AlertDestination Destination, Func<AlertLabels, AlertLabels?> Relabel)
{
    /// <summary>The labels that the relabeling rules read.</summary>
    public ImmutableArray<string> SourceLabels { get; init; } = [];

    /// <summary>A text that changes with the destination's port, path or credentials.</summary>
    public string Connection { get; init; } = "";
}

/// <summary>A Service to which a cluster sends its alerts. Without a namespace, it is the field that defines other destinations.</summary>
public readonly record struct AlertDestination(string Namespace, string Service)
{
    public override string ToString() => Namespace is "" ? Service : $"Service {Namespace}/{Service}";
}
