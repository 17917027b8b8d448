using System.Collections.Immutable;
using System.Text.RegularExpressions;
using GitOpsOperator.Reconcile.Serving;
using GitOpsOperator.Servers.Spec;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>A kind of prometheus-operator, whose documents are taken unchanged.</summary>
public sealed partial class MonitoringKind : DocumentKind
{
    /// <summary>A name fits for one shard; <see cref="ShardNames"/> checks it for several.</summary>
    private static readonly MetadataStyle OfPrometheus = MetadataStyle.Cluster with
    {
        Noun = "Prometheus",
        OwnAnnotations = ImmutableSortedDictionary.CreateRange<string, ImmutableArray<string>>([
            new(PrometheusDocument.ObjectsFromAnnotation, ["Git", "GitAndCluster"]),
        ]),
    };

    /// <summary>From here on releases may be built with a Go that has no ciphers without it.</summary>
    private static readonly PrometheusVersion ForwardSecrecyOnly = PrometheusVersion.Parse("2.50.0");

    private readonly UnsupportedFields _unsupported;

    private MonitoringKind(string name, string version, params IEnumerable<string> unsupported)
    {
        Name = name;
        Version = version;
        _unsupported = new(unsupported);
    }

    /// <summary>
    /// Fields of a Prometheus that do nothing: those of the Thanos sidecar, of the reloader, which this operator does not run, those that
    /// upstream itself has given up.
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

    /// <summary>As above.</summary>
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

    /// <summary>All of them; the first two define clusters, the others are parts of those.</summary>
    public static readonly ImmutableArray<DocumentKind> All =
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
    /// The kinds that a Prometheus selects, of objects that the API server has. Whoever installed the definition may be ahead of this
    /// table:
    /// a field that it does not know is told and passed over, as an older prometheus-operator does.
    /// </summary>
    public static readonly ImmutableArray<MonitoringKind> InCluster =
    [
        .. All.Cast<MonitoringKind>()
            .Where(kind => !kind.DefinesCluster)
            .Select(kind => new MonitoringKind(kind.Name, kind.Version) { UnknownFields = FindingSeverity.Warning }),
    ];

    /// <summary>Kinds of the same group that nobody here looks after.</summary>
    public override ImmutableArray<RelatedKind> Related =>
        this == Prometheus
            ? [new(ApiGroup, ["Alertmanager", "AlertmanagerConfig", "ThanosRuler"], "prometheus-operator", "let that one go on with it")]
            : [];

    /// <inheritdoc/>
    public override ImmutableArray<string> KindsOfGroup => UpstreamKinds.PrometheusOperator;

    /// <summary>How URLs of Kubernetes name the kind.</summary>
    public string Resource => $"{Domain}s";

    private FindingSeverity UnknownFields { get; init; } = FindingSeverity.Error;

    /// <summary>Fields that upstream knows and this operator does not act on, each with all that is below it.</summary>
    public IReadOnlySet<string> Unsupported => _unsupported.Paths;

    public override string ApiGroup => "monitoring.coreos.com";

#pragma warning disable CA1308 // The domain of a key is in lower case.
    public override string Domain => Name.ToLowerInvariant();
#pragma warning restore CA1308

    public override string Name { get; }

    public override string Version { get; }

    public override ProjectedKind? Projected => this == Prometheus ? new(Domain, "ManagedPrometheus", "managedprometheuses") : null;

    /// <summary>A Prometheus is one, and so are agents; what they select is part of them.</summary>
    public override bool DefinesCluster => this == Prometheus || this == PrometheusAgent;

    public override ClusterDocument Assemble(
        ClusterDocument document,
        IReadOnlyCollection<ClusterDocument> all,
        IReadOnlySet<ClusterKey> broken,
        UnreadFiles unread
    ) => PrometheusDocument.Create((MonitoringDocument)document, all, broken) with { Unread = unread };

    /// <summary>Declared by one kind of the domain, so that each stands in the documentation once.</summary>
    public override ImmutableArray<Rule> Rules => this == Prometheus ? PrometheusRules.All : [];

    public override MetadataStyle MetadataStyle => DefinesCluster ? OfPrometheus : MetadataStyle.Object;

    public override ClusterDocument? Read(Metadata? metadata, Fields spec)
    {
        var read = new SpecReader(
            spec.Findings,
            MonitoringFields.Table,
            _unsupported.Advise,
            DefinesCluster ? FindingSeverity.Warning : UnknownFields
        )
        {
            WordsOfOthers = this == PrometheusAgent ? AgentFaults.WordsOfServers : null,
        }.Read(spec.Mapping, $"{Name}Spec");
        if (Name == PrometheusRule.Name)
        {
            new RuleFaults(spec.Findings).Find(spec.Mapping);
        }
        else
        {
            new MonitorFaults(spec.Findings).Find(spec.Mapping, "spec");
        }

        if (DefinesCluster)
        {
            CheckVersion(spec, read);
            OwnArguments.Check(spec, read, isAgent: this == PrometheusAgent);
            ZeroLimits.Check(spec);
            FlagFaults.Check(spec, read);
            ServerTlsFaults.CheckWeb(spec, TlsProgram(read["version"].Text));
            if (ZoneShards.Fault(read) is { } fault)
            {
                spec.Error("shardingStrategy", fault, DocumentRules.FieldValue);
            }

            string[] containers = [.. ContainersOf(read)];
            new PodFaults(containers, [], PrometheusRules.UnsupportedField).Check(spec, read);
            LogFiles.Check(spec, read);
            CheckTimeout(spec, read);
            if (metadata is not null)
            {
                ShardNames.Check(spec, read, metadata.Key);
            }

            if (!spec.Findings.HasErrors)
            {
                new MountFaults(spec.Findings, read, containers, name => IsOwnVolume(name, read, metadata?.Key)).Check(spec.Mapping);
            }

            CheckServiceAccount(spec, read);
            PartlyFollowed.Check(spec, read);
            if (this == PrometheusAgent)
            {
                AgentFaults.Check(spec, read);
            }
        }
        else if (Name == Probe.Name)
        {
            new MonitorFaults(spec.Findings).FindProber(spec.Mapping);
        }

        if (metadata is null)
        {
            return null;
        }

        return new MonitoringDocument(metadata.Key, metadata.Location, metadata.BlobId, metadata.Labels, metadata.Annotations, Name, read)
        {
            NamesClassAt = spec.Has("scrapeClass") ? spec.LocationOf("scrapeClass") : null,
            RulesAt = Name == PrometheusRule.Name ? RulePlaces.Read(spec.Mapping) : RulePlaces.None,
        };
    }

    /// <inheritdoc/>
    public override IEnumerable<Finding> FindingsBeside(ClusterDocument document, IReadOnlyCollection<ClusterDocument> all) =>
        DefinesCluster ? [] : UnknownClasses(document, all);

    /// <summary>A monitor whose scrape class a Prometheus does not have is left out there, as upstream leaves it out.</summary>
    private static IEnumerable<Finding> UnknownClasses(ClusterDocument document, IReadOnlyCollection<ClusterDocument> all)
    {
        if (document is not MonitoringDocument { NamesClassAt: { } at } monitor || monitor.Spec["scrapeClass"].Text is not { } name)
        {
            yield break;
        }

        foreach (var prometheus in all.OfType<MonitoringDocument>().Where(other => other.DefinesCluster))
        {
            if (
                prometheus.Spec["scrapeClasses"].Items.All(known => known["name"].Text != name)
                && MonitorSelection.Evaluate(prometheus, monitor, NamespaceLabels.Known(monitor.Key.Namespace)).IsSelected
            )
            {
                yield return new(
                    FindingSeverity.Warning,
                    at,
                    "spec.scrapeClass",
                    $"{prometheus.Kind} {prometheus.Key.Namespace}/{prometheus.Key.Name} selects this and has no scrape class "
                        + $"{Shown.Quoted(name)}, so that it scrapes nothing of it; name one of its spec.scrapeClasses, or add it there",
                    PrometheusRules.RefusedByPrometheus.Id,
                    monitor.Key
                );
            }
        }
    }

    /// <summary>Some of them are there only with many rules or monitors.</summary>
    private static bool IsOwnVolume(string name, SpecNode spec, ClusterKey? cluster) =>
        name switch
        {
            "config" or "jobs" => true,
            LogFiles.Volume => LogFiles.HaveVolume(spec),
            "web-config" => !spec["web"].IsBlank,
            "config-out" => spec["mode"].Text == "DaemonSet",
            _ => cluster is { } key && (name == $"{ShardNames.StatefulSet(key, 0)}-db" || IsOfRules(name, key)),
        };

    /// <summary>
    /// Returns whether the name is that of a ConfigMap of rules. For a Prometheus with a long name, these have a short name without it.
    /// </summary>
    private static bool IsOfRules(string name, ClusterKey cluster)
    {
        var start = $"{ShardNames.StatefulSet(cluster, 0)}-";
        return RuleVolume().IsMatch(name.StartsWith(start, StringComparison.Ordinal) ? name[start.Length..] : name);
    }

    private static IEnumerable<string> ContainersOf(SpecNode spec)
    {
        var runsOnEachNode = spec["mode"].Text == "DaemonSet";
        yield return "prometheus";
        if (spec["thanos"].Exists)
        {
            yield return "thanos-sidecar";
        }

        if (runsOnEachNode || spec["listenLocal"].Boolean == true)
        {
            yield return "config-reloader";
        }

        if (runsOnEachNode)
        {
            yield return "init-config-reloader";
        }
    }

    private static TlsProgram TlsProgram(string? version) =>
        new(
            "Prometheus",
            PrometheusRules.RefusedByPrometheus,
            HasOlderCiphers: PrometheusVersion.TryParse(version, out var known) && known < ForwardSecrecyOnly
        );

    /// <summary>The namespace's default account has no rights, unless somebody has given it some.</summary>
    private static void CheckServiceAccount(Fields spec, SpecNode read)
    {
        if (read["serviceAccountName"].NonEmptyText is null && read["serviceMonitorSelector"].Exists)
        {
            spec.Findings.Warn(
                spec.LocationOf("serviceMonitorSelector"),
                spec.PathOf("serviceAccountName"),
                "missing; the namespace's default ServiceAccount has no right to find targets unless somebody gave it one; name one that "
                    + "may list services, endpoints and pods (examples/prometheus has one)",
                PrometheusRules.ServiceAccount
            );
        }
    }

    /// <summary>Against the interval by default; one that the document gives is compared by <see cref="MonitorFaults"/>.</summary>
    private static void CheckTimeout(Fields spec, SpecNode read)
    {
        if (
            !spec.Has("scrapeInterval")
            && PrometheusDuration.TryParse(read["scrapeTimeout"].Text, out var within)
            && PrometheusDuration.TryParse(read["scrapeInterval"].Text, out var each)
            && within > each
        )
        {
            spec.Error(
                "scrapeTimeout",
                $"{read["scrapeTimeout"].Text} is longer than the interval, which is {read["scrapeInterval"].Text} by default; give "
                    + "scrapeInterval, too",
                PrometheusRules.RefusedByPrometheus
            );
        }
    }

    private static void CheckVersion(Fields spec, SpecNode read)
    {
        if (read["version"].NonEmptyText is { } text && !(PrometheusVersion.TryParse(text, out var version) && version.Major is 2 or 3))
        {
            spec.Error(
                "version",
                $"{Shown.Quoted(text)} is no supported version of Prometheus; give a release of 2 or 3, such as v3.5.0",
                PrometheusRules.PrometheusVersion
            );
        }

        if (PrometheusVersion.TryParse(read["version"].Text, out var release) && release.Major == 2)
        {
            foreach (var label in read["externalLabels"].SortedFields.Select(entry => entry.Key).Where(name => !LabelOf2().IsMatch(name)))
            {
                spec.Error(
                    "externalLabels",
                    $"{Shown.Quoted(label)} is no name of a label before Prometheus 3; give letters, digits and underscores",
                    PrometheusRules.RefusedByPrometheus
                );
            }

            if (read["enforcedNamespaceLabel"].NonEmptyText is { } enforced && !LabelOf2().IsMatch(enforced))
            {
                spec.Warn(
                    "enforcedNamespaceLabel",
                    $"{Shown.Quoted(enforced)} is no name of a label before Prometheus 3, so that monitors and rules are left out; give "
                        + "letters, digits and underscores",
                    PrometheusRules.RefusedByPrometheus
                );
            }
        }

        if (read["thanos"]["version"].NonEmptyText is { } sidecar && !PrometheusVersion.TryParse(sidecar, out _))
        {
            spec.Error(
                "thanos",
                $"version {Shown.Quoted(sidecar)} is no release of Thanos; give one such as v0.42.4",
                DocumentRules.FieldValue
            );
        }
    }

    [GeneratedRegex(@"\Arulefiles-[0-9]+\z", RegexOptions.CultureInvariant)]
    private static partial Regex RuleVolume();

    [GeneratedRegex(@"\A[a-zA-Z_][a-zA-Z0-9_]*\z", RegexOptions.CultureInvariant)]
    private static partial Regex LabelOf2();
}
