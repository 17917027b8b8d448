using GitOpsOperator.Domains.Prometheus.Spec.Validation;
using GitOpsOperator.Monitoring.Spec;
using GitOpsOperator.Monitoring.Steps.Comparison;
using GitOpsOperator.Reconcile.Members.Settings;
using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>A prometheus-operator resource kind. The operator accepts its manifests without modification.</summary>
public sealed class MonitoringKind : ManifestKind
{
    /// <summary>
    /// The validation rules for the metadata of a Prometheus. The name check assumes a single shard. <see cref="ShardNames"/> validates the
    /// name for multiple shards.
    /// </summary>
    private static readonly MetadataStyle PrometheusMetadataStyle = MetadataStyle.Cluster with
    {
        Noun = "Prometheus",
        OwnAnnotations = ImmutableSortedDictionary.CreateRange<string, ImmutableArray<string>>([
            new(PrometheusManifest.ObjectsFromAnnotation, ["Git", "GitAndCluster"]),
            new(TakeoverComparison.RemoveJobsAnnotation, []),
            new(ClusterManifest.SpecFromAnnotation, ["Git", "Cluster"]),
        ]),
    };

    private readonly UnsupportedFields _unsupportedFields;

    private MonitoringKind(string name, string version, params IEnumerable<string> unsupported)
    {
        Name = name;
        Version = version;
        _unsupportedFields = new(unsupported);
    }

    /// <summary>
    /// The Prometheus kind. This operator ignores the fields listed here, mostly because prometheus-operator has deprecated them or also
    /// ignores them.
    /// </summary>
    public static readonly MonitoringKind Prometheus = new(
        "Prometheus",
        "v1",
        "allowOverlappingBlocks",
        "baseImage",
        "podMetadata.name",
        "prometheusRulesExcludedFromEnforce",
        "sha",
        "storage.volumeClaimTemplate.status",
        "tag",
        "thanos.baseImage",
        "thanos.grpcServerTlsConfig.ca",
        "thanos.grpcServerTlsConfig.cert",
        "thanos.grpcServerTlsConfig.insecureSkipVerify",
        "thanos.grpcServerTlsConfig.keySecret",
        "thanos.grpcServerTlsConfig.maxVersion",
        "thanos.grpcServerTlsConfig.serverName",
        "thanos.sha",
        "thanos.tag"
    );

    /// <summary>The PrometheusAgent kind. This operator ignores the fields listed here.</summary>
    public static readonly MonitoringKind PrometheusAgent = new(
        "PrometheusAgent",
        "v1alpha1",
        "podMetadata.name",
        "storage.volumeClaimTemplate.status"
    );

    public static readonly MonitoringKind ServiceMonitor = new("ServiceMonitor", "v1");
    public static readonly MonitoringKind PodMonitor = new("PodMonitor", "v1");
    public static readonly MonitoringKind Probe = new("Probe", "v1");
    public static readonly MonitoringKind PrometheusRule = new("PrometheusRule", "v1", "groups[].partial_response_strategy");
    public static readonly MonitoringKind ScrapeConfig = new("ScrapeConfig", "v1alpha1");

    public static readonly ImmutableArray<ManifestKind> All =
    [
        Prometheus,
        PrometheusAgent,
        ServiceMonitor,
        PodMonitor,
        Probe,
        PrometheusRule,
        ScrapeConfig,
    ];

    /// <summary>
    /// The monitor and rule kinds, configured for reading objects from the API server. The installed CRDs may be newer than the operator's
    /// built-in schema. The operator therefore warns about an unknown field and ignores it. An older prometheus-operator would also ignore
    /// the field.
    /// </summary>
    public static readonly ImmutableArray<MonitoringKind> InCluster =
    [
        .. All.Cast<MonitoringKind>()
            .Where(kind => !kind.DefinesCluster)
            .Select(kind => new MonitoringKind(kind.Name, kind.Version) { UnknownFieldSeverity = FindingSeverity.Warning }),
    ];

    /// <summary>The other kinds in the same API group, which the Prometheus module does not manage.</summary>
    public override ImmutableArray<RelatedKind> Related =>
        this == Prometheus
            ? [new(ApiGroup, ["Alertmanager", "AlertmanagerConfig", "ThanosRuler"], "prometheus-operator", "keep using that operator")]
            : [];

    public override ImmutableArray<string> HelmCharts => ["kube-prometheus-stack"];

    public override ImmutableArray<string> KindsOfGroup => UpstreamKinds.PrometheusOperator;

    /// <summary>The plural resource name, as used in Kubernetes API paths.</summary>
    public string Resource => $"{Domain}s";

    private FindingSeverity UnknownFieldSeverity { get; init; } = FindingSeverity.Error;

    /// <summary>The fields that prometheus-operator defines but this operator ignores, including their nested fields.</summary>
    public IReadOnlySet<string> Unsupported => _unsupportedFields.Paths;

    public override string ApiGroup => "monitoring.coreos.com";

#pragma warning disable CA1308 // The domain of a key is lowercase.
    public override string Domain => Name.ToLowerInvariant();
#pragma warning restore CA1308

    public override string Name { get; }

    public override string Version { get; }

    public override ProjectedKind? Projected => this == Prometheus ? new(Domain, "ManagedPrometheus", "managedprometheuses") : null;

    public override string? AppliedResource =>
        Name switch
        {
            nameof(Prometheus) => "prometheuses",
            nameof(PrometheusAgent) => "prometheusagents",
            _ => null,
        };

    public override string ControllerAnnotation => UpstreamKinds.ControllerAnnotation;

    public override bool DefinesCluster => this == Prometheus || this == PrometheusAgent;

    public override string SummaryNoun =>
        this switch
        {
            { DefinesCluster: true } => ClusterNoun,
            { Name: nameof(PrometheusRule) } => "rule",
            _ => "monitor",
        };

    public override ClusterManifest Assemble(
        ClusterManifest manifest,
        IReadOnlyCollection<ClusterManifest> manifests,
        IReadOnlySet<ClusterKey> invalidKeys,
        UnreadFiles unreadFiles
    ) => PrometheusManifest.Create((MonitoringManifest)manifest, manifests, invalidKeys) with { Unread = unreadFiles };

    /// <summary>
    /// The validation rules for Prometheus, monitor and rule manifests. Only the Prometheus kind returns the rules, so that the generated
    /// documentation lists each rule once.
    /// </summary>
    public override ImmutableArray<Rule> Rules => this == Prometheus ? PrometheusValidationRules.All : [];

    public override MetadataStyle MetadataStyle => DefinesCluster ? PrometheusMetadataStyle : MetadataStyle.Object;

    public override ClusterManifest? Read(Metadata? metadata, Fields spec)
    {
        var parsedSpec = ParseSpec(spec);
        ValidateSpec(metadata, spec, parsedSpec);
        if (metadata is null)
        {
            return null;
        }

        // Objects from the API server are read without their Prometheus, so the definitions of their variables are unknown.
        var isRule = Name == PrometheusRule.Name;
        var isReadFromGit = All.Contains(this);
        var isMonitorInGit = !DefinesCluster && !isRule && isReadFromGit;
        var scrapeClassLocation = spec.Has("scrapeClass") ? spec.GetLocation("scrapeClass") : (SourceLocation?)null;
        var variableReferences = isMonitorInGit ? ReloaderVariables.FindReferences(spec.Mapping, spec.Path) : [];
        var expressionLocations = isRule ? RuleLocations.Read(spec.Mapping) : RuleLocations.None;
        return new MonitoringManifest(
            metadata.Key,
            metadata.Location,
            metadata.BlobId,
            metadata.Labels,
            metadata.Annotations,
            Name,
            parsedSpec
        )
        {
            ScrapeClassLocation = scrapeClassLocation,
            VariableReferences = variableReferences,
            ExpressionLocations = expressionLocations,
        };
    }

    private SpecNode ParseSpec(Fields spec)
    {
        var unknownFieldSeverity = DefinesCluster ? FindingSeverity.Warning : UnknownFieldSeverity;
        var reader = new SpecReader(spec.Findings, MonitoringFieldTable.Table, _unsupportedFields.FindAdvice, unknownFieldSeverity)
        {
            Schema = UpstreamKinds.Release,
            FindTextHint = PortNameValidator.FindNameHint,
            FindFieldHint = path =>
                (this == PrometheusAgent ? AgentValidator.GetServerOnlyFieldError(path) : null)
                ?? (DefinesCluster ? DatabaseFields.FindHint(path) : null),
            RejectedFields = DefinesCluster ? DatabaseFields.Safeguards : [],
        };
        return reader.Read(spec.Mapping, $"{Name}Spec");
    }

    private void ValidateSpec(Metadata? metadata, Fields spec, SpecNode parsedSpec)
    {
        if (Name == PrometheusRule.Name)
        {
            new PrometheusRuleValidator(spec.Findings).Check(spec.Mapping);
            PrometheusVariables.CheckRules(spec);
            return;
        }

        new MonitorValidator(spec.Findings).CheckRecursively(spec.Mapping, "spec");
        PortNameValidator.Check(spec);
        PrometheusConflicts.CheckNamespaceSelector(spec, parsedSpec);
        if (DefinesCluster)
        {
            PrometheusValidator.Check(metadata, spec, parsedSpec, isAgent: this == PrometheusAgent);
            LifecycleReader.ValidateDeletion(spec, parsedSpec, metadata);
        }
        else if (Name == Probe.Name)
        {
            new MonitorValidator(spec.Findings).CheckProber(spec.Mapping);
        }
    }

    public override IEnumerable<Finding> ValidateAcrossManifests(
        ClusterManifest manifest,
        IReadOnlyCollection<ClusterManifest> manifests
    ) =>
        DefinesCluster
            ? AlertDestinationValidator.Check(manifest, manifests)
            : FindUnknownScrapeClasses(manifest, manifests)
                .Concat(PrometheusVariables.CheckMonitor((MonitoringManifest)manifest, manifests));

    /// <summary>
    /// Warns if a Prometheus selects a monitor but does not define the monitor's scrape class. The monitor is skipped for that Prometheus,
    /// as in prometheus-operator.
    /// </summary>
    private static IEnumerable<Finding> FindUnknownScrapeClasses(ClusterManifest manifest, IReadOnlyCollection<ClusterManifest> manifests)
    {
        if (manifest is not MonitoringManifest { ScrapeClassLocation: { } location } monitor)
        {
            yield break;
        }

        var className = monitor.Spec["scrapeClass"].Text;
        if (className is null)
        {
            yield break;
        }

        var prometheusManifests = manifests.OfType<MonitoringManifest>().Where(candidate => candidate.DefinesCluster);
        foreach (var prometheus in prometheusManifests)
        {
            var lacksClass = prometheus.Spec["scrapeClasses"].Items.All(scrapeClass => scrapeClass["name"].Text != className);
            if (
                lacksClass
                && MonitorSelection.Evaluate(prometheus, monitor, NamespaceLabels.GetBuiltInLabels(monitor.Key.Namespace)).IsSelected
            )
            {
                yield return new(
                    FindingSeverity.Warning,
                    location,
                    "spec.scrapeClass",
                    $"{prometheus.Kind} {prometheus.Key.Namespace}/{prometheus.Key.Name} does not define scrape class "
                        + $"{DisplayText.Quote(className)}, so it will skip this monitor. Add the class to spec.scrapeClasses or "
                        + $"use another class",
                    PrometheusValidationRules.RefusedByPrometheus.Id,
                    monitor.Key
                );
            }
        }
    }
}
