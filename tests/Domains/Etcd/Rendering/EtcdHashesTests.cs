using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Members.Settings;

namespace GitOpsOperator.Domains.Etcd.Tests.Rendering;

/// <summary>
/// Tests the cache of object hashes. An object must be rendered only once for the same inputs, and again if any input changes.
/// </summary>
public sealed class EtcdHashesTests
{
    [Fact]
    public void Plan_renders_each_object_once()
    {
        var rendered = new List<string>();
        var counting = new EtcdHashes(
            (desired, index) => Note($"StatefulSet {index} of {desired.Spec.Size}", EtcdHashes.Rendered.StatefulSet(desired, index)),
            (desired, index) => Note($"desired of {desired.Spec.Size}", EtcdHashes.Rendered.MemberSettings(desired, index)),
            (desired, least) =>
            {
                rendered.Add($"shared objects, {least} available");
                return EtcdHashes.Rendered.Shared(desired, least);
            }
        );

        var plan = EtcdForecast.ComputePlan(
            EtcdTestStates.Desired(5),
            EtcdTestStates.AtRestAsRendered(EtcdTestStates.Desired(3)),
            counting
        );

        Assert.Equal(16, plan.Steps.Length);
        Assert.Equal(
            ["StatefulSet 3 of 5", "StatefulSet 4 of 5", "desired of 5", "shared objects, 3 available"],
            rendered.Order(StringComparer.Ordinal)
        );

        string Note(string label, string hash)
        {
            rendered.Add(label);
            return hash;
        }
    }

    [Fact]
    public void Cached_hashes_match_fresh_hashes_for_different_inputs()
    {
        var plain = EtcdTestStates.Desired(3).ToTarget();
        var encrypted = plain with
        {
            Transport = new()
            {
                TrustBundle = "one",
                HasPeerCertificates = true,
                EncryptsNewMembers = true,
            },
        };
        EtcdTarget[] all =
        [
            plain,
            plain with
            {
                Cluster = plain.Cluster with { Namespace = "shop" },
            },
            plain with
            {
                Owner = new OwnerId("other"),
            },
            With(plain.Spec with { Version = new(3, 5, 17) }),
            With(plain.Spec with { Pods = plain.Spec.Pods with { Annotations = """{"a":"b"}""" } }),
            With(plain.Spec with { ClientService = ClientServiceSettings.Default with { Type = "NodePort" } }),
            With(plain.Spec with { Clients = """[{"podSelector":{}}]""" }),
            With(plain.Spec with { Clients = """[{"podSelector":{}}]""" }) with
            {
                OperatorNamespace = "operators",
            },
            plain with
            {
                HasForeignPeers = true,
            },
            encrypted,
            encrypted with
            {
                Transport = encrypted.Transport with { TrustBundle = "two" },
            },
            encrypted with
            {
                Transport = encrypted.Transport with { HasPeerCertificates = false },
            },
            encrypted with
            {
                Transport = encrypted.Transport with { Clients = TlsMode.Required },
            },
            encrypted with
            {
                Transport = encrypted.Transport with { IsEncryptedByIndex = encrypted.Transport.IsEncryptedByIndex.Add(1, false) },
            },
        ];
        var caching = EtcdHashes.Rendered.WithCache();

        // Iterate twice, so that the second iteration reads from a cache that contains all inputs.
        foreach (var desired in all.Concat(all))
        {
            foreach (var index in (int[])[0, 1])
            {
                Assert.Equal(EtcdHashes.Rendered.StatefulSet(desired, index), caching.StatefulSet(desired, index));
                Assert.Equal(EtcdHashes.Rendered.MemberSettings(desired, index), caching.MemberSettings(desired, index));
            }

            Assert.Equal(EtcdHashes.Rendered.NetworkPolicy(desired), caching.NetworkPolicy(desired));
            foreach (var least in (int?[])[null, 1, 2])
            {
                Assert.Equal(EtcdHashes.Rendered.Shared(desired, least), caching.Shared(desired, least));
            }
        }

        EtcdTarget With(EtcdSpec spec) => plain with { Source = plain.Source with { Spec = spec } };
    }
}
