using System.Collections.Immutable;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Specs.Tests;

public sealed class DocumentReaderTests
{
    [Fact]
    public void Invalid_manifest_does_not_block_other_manifests()
    {
        var state = Documents.Read(
            Documents.File(
                "a.yaml",
                Documents.Minimal("a") + "---\n" + Documents.Minimal("b").Replace("size: 3", "size: 0", StringComparison.Ordinal)
            ),
            Documents.File("c.yaml", Documents.Minimal("c")),
            Documents.File("d.yaml", "{")
        );

        Assert.Equal([Documents.Etcd("a"), Documents.Etcd("c")], state.Documents.Select(document => document.Key));
    }

    [Fact]
    public void Reader_exception_affects_only_its_own_manifest()
    {
        var state = new DocumentReader([new CountingKind()]).Read([
            Documents.File("a.yaml", Redis("a") + "---\n" + Redis("b").Replace("shards: 2", "throws: true", StringComparison.Ordinal)),
            Documents.File("c.yaml", Redis("c")),
        ]);

        Assert.Equal(["a", "c"], state.Documents.Select(document => document.Key.Name));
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
        var state = Documents.Read(
            Documents.File("a.yaml", Documents.Minimal("orders")),
            Documents.File("b/c.yaml", "\n" + Documents.Minimal("orders"))
        );

        Assert.Empty(state.Documents);
        Assert.Equal(
            [
                "a.yaml:1:1: error: metadata.name: etcd/orders is also defined at b/c.yaml:2:1. All definitions are rejected until "
                    + "you remove the duplicates [defined-twice]",
                "b/c.yaml:2:1: error: metadata.name: etcd/orders is also defined at a.yaml:1:1. All definitions are rejected until "
                    + "you remove the duplicates [defined-twice]",
            ],
            state.Findings.Select(finding => finding.ToString())
        );
        Assert.All(state.Findings, finding => Assert.Equal(Documents.Etcd("orders"), finding.Subject));
    }

    [Fact]
    public void Cluster_is_withdrawn_only_if_no_manifest_could_define_it()
    {
        var orders = Documents.Etcd("orders");
        var stock = Documents.Etcd("stock");
        Assert.True(Documents.Read(Documents.Minimal("stock")).IsRemovedFromGit(orders));
        Assert.False(Documents.Read(Documents.Minimal("stock")).IsRemovedFromGit(stock));
        Assert.True(new DesiredState([], []).IsRemovedFromGit(orders));

        var broken = Documents.Minimal("stock").Replace("size: 3", "size: 0", StringComparison.Ordinal);
        Assert.True(Documents.Read(broken).IsRemovedFromGit(orders));
        Assert.False(Documents.Read(broken).IsRemovedFromGit(stock));

        // The invalid manifest cannot be identified, so it might belong to the missing cluster.
        Assert.False(Documents.Read(Documents.Minimal("stock") + "---\n}").IsRemovedFromGit(orders));
        Assert.False(Documents.Read(Documents.Minimal("Stock")).IsRemovedFromGit(orders));

        // A warning does not prevent the cluster from being treated as removed.
        Assert.True(Documents.Read("a: 1").IsRemovedFromGit(orders));
    }

    [Fact]
    public void Unchanged_file_is_not_parsed_again()
    {
        var kind = new CountingKind();
        var reader = new DocumentReader([kind]);
        var a = Documents.File("a.yaml", Redis("a"));
        var b = Documents.File("b.yaml", Redis("b"));

        var first = reader.Read([a, b]);
        var second = reader.Read([a, b]);
        Assert.Equal(2, kind.Reads);
        Assert.Equal(first.Documents, second.Documents);

        reader.Read([a, Documents.File("b.yaml", Redis("c"))]);
        Assert.Equal(3, kind.Reads);

        // A moved file must be parsed again, because its source locations have changed.
        Assert.Equal("moved.yaml", reader.Read([a with { Path = "moved.yaml" }]).Documents.Single().Location.Path);
        Assert.Equal(4, kind.Reads);
    }

    [Fact]
    public void Cache_keeps_only_the_files_of_the_last_read()
    {
        var kind = new CountingKind();
        var reader = new DocumentReader([kind]);
        var a = Documents.File("a.yaml", Redis("a"));

        reader.Read([a]);
        reader.Read([]);
        reader.Read([a]);

        Assert.Equal(2, kind.Reads);
    }

    [Fact]
    public void File_without_a_blob_ID_is_never_cached()
    {
        var reader = new DocumentReader(DocumentKinds.All);
        Assert.Single(reader.Read([Documents.File("a.yaml", Documents.Minimal("a")) with { BlobId = "" }]).Documents);
        Assert.Empty(reader.Read([Documents.File("a.yaml", "") with { BlobId = "" }]).Documents);
    }

    [Fact]
    public void New_kind_needs_only_one_registration()
    {
        var state = new DocumentReader([.. DocumentKinds.All, new CountingKind()]).Read([
            Documents.File("a.yaml", Redis("orders") + "---\n" + Documents.Minimal("orders")),
            Documents.File("b.yaml", Redis("x").Replace("Redis", "Rediss", StringComparison.Ordinal)),
        ]);

        Assert.Equal([Documents.Etcd("orders"), new("redis", "default", "orders")], state.Documents.Select(document => document.Key));
        Assert.EndsWith("Did you mean \"Redis\"? [unknown-kind]", Assert.Single(state.Findings).ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void File_order_does_not_affect_the_result()
    {
        SourceFile[] files =
        [
            Documents.File("c.yaml", Documents.Minimal("a")),
            Documents.File("a.yaml", Documents.Minimal("c")),
            Documents.File("b.yaml", Documents.Minimal("A")),
            Documents.File("d.yaml", Documents.Minimal("a")),
        ];

        var forth = Documents.Read(files);
        var back = Documents.Read([.. files.Reverse()]);

        Assert.Equal(forth.Documents, back.Documents);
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

    private sealed class CountingKind : DocumentKind
    {
        public int Reads { get; private set; }

        public override string Domain => "redis";

        public override string Name => "Redis";

        public override ImmutableArray<Rule> Rules => [];

        public override ClusterDocument? Read(Metadata? metadata, Fields spec)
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
                : new RedisDocument(metadata.Key, metadata.Location, metadata.BlobId, metadata.Labels, metadata.Annotations);
        }
    }

    private sealed record RedisDocument(
        ClusterKey Key,
        SourceLocation Location,
        string BlobId,
        ImmutableSortedDictionary<string, string> Labels,
        ImmutableSortedDictionary<string, string> Annotations
    ) : ClusterDocument(Key, Location, BlobId, Labels, Annotations);

    [Theory]
    [InlineData("0123456789abcdef", "0123456789abcdef")]
    [InlineData("0123456789abcdef, fedcba9876543210", "0123456789abcdef", "fedcba9876543210")]
    [InlineData(" ,, ")]
    public void Approvals_are_parsed_from_the_approve_annotation(string annotation, params string[] approvals)
    {
        var text = Documents.Valid.Replace(
            "  annotations:\n",
            $"  annotations:\n    gitops-operator.dev/approve: \"{annotation}\"\n",
            StringComparison.Ordinal
        );

        var document = Assert.Single(Documents.Read(text).Documents);

        Assert.Equal(approvals, document.Approvals);
    }
}
