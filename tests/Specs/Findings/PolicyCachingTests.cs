using System.Collections.Immutable;
using System.Text;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Specs.Tests.Findings;

/// <summary>If a commit changes one of ten thousand files, only that file must be checked against the repository's policy.</summary>
public sealed class PolicyCachingTests
{
    [Fact]
    public void Policy_is_evaluated_once_while_the_file_is_unchanged()
    {
        var kind = new CountedKind();
        var reader = new ManifestReader([kind], policy: new() { Images = ["registry.example.com"] });

        Assert.Single(reader.Read([File("a", "1"), File("b", "1")]).Findings, finding => finding.Location.Path == "a.yaml");
        Assert.Equal(2, kind.Evaluations);
        var again = reader.Read([File("a", "1"), File("b", "2")]);

        Assert.Equal(3, kind.Evaluations);
        Assert.Equal(["a.yaml", "b.yaml"], again.Findings.Select(finding => finding.Location.Path));
        Assert.All(again.Findings, finding => Assert.Equal(ManifestRules.ImageNotAllowed.Id, finding.Rule));
    }

    private static SourceFile File(string name, string blob) =>
        new(
            $"{name}.yaml",
            $"{name}{blob}",
            Encoding.UTF8.GetBytes($"apiVersion: gitops-operator.dev/v1alpha1\nkind: Counted\nmetadata: {{name: {name}}}\nspec: {{}}\n")
        );

    private sealed class CountedKind : ManifestKind
    {
        public int Evaluations { get; set; }

        public override string Domain => "counted";

        public override string Name => "Counted";

        public override ImmutableArray<Rule> Rules => [];

        public override ClusterManifest? Read(Metadata? metadata, Fields spec)
        {
            spec.ReportUnknownFields();
            return metadata is null
                ? null
                : new Counted(metadata.Key, metadata.Location, metadata.BlobId, metadata.Labels, metadata.Annotations) { Kind = this };
        }
    }

    private sealed record Counted(
        ClusterKey Key,
        SourceLocation Location,
        string BlobId,
        ImmutableSortedDictionary<string, string> Labels,
        ImmutableSortedDictionary<string, string> Annotations
    ) : ClusterManifest(Key, Location, BlobId, Labels, Annotations)
    {
        public required CountedKind Kind { get; init; }

        public override IEnumerable<(string Field, string Image)> Images
        {
            get
            {
                Kind.Evaluations++;
                return [("spec.image", "docker.io/other")];
            }
        }
    }
}
