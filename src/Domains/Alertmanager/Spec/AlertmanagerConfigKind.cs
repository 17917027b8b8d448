using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Alertmanager.Spec;

/// <summary>
/// The <c>AlertmanagerConfig</c> kind of prometheus-operator. Its two API versions differ in only a few fields. The v1alpha1 field
/// <c>muteTimeIntervals</c> is named <c>timeIntervals</c> in v1beta1, and only v1alpha1 supports <c>regex</c> in matchers.
/// </summary>
public sealed class AlertmanagerConfigKind : ManifestKind
{
    public const string DomainName = "alertmanagerconfig";

    public const string KindName = "AlertmanagerConfig";

    /// <summary>The resource name in Kubernetes API URLs.</summary>
    public const string Plural = "alertmanagerconfigs";

    public static readonly ImmutableArray<ManifestKind> All =
    [
        new AlertmanagerConfigKind("v1alpha1", FindingSeverity.Error),
        new AlertmanagerConfigKind("v1beta1", FindingSeverity.Error),
    ];

    /// <summary>
    /// The AlertmanagerConfig kind, configured for reading resources from the API server. The API server returns v1alpha1 regardless of the
    /// version in which a resource was created. The installed CRD may be newer than the operator's built-in schema, so unknown fields cause
    /// a warning and are ignored.
    /// </summary>
    public static readonly ManifestKind InCluster = new AlertmanagerConfigKind("v1alpha1", FindingSeverity.Warning);

    private readonly FindingSeverity _unknownFieldSeverity;

    private AlertmanagerConfigKind(string version, FindingSeverity unknownFieldSeverity) =>
        (Version, _unknownFieldSeverity) = (version, unknownFieldSeverity);

    public override string ApiGroup => AlertmanagerKind.Instance.ApiGroup;

    public override string Domain => DomainName;

    public override string Name => KindName;

    public override string Version { get; }

    public override bool DefinesCluster => false;

    public override string SummaryNoun => "receiver";

    public override MetadataStyle MetadataStyle => MetadataStyle.Object;

    /// <summary>
    /// Always empty. The validation rules for AlertmanagerConfigs are declared by <c>AlertmanagerKind</c>, so that the generated
    /// documentation lists each rule once.
    /// </summary>
    public override ImmutableArray<Rule> Rules => [];

    public override ClusterManifest? Read(Metadata? metadata, Fields spec)
    {
        var specTypeName = Version == "v1beta1" ? "AlertmanagerConfigSpecV1beta1" : "AlertmanagerConfigSpec";
        var reader = new SpecReader(spec.Findings, AlertmanagerFieldTable.Table, unknownSeverity: _unknownFieldSeverity);
        var parsedSpec = reader.Read(spec.Mapping, specTypeName);
        var isFromApiServer = this == InCluster;
        if (isFromApiServer)
        {
            RejectUnknownRouteFields(spec);
        }

        new AlertmanagerConfigValidator(spec.Findings).Check(spec.Mapping);
        new RoutingValidator(spec.Findings).Check(spec.Mapping, spec.Path);
        TemplateValidator.CheckReceivers(spec.Findings, spec.Mapping["receivers"], spec.GetPath("receivers"));
        if (metadata is null)
        {
            return null;
        }

        return new AlertmanagerConfigManifest(
            metadata.Key,
            metadata.Location,
            metadata.BlobId,
            metadata.Labels,
            metadata.Annotations,
            parsedSpec
        )
        {
            // Objects from the API server are read without their Alertmanager, so the definitions of their variables are unknown.
            VariableReferences = isFromApiServer ? [] : ReloaderVariables.FindReferences(spec.Mapping, spec.Path),
            NamespaceMatchers = SelectedConfigValidator.FindNamespaceMatchers(spec.Mapping),
        };
    }

    public override IEnumerable<Finding> ValidateAcrossManifests(
        ClusterManifest manifest,
        IReadOnlyCollection<ClusterManifest> manifests
    ) => SelectedConfigValidator.Check((AlertmanagerConfigManifest)manifest, manifests);

    /// <summary>The CRD has no schema for child routes, so the API server stores misspelled keys in them.</summary>
    private static void RejectUnknownRouteFields(Fields spec)
    {
        const string Message = "unknown field in a child route. Correct or remove the key";
        var childRoutePaths = spec
            .Findings.UnknownFields.Where(path => path.StartsWith("spec.route.routes[", StringComparison.Ordinal))
            .ToList();
        foreach (var path in childRoutePaths)
        {
            spec.Findings.AddError(spec.GetLocation("route"), path, Message, ManifestRules.UnknownField);
        }
    }
}
