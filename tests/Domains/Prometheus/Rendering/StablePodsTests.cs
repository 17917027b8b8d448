using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Rendering;

/// <summary>
/// Pins the hashes that released operators use to decide on pod restarts. If a hash changes, every Prometheus restarts at its next manifest
/// change. Update a hash only together with a changelog entry.
/// </summary>
public sealed class StablePodsTests
{
    [Theory]
    [InlineData("", "4ff73003489412f7", "89348b1fbbbaed0f")]
    [InlineData("storage: {emptyDir: {}}\nsecrets: [client]\nlogLevel: debug", "20e4eb164c8eab3d", "556fbb7b8ae25026")]
    public void Pod_template_and_StatefulSet_hashes_match_the_released_values(string spec, string template, string statefulSet) =>
        Assert.Equal(
            (template, statefulSet),
            (PrometheusHashes.Rendered.Template(Desired(spec), 0), PrometheusHashes.Rendered.StatefulSet(Desired(spec), 0))
        );

    /// <summary>
    /// Defaults are applied to a manifest before it is hashed. A new default would change the hash of every manifest that omits the field,
    /// and roll out the newest rendering to its pods. Instead, apply a new default in the code that reads the field.
    /// </summary>
    [Theory]
    [InlineData("Prometheus", "97fa9bf2d9e6f720")]
    [InlineData("Alertmanager", "5766c8c2961dec91")]
    public void Field_defaults_match_the_released_values(string domain, string digest)
    {
        var lines = File.ReadLines(Checkout.File("src", "Domains", domain, "Spec", "fields.txt"));

        Assert.Equal(
            digest,
            Digests.HashParts(lines.Where(line => line.StartsWith(' ') && line.Contains(" = ", StringComparison.Ordinal)))
        );
    }
}
