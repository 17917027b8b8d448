using System.Collections.Immutable;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Alertmanager.Spec;

/// <summary>
/// <c>kind: AlertmanagerConfig</c> of prometheus-operator. Its two versions differ in few fields: what v1alpha1 calls
/// <c>muteTimeIntervals</c> is <c>timeIntervals</c> in v1beta1, and only v1alpha1 has matchers with <c>regex</c>.
/// </summary>
public sealed class AlertmanagerConfigKind : DocumentKind
{
    public const string DomainName = "alertmanagerconfig";

    /// <summary>As in the document's <c>kind</c>.</summary>
    public const string KindName = "AlertmanagerConfig";

    /// <summary>How URLs of Kubernetes name the kind.</summary>
    public const string Plural = "alertmanagerconfigs";

    public static readonly ImmutableArray<DocumentKind> All =
    [
        new AlertmanagerConfigKind("v1alpha1", FindingSeverity.Error),
        new AlertmanagerConfigKind("v1beta1", FindingSeverity.Error),
    ];

    /// <summary>
    /// As the API server gives it, whatever version it was written in. Whoever installed the definition may be ahead of the table: a field
    /// that it does not know is told and passed over.
    /// </summary>
    public static readonly DocumentKind InCluster = new AlertmanagerConfigKind("v1alpha1", FindingSeverity.Warning);

    private readonly FindingSeverity _unknownFields;

    private AlertmanagerConfigKind(string version, FindingSeverity unknownFields) => (Version, _unknownFields) = (version, unknownFields);

    public override string ApiGroup => AlertmanagerKind.Instance.ApiGroup;

    public override string Domain => DomainName;

    public override string Name => KindName;

    public override string Version { get; }

    public override bool DefinesCluster => false;

    public override string SummaryNoun => "receiver";

    public override MetadataStyle MetadataStyle => MetadataStyle.Object;

    /// <summary>Declared by the kind Alertmanager, so that each stands in the documentation once.</summary>
    public override ImmutableArray<Rule> Rules => [];

    public override ClusterDocument? Read(Metadata? metadata, Fields spec)
    {
        var type = Version == "v1beta1" ? "AlertmanagerConfigSpecV1beta1" : "AlertmanagerConfigSpec";
        var read = new SpecReader(spec.Findings, AlertmanagerFieldTable.Table, unknown: _unknownFields).Read(spec.Mapping, type);
        new ConfigFaults(spec.Findings).Find(spec.Mapping);
        return metadata is null
            ? null
            : new AlertmanagerConfigDocument(metadata.Key, metadata.Location, metadata.BlobId, metadata.Labels, metadata.Annotations, read);
    }
}
