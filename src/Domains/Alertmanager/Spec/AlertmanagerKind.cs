using GitOpsOperator.Monitoring.Spec.Pods;
using GitOpsOperator.Reconcile.Members.Settings;
using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Alertmanager.Spec;

/// <summary>The <c>Alertmanager</c> kind of prometheus-operator. Existing manifests work without changes.</summary>
public sealed class AlertmanagerKind : ManifestKind
{
    public static readonly AlertmanagerKind Instance = new();

    private static readonly MetadataStyle Style = MetadataStyle.Cluster with
    {
        Noun = "Alertmanager",
        OwnAnnotations = MetadataStyle.Cluster.OwnAnnotations.Add(ClusterManifest.SpecFromAnnotation, ["Git", "Cluster"]),
    };

    private AlertmanagerKind() { }

    public override string ApiGroup => "monitoring.coreos.com";

    public override string Domain => "alertmanager";

    public override string Name => "Alertmanager";

    public override string Version => "v1";

    public override string AppliedResource => "alertmanagers";

    public override string ControllerAnnotation => UpstreamKinds.ControllerAnnotation;

    public override MetadataStyle MetadataStyle => Style;

    public override ImmutableArray<string> KindsOfGroup => UpstreamKinds.PrometheusOperator;

    public override ImmutableArray<Rule> Rules => AlertmanagerValidationRules.All;

    public override ClusterManifest? Read(Metadata? metadata, Fields spec)
    {
        var reader = new SpecReader(spec.Findings, AlertmanagerFieldTable.Table, FieldsWithoutEffect.FindAdvice, FindingSeverity.Warning)
        {
            Schema = UpstreamKinds.Release,
            FindFieldHint = DatabaseFields.FindHint,
            RejectedFields = DatabaseFields.Safeguards,
        };
        var parsedSpec = reader.Read(spec.Mapping, "AlertmanagerSpec");
        CheckServerSettings(spec, parsedSpec);
        CheckBaseConfiguration(spec, parsedSpec, metadata?.Key.Namespace ?? "");
        CheckPodSettings(spec, parsedSpec, metadata?.Key.Name);
        LifecycleReader.ValidateDeletion(spec, parsedSpec, metadata);
        if (metadata is null)
        {
            return null;
        }

        if (StatefulSetName.FindError(AlertmanagerManifest.GetStatefulSetName(metadata.Key), metadata.Key.Name) is { } error)
        {
            spec.Findings.Warn(metadata.Location, "metadata.name", error, ManifestRules.Name);
        }

        return new AlertmanagerManifest(
            metadata.Key,
            metadata.Location,
            metadata.BlobId,
            metadata.Labels,
            metadata.Annotations,
            parsedSpec,
            []
        );
    }

    public override ClusterManifest Assemble(
        ClusterManifest manifest,
        IReadOnlyCollection<ClusterManifest> manifests,
        IReadOnlySet<ClusterKey> invalidKeys,
        UnreadFiles unreadFiles
    ) =>
        (AlertmanagerManifest)manifest with
        {
            Configs = [.. manifests.OfType<AlertmanagerConfigManifest>().OrderBy(config => config.Key)],
            BrokenConfigs = [.. invalidKeys.Where(key => key.Domain == AlertmanagerConfigKind.DomainName).Order()],
            Unread = unreadFiles,
        };

    public override IEnumerable<Finding> ValidateAcrossManifests(
        ClusterManifest manifest,
        IReadOnlyCollection<ClusterManifest> manifests
    ) => AlertDestinationValidator.Check(manifest, manifests);

    private static void CheckServerSettings(Fields spec, SpecNode parsedSpec)
    {
        CheckVersion(spec, parsedSpec);
        AdditionalArgsValidator.Check(spec, parsedSpec);
        FeatureFlagValidator.Check(spec, parsedSpec);
        FlagFieldValidator.Check(spec, parsedSpec);
        ServingSettingsValidator.Check(spec, parsedSpec);
        ServerConflicts.Check(spec, parsedSpec, "alertmanager", ["alertmanagerConfig"]);
    }

    private static void CheckPodSettings(Fields spec, SpecNode parsedSpec, string? clusterName)
    {
        var hasReloader = parsedSpec["listenLocal"].Boolean == true;
        string[] containerNames = hasReloader ? ["alertmanager", "config-reloader"] : ["alertmanager"];
        new PodValidator(containerNames, ["mesh-tcp", "mesh-udp"], AlertmanagerValidationRules.WithoutEffect).Check(spec, parsedSpec);
        if (!spec.Findings.HasErrors)
        {
            var mountValidator = new MountValidator(spec.Findings, parsedSpec, containerNames, name => IsOperatorVolume(name, clusterName));
            mountValidator.Check(spec.Mapping);
        }
    }

    private static bool IsOperatorVolume(string name, string? alertmanager) =>
        name is "config-volume" or "web-config" or "cluster-tls-config" || name == $"alertmanager-{alertmanager}-db";

    private static void CheckBaseConfiguration(Fields spec, SpecNode parsedSpec, string @namespace)
    {
        const string BaseConfigField = "alertmanagerConfiguration";
        if (!parsedSpec[BaseConfigField].IsBlank && parsedSpec["configSecret"].NonEmptyText is not null)
        {
            spec.Warn(
                "configSecret",
                $"this Secret is ignored, because {BaseConfigField} provides the base configuration. Remove one of the two fields",
                ServerValidationRules.ConflictingSettings
            );
        }

        var variables = new ReloaderVariables(parsedSpec, @namespace);
        foreach (var reference in ReloaderVariables.FindReferences(spec.Mapping[BaseConfigField], spec.GetPath(BaseConfigField)))
        {
            if (variables.FindExpansionProblem(reference.Text, "this manifest", allowSecrets: true) is { } problem)
            {
                spec.Findings.Add(ReloaderVariables.CreateWarning(reference, problem));
            }
        }
    }

    private static void CheckVersion(Fields spec, SpecNode parsedSpec)
    {
        var versionText = parsedSpec["version"].NonEmptyText;
        var isSupported = AlertmanagerVersion.TryParse(versionText, out var version) && version >= AlertmanagerVersion.Oldest;
        if (versionText is not null && !isSupported)
        {
            spec.AddError(
                "version",
                $"unsupported Alertmanager version {DisplayText.Quote(versionText)}. Use {AlertmanagerVersion.Oldest} or later, "
                    + $"such as v{AlertmanagerVersion.Default}",
                AlertmanagerValidationRules.Version
            );
        }
    }
}
