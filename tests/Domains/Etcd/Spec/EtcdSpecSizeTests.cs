namespace GitOpsOperator.Domains.Etcd.Tests.Spec;

/// <summary>
/// Validation must reject an oversized manifest. Otherwise, the operator would accept the manifest and later fail to write the record.
/// </summary>
public sealed class EtcdSpecSizeTests
{
    [Fact]
    public void Largest_allowed_spec_fits_in_every_part_of_the_record()
    {
        // Quotation marks and non-ASCII characters use the most space after JSON escaping.
        var largestSpec = new AcceptedSpec("commit", "path", 1, "blob", SpecManifests.ParseSpec(WithAnnotation(27_000)));
        var record = new EtcdRecord
        {
            OwnerId = "default",
            Incarnation = "incarnation",
            NextIndex = 3,
            Accepted = largestSpec,
            Held = new(largestSpec.Spec, new("base", true, 1, false, 0, 0, 0, 1)),
            Successor = new("next", 2, "approval", largestSpec) { Survivor = 0 },
        };

        Assert.InRange(EtcdRecordJson.Serialize(record).Length, 500_000, 1_000_000);
    }

    [Fact]
    public void Oversized_spec_is_rejected_with_the_field_to_shorten()
    {
        var finding = Assert.Single(SpecManifests.Read(WithAnnotation(29_000)).Findings);

        Assert.Equal(("spec-size", "spec"), (finding.Rule, finding.Field));
        Assert.Matches("196608.*annotations", finding.Message);
    }

    private static string WithAnnotation(int quotes) =>
        SpecManifests.Minimal("orders") + $"  podAnnotations: {{note: '{new string('"', quotes)}'}}\n";
}
