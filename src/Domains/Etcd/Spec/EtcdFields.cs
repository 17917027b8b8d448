using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>The fields that are read by the table in <c>fields.txt</c>, over Kubernetes' own types.</summary>
internal static class EtcdFields
{
    private static readonly Lazy<FieldTable> Table = new(() =>
        FieldTable.Embedded(typeof(EtcdFields), "etcd-fields.txt", FieldTable.Kubernetes)
    );

    public static SpecReader CreateReader(Fields fields, bool isPatch = false) => new(fields.Findings, Table.Value, isPatch: isPatch);
}
