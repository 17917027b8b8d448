using System.Text.Json;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>Limits the size of a spec, because the accepted spec must fit into the cluster's record ConfigMap.</summary>
internal static class EtcdSpecSize
{
    /// <summary>The maximum size in bytes of the spec as serialized in the cluster record.</summary>
    public const int Most = 192 * 1024;

    /// <summary>Returns whether further specs fit into a cluster record that already holds four specs of the maximum size.</summary>
    public static bool FitInSpareRoom(IEnumerable<EtcdSpec> specs) => specs.Sum(Measure) <= Most / 4;

    private static int Measure(EtcdSpec spec) => JsonSerializer.SerializeToUtf8Bytes(spec, StoredJson.Record).Length;

    public static void Check(Fields spec, EtcdSpec read)
    {
        var size = Measure(read);
        if (size > Most)
        {
            spec.Findings.Error(
                spec.Location,
                "spec",
                $"the spec is too large for the operator to store in a ConfigMap ({size} bytes, limit {Most}). "
                    + "Reduce the size of the annotations, podTemplate or auth",
                EtcdRules.SpecSize
            );
        }
    }
}
