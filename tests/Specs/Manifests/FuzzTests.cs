using System.Text;
using GitOpsOperator.TestKit.Runs;

namespace GitOpsOperator.Specs.Tests.Manifests;

/// <summary>
/// Corrupts valid manifests at random. The reader must not throw, report a location outside the file, or accept a manifest for which it
/// reported an error.
/// </summary>
[Tier(Tier.Test)]
public sealed class FuzzTests
{
    private static readonly string[] Pieces =
    [
        "---\n",
        "...\n",
        "\n",
        "\r",
        "  ",
        "\t",
        ": ",
        "- ",
        "? ",
        "&a ",
        "*a",
        "!x ",
        "!!int ",
        "|\n",
        ">-\n",
        "[",
        "]",
        "{",
        "}",
        ",",
        "\"",
        "'",
        "\\",
        "#",
        "%YAML 1.2\n",
        "<<: ",
        "\u2028",
        "\u0000",
        "\uFEFF",
        "\"\\ud800\"",
        "\"\\U00110000\"",
        "\"\\x\"",
        "metadata:",
        "name: orders",
        "size: 3",
        "apiVersion: v1\n",
        "99999999999999999999",
        "0x",
        "1e99",
        ".nan",
        "~",
        "null",
        "\U0001F418",
    ];

    /// <summary>Short manifests of other operators, with the fields that need special parsing.</summary>
    private const string OfOthers = """
        apiVersion: etcd.database.coreos.com/v1beta2
        kind: EtcdCluster
        metadata: {name: orders}
        spec:
          size: 3
          version: 3.5.33
          pod:
            affinity:
              podAffinity:
                requiredDuringSchedulingIgnoredDuringExecution: [{labelSelector: {matchLabels: {app: etcd}}, topologyKey: a}]
            etcdEnv: [{name: ETCD_SNAPSHOT_COUNT, value: "5000"}, {name: PLAIN, value: text}]
            persistentVolumeClaimSpec: {resources: {requests: {storage: 8Gi}}}
        ---
        apiVersion: operator.etcd.io/v1alpha1
        kind: EtcdCluster
        metadata: {name: stock}
        spec:
          size: 3
          version: v3.5.33
          storageSpec: {volumeSizeRequest: 8Gi}
          etcdOptions: [--auto-compaction-retention=1, --snapshot-count, "5000"]
          tls: {provider: auto, providerCfg: {autoCfg: {altNames: {dnsNames: [a.example]}}}}
        ---
        apiVersion: etcd.database.coreos.com/v1beta2
        kind: EtcdBackup
        metadata: {name: nightly}
        spec: {backupPolicy: {backupIntervalInSecond: 3600, maxBackups: 4}, s3: {path: a/b, awsSecret: c}}
        """;

    [Theory]
    [InlineData(400)]
    [InlineData(10_000, Traits = [Tier.Trait, Tier.Long])]
    public void Corrupted_manifests_never_crash_the_reader(int rounds) =>
        DamageAndRead(SpecManifests.Valid + "\n---\n" + SpecManifests.Minimal("stock"), rounds);

    [Fact]
    [Tier(Tier.Long)]
    public void Corrupted_manifests_of_other_operators_never_crash_the_reader() => DamageAndRead(OfOthers, 10_000);

    private static void DamageAndRead(string text, int rounds)
    {
        var seed = TestSeed.Choose();
        var random = new Random(seed);
        var valid = Encoding.UTF8.GetBytes(text);
        var taken = 0;
        var refused = 0;
        for (var round = 0; round < rounds; round++)
        {
            var damaged = Damage(valid, random);
            DesiredState state;
            try
            {
                state = new ManifestReader(ManifestKinds.AllAndOthers).Read([SpecManifests.File("input.yaml", damaged)]);
            }
            catch (Exception thrown)
            {
                throw new InvalidOperationException($"Seed {seed}, round {round}: {Convert.ToBase64String(damaged)}", thrown);
            }

            Check(state, damaged);
            taken += state.Manifests.Length;
            refused += state.Findings.Length;
        }

        // Counts outside these ranges mean that the corruption was too light or too heavy for a useful test.
        Assert.InRange(taken, 0.4 * rounds, 1.8 * rounds);
        Assert.InRange(refused, 0.4 * rounds, 20 * rounds);
    }

    private static void Check(DesiredState state, byte[] damaged)
    {
        var lines =
            damaged.Count(letter => letter is (byte)'\n' or (byte)'\r')
            + Encoding.UTF8.GetString(damaged).Count(letter => letter is '\u2028')
            + 1;
        Assert.All(state.Findings, finding =>
        {
            Assert.InRange(finding.Location.Line, 1, lines + 1);
            Assert.InRange(finding.Location.Column, 1, damaged.Length + 1);
            Assert.DoesNotContain(finding.ToString(), char.IsControl);
            Assert.Contains(ManifestKinds.Rules, rule => rule.Id == finding.Rule);
            Assert.NotEqual(ManifestRules.ReaderFailed.Id, finding.Rule);
        });
        Assert.DoesNotContain(state.Manifests, manifest =>
            state.Findings.Any(finding => finding.Severity == FindingSeverity.Error && finding.Subject == manifest.Key)
        );
        Assert.Distinct(state.Manifests.Select(manifest => manifest.Key));
    }

    private static byte[] Damage(byte[] valid, Random random)
    {
        var bytes = valid.ToList();
        for (var hits = random.Next(1, 4); hits > 0 && bytes.Count > 0; hits--)
        {
            var at = random.Next(bytes.Count);
            var length = Math.Min(random.Next(1, 20), bytes.Count - at);
            switch (random.Next(6))
            {
                case 0:
                    bytes[at] = (byte)random.Next(256);
                    break;
                case 1:
                    bytes.RemoveRange(at, length);
                    break;
                case 2:
                    bytes.InsertRange(random.Next(bytes.Count), bytes.GetRange(at, length));
                    break;
                case 3:
                    bytes.RemoveRange(at, bytes.Count - at);
                    bytes.Add((byte)'\n');
                    break;
                default:
                    bytes.InsertRange(at, Encoding.UTF8.GetBytes(Pieces[random.Next(Pieces.Length)]));
                    break;
            }
        }

        return [.. bytes];
    }
}
