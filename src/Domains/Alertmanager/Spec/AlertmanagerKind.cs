using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Rendering;
using GitOpsOperator.Servers.Spec;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Alertmanager.Spec;

/// <summary>The <c>Alertmanager</c> kind of prometheus-operator. Existing manifests work without changes.</summary>
public sealed class AlertmanagerKind : DocumentKind
{
    public static readonly AlertmanagerKind Instance = new();

    private static readonly MetadataStyle Style = MetadataStyle.Cluster with
    {
        Noun = "Alertmanager",
        OwnAnnotations = MetadataStyle.Cluster.OwnAnnotations.Add(ClusterDocument.SpecFromAnnotation, ["Git", "Cluster"]),
    };

    private AlertmanagerKind() { }

    public override string ApiGroup => "monitoring.coreos.com";

    public override string Domain => "alertmanager";

    public override string Name => "Alertmanager";

    public override string Version => "v1";

    public override MetadataStyle MetadataStyle => Style;

    /// <inheritdoc/>
    public override ImmutableArray<string> KindsOfGroup => UpstreamKinds.PrometheusOperator;

    public override ImmutableArray<Rule> Rules => AlertmanagerRules.All;

    public override ClusterDocument? Read(Metadata? metadata, Fields spec)
    {
        var read = new SpecReader(spec.Findings, AlertmanagerFieldTable.Table, FieldsWithoutEffect.Advise, FindingSeverity.Warning)
        {
            Schema = UpstreamKinds.Release,
        }.Read(spec.Mapping, "AlertmanagerSpec");
        CheckVersion(spec, read);
        AdditionalArgsValidator.Check(spec, read);
        FeatureFlagValidator.Check(spec, read);
        FlagFieldValidator.Check(spec, read);
        ServingSettingsValidator.Check(spec, read);
        ServerConflicts.Check(spec, read, "alertmanager", ["alertmanagerConfig"]);
        CheckBaseConfiguration(spec, read, metadata?.Key.Namespace ?? "");
        var containers = read["listenLocal"].Boolean == true ? ["alertmanager", "config-reloader"] : (string[])["alertmanager"];
        new PodValidator(containers, ["mesh-tcp", "mesh-udp"], AlertmanagerRules.WithoutEffect).Check(spec, read);
        if (!spec.Findings.HasErrors)
        {
            new MountValidator(spec.Findings, read, containers, name => IsOwnVolume(name, metadata?.Key.Name)).Check(spec.Mapping);
        }

        if (metadata is not null && StatefulSetName.FindError(AlertmanagerDocument.SetName(metadata.Key), metadata.Key.Name) is { } fault)
        {
            spec.Findings.Warn(metadata.Location, "metadata.name", fault, DocumentRules.Name);
        }

        return metadata is null
            ? null
            : new AlertmanagerDocument(metadata.Key, metadata.Location, metadata.BlobId, metadata.Labels, metadata.Annotations, read, []);
    }

    public override ClusterDocument Assemble(
        ClusterDocument document,
        IReadOnlyCollection<ClusterDocument> all,
        IReadOnlySet<ClusterKey> broken,
        UnreadFiles unread
    ) =>
        (AlertmanagerDocument)document with
        {
            Configs = [.. all.OfType<AlertmanagerConfigDocument>().OrderBy(config => config.Key)],
            BrokenConfigs = [.. broken.Where(key => key.Domain == AlertmanagerConfigKind.DomainName).Order()],
            Unread = unread,
        };

    public override IEnumerable<Finding> FindingsBeside(ClusterDocument document, IReadOnlyCollection<ClusterDocument> all) =>
        AlertDestinationValidator.Check(document, all);

    private static bool IsOwnVolume(string name, string? alertmanager) =>
        name is "config-volume" or "web-config" or "cluster-tls-config" || name == $"alertmanager-{alertmanager}-db";

    private static void CheckBaseConfiguration(Fields spec, SpecNode read, string @namespace)
    {
        const string Field = "alertmanagerConfiguration";
        if (!read[Field].IsBlank && read["configSecret"].NonEmptyText is not null)
        {
            spec.Warn(
                "configSecret",
                $"this Secret is ignored, because {Field} provides the base configuration. Remove one of the two fields",
                ServerRules.ConflictingSettings
            );
        }

        var variables = new ReloaderVariables(read, @namespace);
        foreach (var reference in ReloaderVariables.FindReferences(spec.Mapping[Field], spec.PathOf(Field)))
        {
            if (variables.FindProblem(reference.Text, "this manifest", allowSecrets: true) is { } problem)
            {
                spec.Findings.Add(ReloaderVariables.Warn(reference, problem));
            }
        }
    }

    private static void CheckVersion(Fields spec, SpecNode read)
    {
        if (
            read["version"].NonEmptyText is { } text
            && !(AlertmanagerVersion.TryParse(text, out var version) && version >= AlertmanagerVersion.Oldest)
        )
        {
            spec.Error(
                "version",
                $"unsupported Alertmanager version {DisplayText.Quoted(text)}. Use {AlertmanagerVersion.Oldest} or later, "
                    + $"such as v{AlertmanagerVersion.Default}",
                AlertmanagerRules.Version
            );
        }
    }
}
