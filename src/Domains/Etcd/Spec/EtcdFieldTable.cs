using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>The table of all EtcdCluster fields. It is loaded from <c>fields.txt</c> and extends the table of Kubernetes types.</summary>
internal static class EtcdFieldTable
{
    /// <summary>The type of <c>spec</c> in the table.</summary>
    public const string Spec = "EtcdClusterSpec";

    private static readonly Lazy<FieldTable> Embedded = new(() =>
        FieldTable.Embedded(typeof(EtcdFieldTable), "etcd-fields.txt", FieldTable.Kubernetes, EtcdFormats.All.AsSpan())
    );

    public static FieldTable Table => Embedded.Value;

    public static SpecReader CreateReader(FindingList findings) => new(findings, Table) { Rules = EtcdRules.All, HintAtOwnField = Hint };

    private static string? Hint(string type, string field) =>
        type switch
        {
            "EtcdOptions" => EtcdOptionsReader.FlagHere(field),
            "EtcdResources" or "EtcdAutoCompaction" => null,
            _ => EtcdForeignFieldNames.FindFieldHint(field),
        };
}
