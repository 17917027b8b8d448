using System.Collections.Immutable;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Specs.Tests.Manifests;

public sealed class ManifestReaderTests
{
    [Fact]
    public void Invalid_manifest_does_not_block_other_manifests()
    {
        var state = SpecManifests.Read(
            SpecManifests.File(
                "a.yaml",
                SpecManifests.Minimal("a") + "---\n" + SpecManifests.Minimal("b").Replace("size: 3", "size: 0", StringComparison.Ordinal)
            ),
            SpecManifests.File("c.yaml", SpecManifests.Minimal("c")),
            SpecManifests.File("d.yaml", "{")
        );

        Assert.Equal([SpecManifests.Etcd("a"), SpecManifests.Etcd("c")], state.Manifests.Select(manifest => manifest.Key));
    }

    [Fact]
    public void Reader_exception_affects_only_its_own_manifest()
    {
        var state = new ManifestReader([new CountingKind()]).Read([
            SpecManifests.File("a.yaml", Redis("a") + "---\n" + Redis("b").Replace("shards: 2", "throws: true", StringComparison.Ordinal)),
            SpecManifests.File("c.yaml", Redis("c")),
        ]);

        Assert.Equal(["a", "c"], state.Manifests.Select(manifest => manifest.Key.Name));
        var finding = Assert.Single(state.Findings);
        Assert.StartsWith(
            "a.yaml:12:1: error: spec: internal error while reading the manifest: FormatException: no\\u{000A}number. ",
            finding.ToString(),
            StringComparison.Ordinal
        );
        Assert.Equal(new ClusterKey("redis", "default", "b"), finding.Subject);
    }

    [Fact]
    public void Cluster_defined_in_two_files_is_rejected_with_both_locations()
    {
        var state = SpecManifests.Read(
            SpecManifests.File("a.yaml", SpecManifests.Minimal("orders")),
            SpecManifests.File("b/c.yaml", "\n" + SpecManifests.Minimal("orders"))
        );

        Assert.Empty(state.Manifests);
        Assert.Equal(
            [
                "a.yaml:1:1: error: metadata.name: etcd/orders is also defined at b/c.yaml:2:1. All definitions are rejected until "
                    + "you remove the duplicates [defined-twice]",
                "b/c.yaml:2:1: error: metadata.name: etcd/orders is also defined at a.yaml:1:1. All definitions are rejected until "
                    + "you remove the duplicates [defined-twice]",
            ],
            state.Findings.Select(finding => finding.ToString())
        );
        Assert.All(state.Findings, finding => Assert.Equal(SpecManifests.Etcd("orders"), finding.Subject));
    }

    [Fact]
    public void Cluster_is_withdrawn_only_if_no_manifest_could_define_it()
    {
        var orders = SpecManifests.Etcd("orders");
        var stock = SpecManifests.Etcd("stock");
        Assert.True(SpecManifests.Read(SpecManifests.Minimal("stock")).IsRemovedFromGit(orders));
        Assert.False(SpecManifests.Read(SpecManifests.Minimal("stock")).IsRemovedFromGit(stock));
        Assert.True(new DesiredState([], []).IsRemovedFromGit(orders));

        var broken = SpecManifests.Minimal("stock").Replace("size: 3", "size: 0", StringComparison.Ordinal);
        Assert.True(SpecManifests.Read(broken).IsRemovedFromGit(orders));
        Assert.False(SpecManifests.Read(broken).IsRemovedFromGit(stock));

        // The invalid manifest cannot be identified, so it might belong to the missing cluster.
        Assert.False(SpecManifests.Read(SpecManifests.Minimal("stock") + "---\n}").IsRemovedFromGit(orders));
        Assert.False(SpecManifests.Read(SpecManifests.Minimal("Stock")).IsRemovedFromGit(orders));

        // A warning does not prevent the cluster from being treated as removed.
        Assert.True(SpecManifests.Read("a: 1").IsRemovedFromGit(orders));
    }

    [Fact]
    public void Unchanged_file_is_not_parsed_again()
    {
        var kind = new CountingKind();
        var reader = new ManifestReader([kind]);
        var a = SpecManifests.File("a.yaml", Redis("a"));
        var b = SpecManifests.File("b.yaml", Redis("b"));

        var first = reader.Read([a, b]);
        var second = reader.Read([a, b]);
        Assert.Equal(2, kind.Reads);
        Assert.Equal(first.Manifests, second.Manifests);

        reader.Read([a, SpecManifests.File("b.yaml", Redis("c"))]);
        Assert.Equal(3, kind.Reads);

        // A moved file must be parsed again, because its source locations have changed.
        Assert.Equal("moved.yaml", reader.Read([a with { Path = "moved.yaml" }]).Manifests.Single().Location.Path);
        Assert.Equal(4, kind.Reads);
    }

    [Fact]
    public void Cache_keeps_only_the_files_of_the_last_read()
    {
        var kind = new CountingKind();
        var reader = new ManifestReader([kind]);
        var a = SpecManifests.File("a.yaml", Redis("a"));

        reader.Read([a]);
        reader.Read([]);
        reader.Read([a]);

        Assert.Equal(2, kind.Reads);
    }

    [Fact]
    public void File_without_a_blob_ID_is_never_cached()
    {
        var reader = new ManifestReader(ManifestKinds.All);
        Assert.Single(reader.Read([SpecManifests.File("a.yaml", SpecManifests.Minimal("a")) with { BlobId = "" }]).Manifests);
        Assert.Empty(reader.Read([SpecManifests.File("a.yaml", "") with { BlobId = "" }]).Manifests);
    }

    [Fact]
    public void New_kind_needs_only_one_registration()
    {
        var state = new ManifestReader([.. ManifestKinds.All, new CountingKind()]).Read([
            SpecManifests.File("a.yaml", Redis("orders") + "---\n" + SpecManifests.Minimal("orders")),
            SpecManifests.File("b.yaml", Redis("x").Replace("Redis", "Rediss", StringComparison.Ordinal)),
        ]);

        Assert.Equal([SpecManifests.Etcd("orders"), new("redis", "default", "orders")], state.Manifests.Select(manifest => manifest.Key));
        Assert.EndsWith("Did you mean \"Redis\"? [unknown-kind]", Assert.Single(state.Findings).ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void File_order_does_not_affect_the_result()
    {
        SourceFile[] files =
        [
            SpecManifests.File("c.yaml", SpecManifests.Minimal("a")),
            SpecManifests.File("a.yaml", SpecManifests.Minimal("c")),
            SpecManifests.File("b.yaml", SpecManifests.Minimal("A")),
            SpecManifests.File("d.yaml", SpecManifests.Minimal("a")),
        ];

        var forth = SpecManifests.Read(files);
        var back = SpecManifests.Read([.. files.Reverse()]);

        Assert.Equal(forth.Manifests, back.Manifests);
        Assert.Equal(forth.Findings, back.Findings);
    }

    private static string Redis(string name) =>
        $"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: Redis
            metadata:
              name: {name}
            spec:
              shards: 2

            """;

    private sealed class CountingKind : ManifestKind
    {
        public int Reads { get; private set; }

        public override string Domain => "redis";

        public override string Name => "Redis";

        public override ImmutableArray<Rule> Rules => [];

        public override ClusterManifest? Read(Metadata? metadata, Fields spec)
        {
            Reads++;
            if (spec.Has("throws"))
            {
                throw new FormatException("no\nnumber");
            }

            spec.ReadInteger("shards", "give a number");
            spec.ReportUnknownFields();
            return metadata is null
                ? null
                : new RedisManifest(metadata.Key, metadata.Location, metadata.BlobId, metadata.Labels, metadata.Annotations);
        }
    }

    private sealed record RedisManifest(
        ClusterKey Key,
        SourceLocation Location,
        string BlobId,
        ImmutableSortedDictionary<string, string> Labels,
        ImmutableSortedDictionary<string, string> Annotations
    ) : ClusterManifest(Key, Location, BlobId, Labels, Annotations);

    [Theory]
    [InlineData("0123456789abcdef", "0123456789abcdef")]
    [InlineData("0123456789abcdef, fedcba9876543210", "0123456789abcdef", "fedcba9876543210")]
    [InlineData(" ,, ")]
    public void Approvals_are_parsed_from_the_approve_annotation(string annotation, params string[] approvals)
    {
        var text = SpecManifests.Valid.Replace(
            "  annotations:\n",
            $"  annotations:\n    gitops-operator.dev/approve: \"{annotation}\"\n",
            StringComparison.Ordinal
        );

        var document = Assert.Single(SpecManifests.Read(text).Manifests);

        Assert.Equal(approvals, document.Approvals);
    }
}
