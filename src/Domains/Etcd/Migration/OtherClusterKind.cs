using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Etcd.Migration;

/// <summary>
/// <c>kind: EtcdCluster</c> of another operator, read unchanged. What it says without saying it, its defaults, is what it says to that
/// operator.
/// </summary>
internal abstract class OtherClusterKind : DocumentKind
{
    protected static readonly string OwnApiVersion = new EtcdClusterKind().ApiVersion;

    private static readonly Lazy<FieldTable> Table = new(() => FieldTable.Embedded(typeof(OtherClusterKind), "other-fields.txt"));

    public override string Domain => "etcd";

    public override string Name => "EtcdCluster";

    /// <summary>They are those of our own kind.</summary>
    public override ImmutableArray<Rule> Rules => [];

    /// <summary>The operator as its users call it.</summary>
    protected abstract string Project { get; }

    /// <summary>The type of its <c>spec</c> in <c>fields.txt</c>.</summary>
    protected abstract string SpecType { get; }

    public override ClusterDocument? Read(Metadata? metadata, Fields spec)
    {
        var translated = new TranslatedSpec(spec);
        var reader = CreateReader(spec.Findings);
        var theirs = reader.Open(spec, SpecType);
        Translate(theirs, translated, metadata?.Key.Name ?? "");
        reader.Close(theirs);
        return translated.Read(metadata, Project);
    }

    protected static SpecReader CreateReader(FindingList findings) => new(findings, Table.Value);

    /// <param name="cluster">Its name; empty where it has none that can be used.</param>
    protected abstract void Translate(SpecSection spec, TranslatedSpec translated, string cluster);

    /// <summary>A field that has no counterpart, and without which the cluster would not be what it was there.</summary>
    /// <param name="instead">What to do, as the end of a sentence.</param>
    protected static void Refuse(Fields fields, string name, string instead) => Tell(FindingSeverity.Error, fields, name, instead);

    /// <summary>A field that has no counterpart, and that the cluster does without.</summary>
    /// <param name="why">Why it does, as the end of a sentence.</param>
    protected static void PassOver(Fields fields, string name, string why) => Tell(FindingSeverity.Warning, fields, name, why);

    private static void Tell(FindingSeverity severity, Fields fields, string name, string message)
    {
        if (fields.Has(name))
        {
            fields.Findings.Add(severity, fields.LocationOf(name), fields.PathOf(name), message, EtcdRules.NoCounterpart);
        }
    }
}
