using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Etcd.Migration;

/// <summary>
/// The base class for reading <c>EtcdCluster</c> manifests that were written for another operator. Omitted fields get that operator's
/// defaults.
/// </summary>
internal abstract class OtherClusterKind : ManifestKind
{
    protected static readonly string NativeApiVersion = new EtcdClusterKind().ApiVersion;

    private static readonly Lazy<FieldTable> Table = new(() => FieldTable.LoadEmbedded(typeof(OtherClusterKind), "other-fields.txt"));

    public override string Domain => "etcd";

    public override string Name => "EtcdCluster";

    /// <summary>An empty list, because <c>EtcdClusterKind</c> already declares the validation rules that apply.</summary>
    public override ImmutableArray<Rule> Rules => [];

    protected abstract string OperatorName { get; }

    /// <summary>The name of the <c>spec</c> type in <c>fields.txt</c>.</summary>
    protected abstract string SpecType { get; }

    public override ClusterManifest? Read(Metadata? metadata, Fields spec)
    {
        var translated = new TranslatedSpec(spec);
        var reader = CreateReader(spec.Findings);
        var foreignSpec = reader.OpenSection(spec, SpecType);
        Translate(foreignSpec, translated, metadata?.Key.Name ?? "");
        reader.ValidateRemainingFields(foreignSpec);
        return translated.ReadAsNativeManifest(metadata, OperatorName);
    }

    protected static SpecReader CreateReader(FindingList findings) => new(findings, Table.Value);

    /// <param name="clusterName">The cluster's name, or an empty string if the manifest has no valid name.</param>
    protected abstract void Translate(SpecSection spec, TranslatedSpec translated, string clusterName);

    /// <summary>
    /// Reports an error if the manifest sets the field. Use this method for an unsupported field that cannot be ignored without changing
    /// the cluster's behavior.
    /// </summary>
    protected static void RejectIfSet(Fields fields, string name, string fix) => ReportIfSet(FindingSeverity.Error, fields, name, fix);

    /// <summary>Reports a warning if the manifest sets an unsupported field that can safely be ignored.</summary>
    protected static void WarnIfSet(Fields fields, string name, string reason) =>
        ReportIfSet(FindingSeverity.Warning, fields, name, reason);

    private static void ReportIfSet(FindingSeverity severity, Fields fields, string name, string message)
    {
        if (fields.Has(name))
        {
            fields.Findings.Add(severity, fields.GetLocation(name), fields.GetPath(name), message, EtcdValidationRules.NoCounterpart);
        }
    }
}
