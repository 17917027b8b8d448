using System.Text.Json;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>Limits the size of a spec, because the accepted spec must fit into the cluster's record ConfigMap.</summary>
internal static class EtcdSpecSize
{
    /// <summary>The maximum size in bytes of the spec as serialized in the cluster record.</summary>
    public const int MaxBytes = 192 * 1024;

    /// <summary>Returns whether further specs fit into a cluster record that already holds four specs of the maximum size.</summary>
    public static bool FitInSpareCapacity(IEnumerable<EtcdSpec> specs) => specs.Sum(MeasureBytes) <= MaxBytes / 4;

    private static int MeasureBytes(EtcdSpec spec) => JsonSerializer.SerializeToUtf8Bytes(spec, EtcdJsonOptions.Record).Length;

    public static void ValidateSize(Fields spec, EtcdSpec etcdSpec)
    {
        // Preparing the serializer would take a third of a typical `validate`. The estimate counts at least two bytes for a character,
        // which escaping expands to at most seven.
        const int MaxSerializedBytesPerEstimatedByte = 8;
        var isCertainlyWithinLimit = MemoryEstimate.MeasureDocument(spec.Mapping) < MaxBytes / MaxSerializedBytesPerEstimatedByte;
        if (isCertainlyWithinLimit)
        {
            return;
        }

        var serializedBytes = MeasureBytes(etcdSpec);
        if (serializedBytes > MaxBytes)
        {
            spec.Findings.AddError(
                spec.Location,
                "spec",
                $"the spec is too large for the operator to store in a ConfigMap ({serializedBytes} bytes, limit {MaxBytes}). "
                    + "Reduce the size of the annotations, podTemplate or auth",
                EtcdValidationRules.SpecSize
            );
        }
    }
}
