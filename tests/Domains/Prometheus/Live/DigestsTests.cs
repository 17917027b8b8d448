using System.Security.Cryptography;

namespace GitOpsOperator.Domains.Prometheus.Tests.Live;

/// <summary>Digests are embedded in files that Prometheus has loaded, so the digest of the same content must never change.</summary>
public sealed class DigestsTests
{
    [Fact]
    public void Digest_hashes_each_part_with_a_length_prefix() =>
        Assert.Equal(ComputeDigest("5:first\n0:\n6:second\n"), Digests.HashParts(["first", "", "second"]));

    /// <summary>Places a surrogate pair at each position near the end of the read buffer.</summary>
    [Fact]
    public void Digest_handles_surrogate_pairs_at_buffer_boundaries() => Assert.All(Enumerable.Range(4090, 10), before =>
        {
            var text = $"{new string('a', before)}😀{new string('é', 5000)}";
            Assert.Equal(ComputeDigest($"{text.Length}:{text}\n"), Digests.HashParts([text]));
        });

    private static string ComputeDigest(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..Digests.Length];
}
