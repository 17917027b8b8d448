using GitOpsOperator.Domains.Etcd.Spec.Options;
using GitOpsOperator.Reconcile.Backups.Settings;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>
/// The schema of all EtcdCluster fields. The schema is loaded from <c>fields.txt</c> and builds on the schema of the Kubernetes types.
/// </summary>
internal static class EtcdFieldTable
{
    /// <summary>The name of the <c>spec</c> type in <c>fields.txt</c>.</summary>
    public const string Spec = "EtcdClusterSpec";

    private static readonly Lazy<FieldTable> Embedded = new(() =>
        FieldTable.LoadEmbedded(typeof(EtcdFieldTable), "etcd-fields.txt", BackupFields.Table, EtcdFormats.All.AsSpan())
    );

    public static FieldTable Table => Embedded.Value;

    public static SpecReader CreateReader(FindingList findings) =>
        new(findings, Table) { Rules = EtcdValidationRules.All, FindOwnFieldHint = FindUnknownFieldHint };

    private static string? FindUnknownFieldHint(string type, string field) =>
        type switch
        {
            "EtcdOptions" => EtcdOptionsReader.FindFlagHint(field),
            "EtcdResources" or "EtcdAutoCompaction" => null,
            _ => EtcdForeignFieldNames.FindFieldHint(field),
        };
}
