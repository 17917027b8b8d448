using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Rendering;
using GitOpsOperator.TestKit;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusScene;

namespace GitOpsOperator.Domains.Prometheus.Tests.Rendering;

/// <summary>
/// Hashes by which pods are restarted, as operators have written them. Where one of them changes, every Prometheus of every user is
/// restarted with its next change of whatever kind: change it here only together with a line of the changelog.
/// </summary>
public sealed class StablePodsTests
{
    [Theory]
    [InlineData("", "4ff73003489412f7", "89348b1fbbbaed0f")]
    [InlineData("storage: {emptyDir: {}}\nsecrets: [client]\nlogLevel: debug", "20e4eb164c8eab3d", "556fbb7b8ae25026")]
    public void Pod_template_and_StatefulSet_hashes_match_the_released_values(string spec, string template, string statefulSet) =>
        Assert.Equal(
            (template, statefulSet),
            (PrometheusRendering.TemplateHash(Desired(spec), 0), PrometheusRendering.StatefulSetHash(Desired(spec), 0))
        );

    /// <summary>
    /// Defaults are put into a document before it is hashed. With one more, every document that leaves the field out has changed, and its
    /// pods get the newest rendering. Apply a new default where the field is read.
    /// </summary>
    [Theory]
    [InlineData("Prometheus", "97fa9bf2d9e6f720")]
    [InlineData("Alertmanager", "5766c8c2961dec91")]
    public void Field_defaults_match_the_released_values(string domain, string digest)
    {
        var lines = File.ReadLines(Checkout.File("src", "Domains", domain, "Spec", "fields.txt"));

        Assert.Equal(digest, Digests.Combine(lines.Where(line => line.StartsWith(' ') && line.Contains(" = ", StringComparison.Ordinal))));
    }
}
