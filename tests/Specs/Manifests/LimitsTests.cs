using System.Text;

namespace GitOpsOperator.Specs.Tests.Manifests;

/// <summary>
/// Any user with push access can commit arbitrary content. The reader must reject excessive input cheaply and with a one-line error.
/// </summary>
public sealed class LimitsTests
{
    private static readonly ReadingLimits Small = new()
    {
        Files = 3,
        TotalBytes = 2_000,
        FileBytes = 1_000,
        DocumentsPerFile = 3,
        NodesPerDocument = 60,
        Depth = 5,
    };

    private static readonly string[] Beginnings =
    [
        "",
        "apiVersion: gitops-operator.dev/v1alpha1\nkind: EtcdCluster\nmetadata: {name: orders}\nspec:\n  x: ",
    ];

    [Fact]
    public void Exceeding_the_file_count_limit_rejects_all_files()
    {
        var state = Read(["a", "b", "c", "d"]);
        Assert.Matches(@"^\.:1:1: error: .*\b4\b.* limit is 3\b.*\[too-many-files\]$", Assert.Single(state.Findings).ToString());
        Assert.Empty(state.Manifests);
        Assert.Equal(3, Read(["a", "b", "c"]).Manifests.Length);
    }

    [Fact]
    public void Exceeding_the_total_size_limit_is_an_error()
    {
        var padding = new string('#', 900) + "\n";
        var state = Small
            .Reader()
            .Read([SpecManifests.File("a.yaml", padding), SpecManifests.File("b.yaml", padding), SpecManifests.File("c.yaml", padding)]);
        Assert.Matches(@"^\.:1:1: error: .* 2703 bytes.* limit is 2000\b.*\[too-many-bytes\]$", Assert.Single(state.Findings).ToString());
    }

    [Fact]
    public void Oversized_alias_expansion_is_rejected_and_other_files_are_read()
    {
        var repeated = $"{Beginnings[1]}[&a {new string('a', 500_000)}{string.Concat(Enumerable.Repeat(", *a", 50_000))}]";

        var state = new ReadingLimits()
            .Reader()
            .Read([SpecManifests.File("a.yaml", repeated), SpecManifests.File("b.yaml", SpecManifests.Minimal("b"))]);

        Assert.Matches(@"limit is 64 MiB.*\[too-many-nodes\]$", Assert.Single(state.Findings).ToString());
        Assert.Single(state.Manifests);
    }

    [Fact]
    public void Oversized_file_is_rejected_and_other_files_are_read()
    {
        var state = Small
            .Reader()
            .Read([SpecManifests.File("a.yaml", new string(' ', 1_001)), SpecManifests.File("b.yaml", SpecManifests.Minimal("orders"))]);
        Assert.Matches(@"^a\.yaml:1:1: error: .* 1001 bytes.* limit is 1000\b.*\[file-size\]$", Assert.Single(state.Findings).ToString());
        Assert.Single(state.Manifests);
    }

    /// <summary>An algorithm with quadratic complexity would take hours on these inputs.</summary>
    [Theory]
    [InlineData("size: \"{0}\"", "{%")]
    [InlineData("size: \"{0}\"", "<%")]
    [InlineData("size: [{0}]", "{{a}}, ")]
    [InlineData("size: [{0}", "\n")]
    public void Long_template_like_values_are_rejected_quickly(string field, string part)
    {
        var value = string.Concat(Enumerable.Repeat(part, 900_000 / part.Length));
        var state = SpecManifests.Read(
            SpecManifests
                .Minimal("orders")
                .Replace("size: 3", field.Replace("{0}", value, StringComparison.Ordinal), StringComparison.Ordinal)
        );

        Assert.Contains(state.Findings, finding => finding.Severity == FindingSeverity.Error);
        Assert.Empty(state.Manifests);
    }

    [Fact]
    public void File_with_too_many_documents_is_rejected_unless_it_has_no_manifest()
    {
        Assert.Equal(
            "too-many-documents",
            Assert
                .Single(
                    Small.Reader().Read([SpecManifests.File("a.yaml", $"---\n---\n---\n---\n{SpecManifests.Minimal("orders")}")]).Findings
                )
                .Rule
        );
        Assert.Empty(Small.Reader().Read([SpecManifests.File("foreign.yaml", "---\n---\n---\n---\n")]).Findings);
        Assert.Empty(Small.Reader().Read([SpecManifests.File("a.yaml", "---\n---\n---\n")]).Findings);
    }

    [Fact]
    public void Manifest_with_too_many_nodes_is_rejected_and_its_cluster_identified()
    {
        var text = SpecManifests.Minimal("orders") + string.Concat(Enumerable.Range(0, 40).Select(i => $"  x{i}: 1\n"));
        var finding = Assert.Single(Small.Reader().Read([SpecManifests.File("a.yaml", text)]).Findings);
        Assert.Equal(("too-many-nodes", SpecManifests.Etcd("orders")), (finding.Rule, finding.Subject));
    }

    [Fact]
    public void Documents_of_other_API_groups_are_exempt_from_node_and_depth_limits()
    {
        var text = "apiVersion: v1\nkind: List\nitems: " + new string('[', 200) + new string(']', 200) + "\n";
        Assert.Empty(Small.Reader().Read([SpecManifests.File("a.yaml", text)]).Findings);
    }

    [Theory]
    [InlineData("a\nb.yaml")]
    [InlineData("a\u001b[31m.yaml")]
    [InlineData("a\u202eb.yaml")]
    public void File_name_that_could_forge_report_output_is_rejected(string path)
    {
        var finding = Assert.Single(SpecManifests.Read(SpecManifests.File(path, SpecManifests.Minimal("orders"))).Findings);
        Assert.Equal("file-name", finding.Rule);
        Assert.DoesNotContain(finding.ToString(), letter => char.IsControl(letter) || letter == '\u202e');
    }

    [Fact]
    public void Annotations_are_limited_to_256_KiB_in_total()
    {
        var text = SpecManifests
            .Minimal("orders")
            .Replace("name: orders", $"name: orders\n  annotations: {{a: \"{new string('x', 256 * 1024)}\"}}", StringComparison.Ordinal);
        Assert.Equal("annotation", Assert.Single(SpecManifests.Read(text).Findings).Rule);
    }

    [Fact]
    public void Only_YAML_and_JSON_files_are_read()
    {
        var state = SpecManifests.Read(
            SpecManifests.File("README.md", "{{"),
            SpecManifests.File("x.jsonnet", "{"),
            SpecManifests.File("a.yml", SpecManifests.Minimal("orders"))
        );
        Assert.Empty(state.Findings);
        Assert.Single(state.Manifests);
    }

    /// <summary>
    /// Each input is one megabyte of YAML that is crafted to be slow, such as deep nesting, unclosed brackets or repeated anchors.
    /// </summary>
    [Theory]
    [Tier(Tier.Long)]
    [InlineData("[")]
    [InlineData("{")]
    [InlineData("{a: ")]
    [InlineData("- ")]
    [InlineData("- - a\n")]
    [InlineData("? ")]
    [InlineData("? a\n")]
    [InlineData("&a ")]
    [InlineData("*a ")]
    [InlineData("!a ")]
    [InlineData("---\n")]
    [InlineData("--- |\n")]
    [InlineData("%A b\n")]
    [InlineData("#\n")]
    [InlineData("\"")]
    [InlineData("'a")]
    [InlineData("\\")]
    [InlineData(":")]
    [InlineData("a:\n ")]
    [InlineData("a: b\n")]
    [InlineData(" ")]
    [InlineData("\t")]
    [InlineData("\n")]
    [InlineData("x")]
    [InlineData("1")]
    [InlineData("_")]
    [InlineData("|\n ")]
    [InlineData("a,")]
    [InlineData("a: 1 ")]
    [InlineData("\u2028")]
    public void Megabyte_of_pathological_YAML_is_processed_within_the_time_limit(string piece)
    {
        var size = Encoding.UTF8.GetByteCount(piece);
        foreach (var prefix in Beginnings)
        {
            var text = prefix + string.Concat(Enumerable.Repeat(piece, ((1 << 20) - prefix.Length) / size));
            var clock = TimeProvider.System.GetTimestamp();
            var state = SpecManifests.Read(text);
            Assert.Empty(state.Manifests);
            Assert.InRange(TimeProvider.System.GetElapsedTime(clock).TotalSeconds, 0, 20);
        }
    }

    private static DesiredState Read(string[] names) =>
        Small.Reader().Read([.. names.Select(name => SpecManifests.File($"{name}.yaml", SpecManifests.Minimal(name)))]);
}

internal static class LimitedReader
{
    public static ManifestReader Reader(this ReadingLimits limits) => new(ManifestKinds.All, limits);
}
