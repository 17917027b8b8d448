using Xunit.Sdk;

namespace GitOpsOperator.Domains.Etcd.Tests.Spec;

/// <summary>Tests the manifest generator itself. The tests use EtcdCluster, because that kind defines the most fields of its own.</summary>
public sealed class ManifestGeneratorTests
{
    [Fact]
    public void Same_seed_generates_the_same_manifest()
    {
        Assert.Equal(Documents(), Documents());
        Assert.Distinct(Documents().Skip(1));

        static IEnumerable<string> Documents()
        {
            var generator = EtcdManifests.Generator();
            return [.. Enumerable.Range(1, 20).Select(seed => generator.Create(seed).Yaml)];
        }
    }

    [Fact]
    public void Failing_manifest_is_shrunk_to_a_minimal_example()
    {
        var failure = Assert.ThrowsAny<XunitException>(() =>
            Property.Holds(EtcdManifests.Generator(), 1_000, document =>
                document.Yaml.Contains("hibernate: true", StringComparison.Ordinal) ? "it sleeps" : null
            )
        );

        Assert.StartsWith(
            """
            it sleeps

            apiVersion: "gitops-operator.dev/v1alpha1"
            kind: "EtcdCluster"
            metadata:
              name: "o"
            spec:
              size: 3
              version: "3.5.33"
              storage:
                size: "8Gi"
              hibernate: true

            TEST_SEED=
            """,
            failure.Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Exception_fails_the_property_check() =>
        Assert.Contains(
            "thrown by the test",
            Assert
                .ThrowsAny<XunitException>(() =>
                    Property.Holds(EtcdManifests.Generator(), 1, _ => throw new InvalidOperationException("thrown by the test"))
                )
                .Message,
            StringComparison.Ordinal
        );
}
