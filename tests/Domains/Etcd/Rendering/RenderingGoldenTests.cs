using System.Collections.Immutable;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Members.Settings;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Domains.Etcd.Tests.Rendering;

/// <summary>Compares the rendered objects with the YAML files in golden/CASE/. Set UPDATE_GOLDEN=1 to regenerate the files.</summary>
public sealed class RenderingGoldenTests
{
    private static readonly EtcdNames Names = new(new ClusterKey("etcd", "default", "orders"));

    /// <summary>The manifest of each golden folder.</summary>
    internal static readonly Dictionary<string, EtcdTarget> Cases = new()
    {
        ["etcd-with-claims"] = Desired(new MemberStorage.Persistent(Size("8Gi"), "fast")),
        ["etcd-ephemeral"] = Desired(new MemberStorage.Ephemeral(), spec =>
            spec with
            {
                ImageRepository = "registry.example/etcd",
                Resources = new(
                    ImmutableSortedDictionary<string, Quantity>.Empty.Add("memory", Size("512Mi")).Add("cpu", Size("500m")),
                    ImmutableSortedDictionary<string, Quantity>.Empty.Add("memory", Size("1Gi"))
                ),
            }
        ),
        ["etcd-with-options"] = Desired(new MemberStorage.Persistent(Size("8Gi"), null), spec =>
        {
            return spec with
            {
                Options = new()
                {
                    QuotaBackendBytes = 4L << 30,
                    AutoCompaction = new("periodic", "1h"),
                    SnapshotCount = 50000,
                    ElectionTimeout = 2000,
                    ExtraFlags = ImmutableSortedDictionary<string, string>.Empty.Add("metrics", "extensive"),
                },
                Pods = new(
                    """{"nodeSelector":{"disk":"ssd"},"affinity":{"nodeAffinity":{}},"tolerations":["""
                        + """{"key":"dedicated","operator":"Exists"}],"priorityClassName":"high","imagePullSecrets":["""
                        + """{"name":"registry"}]}""",
                    """{"team":"orders"}""",
                    """{"example.com/scrape":"true"}"""
                ),
            };
        }),
    };

    [Theory]
    [InlineData("etcd-with-claims", true)]
    [InlineData("etcd-ephemeral", false)]
    [InlineData("etcd-with-options", true)]
    public void Objects_match_the_golden_files(string name, bool voter) => Matches(name, () => Objects(Cases[name], voter));

    [Theory]
    [InlineData("""{"a":"1"}""", "{}")]
    [InlineData("{}", """{"a":"1"}""")]
    public void Pod_labels_and_annotations_change_the_StatefulSet_hash(string labels, string annotations) =>
        Assert.NotEqual(
            EtcdRendering.HashStatefulSet(Desired(new MemberStorage.Ephemeral()), 0),
            EtcdRendering.HashStatefulSet(
                Desired(new MemberStorage.Ephemeral(), spec => spec with { Pods = new("{}", labels, annotations) }),
                0
            )
        );

    /// <summary>If this hash changed, an operator upgrade would restart every existing cluster.</summary>
    [Fact]
    public void Desired_hash_of_a_default_spec_matches_the_released_value() =>
        Assert.Equal("3553693a53d0a255", EtcdRendering.HashMemberSettings(Desired(new MemberStorage.Ephemeral()), 1));

    [Fact]
    public void StatefulSet_hash_ignores_voter_role_manifest_location_and_cluster_size()
    {
        var desired = Desired(new MemberStorage.Ephemeral());
        var hash = EtcdRendering.HashStatefulSet(desired, 1);
        Assert.Equal(hash, GetHash(EtcdRendering.RenderStatefulSet(desired, 1, isVoter: true)));
        Assert.Equal(hash, GetHash(EtcdRendering.RenderStatefulSet(desired, 1, isVoter: false)));
        Assert.Equal(
            hash,
            EtcdRendering.HashStatefulSet(desired with { Source = desired.Source with { Path = "moved.yaml", Commit = "other" } }, 1)
        );
        Assert.NotEqual(hash, EtcdRendering.HashStatefulSet(desired, 2));
        Assert.NotEqual(
            hash,
            EtcdRendering.HashStatefulSet(Desired(new MemberStorage.Ephemeral(), spec => spec with { Version = new(3, 5, 17) }), 1)
        );
        Assert.Equal(hash, EtcdRendering.HashStatefulSet(Desired(new MemberStorage.Ephemeral(), spec => spec with { Size = 5 }), 1));
    }

    [Fact]
    public void Planner_hashes_match_the_hashes_on_the_shared_objects()
    {
        var desired = Desired(new MemberStorage.Ephemeral());
        Assert.Equal(
            new SharedObjectsLive(
                GetHash(EtcdRendering.RenderPeerService(desired)),
                GetHash(EtcdRendering.RenderClientService(desired)),
                GetHash(EtcdRendering.RenderDisruptionBudget(desired, 2))
            ),
            EtcdRendering.HashSharedObjects(desired, 2)
        );
        Assert.NotEqual(EtcdRendering.HashSharedObjects(desired, 3), EtcdRendering.HashSharedObjects(desired, 2));
    }

    [Fact]
    public void Boot_config_is_sealed_only_if_it_lists_one_member_of_an_existing_cluster()
    {
        var desired = Desired(new MemberStorage.Ephemeral());
        Assert.True(Read(EtcdRendering.RenderSealedBoot(desired, 1, "token")).IsSealed);
        Assert.False(Read(EtcdRendering.RenderNewClusterBoot(desired, 1, "token")).IsSealed);
        Assert.False(
            Read(
                EtcdRendering.RenderJoiningBoot(
                    desired,
                    1,
                    [new(1, "orders-0", Names.GetPeerUrl(0), false), new(2, "", Names.GetPeerUrl(1), true)],
                    "token"
                )
            ).IsSealed
        );

        static BootLive Read(V1ConfigMap boot) => EtcdBoot.ParseConfigMap(Names, 1, boot.Data);
    }

    [Fact]
    public void Rendered_objects_have_no_owner_references() =>
        Assert.All(Objects(Desired(new MemberStorage.Persistent(Size("1Gi"), null)), voter: true), item =>
            Assert.Null(item.Object.Metadata.OwnerReferences)
        );

    private static EtcdTarget Desired(MemberStorage storage, Func<EtcdSpec, EtcdSpec>? change = null)
    {
        var spec = new EtcdSpec
        {
            Size = 3,
            Version = new(3, 5, 16),
            Storage = storage,
        };
        return new(
            Names.Cluster,
            new OwnerId("default"),
            "https://git.example/platform.git",
            new AcceptedSpec("0123abc", "etcd/orders.yaml", 1, "blob", change is null ? spec : change(spec))
        );
    }

    private static ImmutableArray<(string File, IKubernetesObject<V1ObjectMeta> Object)> Objects(EtcdTarget desired, bool voter) =>
        [
            ("service-peers", EtcdRendering.RenderPeerService(desired)),
            ("service-client", EtcdRendering.RenderClientService(desired)),
            ("disruption-budget", EtcdRendering.RenderDisruptionBudget(desired, 2)),
            ("boot-new", EtcdRendering.RenderNewClusterBoot(desired, 0, "incarnation")),
            (
                "boot-joining",
                EtcdRendering.RenderJoiningBoot(
                    desired,
                    1,
                    [new(7, "", Names.GetPeerUrl(1), IsLearner: true), new(9, "orders-0", Names.GetPeerUrl(0), IsLearner: false)],
                    "incarnation"
                )
            ),
            ("boot-sealed", EtcdRendering.RenderSealedBoot(desired, 1, "incarnation")),
            ("statefulset", EtcdRendering.RenderStatefulSet(desired, 1, voter)),
        ];

    private static void Matches(string name, Func<ImmutableArray<(string File, IKubernetesObject<V1ObjectMeta> Object)>> render)
    {
        var folder = Path.Combine(GoldenFolder.At("Domains/Etcd/golden"), name);
        foreach (var (first, second) in render().Zip(render()))
        {
            var yaml = KubernetesYaml.Serialize(first.Object) + "\n";
            Assert.Equal(yaml, KubernetesYaml.Serialize(second.Object) + "\n");
            var path = Path.Combine(folder, first.File + ".yaml");
            if (GoldenFolder.Updating)
            {
                Directory.CreateDirectory(folder);
                File.WriteAllText(path, yaml);
            }

            Assert.True(File.Exists(path), $"{path} is missing: run with UPDATE_GOLDEN=1, read it and commit it");
            Assert.Equal(File.ReadAllText(path), yaml);
        }
    }

    private static string GetHash(IKubernetesObject<V1ObjectMeta> item) => item.Metadata.Annotations[ObjectLabels.SpecHashAnnotation];

    private static Quantity Size(string text) => Quantity.TryParse(text, out var size) ? size : throw new FormatException(text);
}
