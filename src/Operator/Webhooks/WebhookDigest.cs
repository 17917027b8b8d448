using System.Security.Cryptography;
using System.Text;

namespace GitOpsOperator.Operator.Webhooks;

internal static class WebhookDigest
{
    private const int BufferBytes = 16 * 1024;

    /// <summary>Computes the digests by streaming the whole body, without storing it.</summary>
    /// <param name="prefix">The signed text that precedes the body.</param>
    /// <returns>One digest for each key.</returns>
    public static async Task<ImmutableArray<byte[]>> ComputeHmacsAsync(
        string prefix,
        Stream body,
        ImmutableArray<byte[]> keys,
        CancellationToken cancellationToken
    )
    {
        var hmacs = keys.Select(key => IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, key)).ToList();
        try
        {
            hmacs.ForEach(hmac => hmac.AppendData(Encoding.UTF8.GetBytes(prefix)));
            var buffer = new byte[BufferBytes];
            var bytesRead = await body.ReadAsync(buffer, cancellationToken);
            while (bytesRead > 0)
            {
                hmacs.ForEach(hmac => hmac.AppendData(buffer, 0, bytesRead));
                bytesRead = await body.ReadAsync(buffer, cancellationToken);
            }

            return [.. hmacs.Select(hmac => hmac.GetHashAndReset())];
        }
        finally
        {
            hmacs.ForEach(hmac => hmac.Dispose());
        }
    }

    /// <summary>Compares two strings in constant time, even if their lengths differ.</summary>
    public static bool EqualsInFixedTime(string expected, string actual) =>
        CryptographicOperations.FixedTimeEquals(
            SHA256.HashData(Encoding.UTF8.GetBytes(expected)),
            SHA256.HashData(Encoding.UTF8.GetBytes(actual))
        );
}
