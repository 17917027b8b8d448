using System.Text;

namespace GitOpsOperator.Sandbox.Dns;

/// <summary>Encodes DNS names as length-prefixed labels (RFC 1035 §3.1).</summary>
internal static class DnsName
{
    public const int MaxLength = 255;
    public const int MaxLabel = 63;

    /// <summary>If these two bits are set in a length byte, the name continues at another offset in the message.</summary>
    public const byte Pointer = 0xC0;

    public static void Write(List<byte> to, string name)
    {
        foreach (var label in name.Split('.'))
        {
            if (label.Length is 0 or > MaxLabel)
            {
                throw new ArgumentException(
                    $"'{name}' has a label of {label.Length} characters. Use 1 to {MaxLabel} characters",
                    nameof(name)
                );
            }

            to.Add((byte)label.Length);
            to.AddRange(Encoding.ASCII.GetBytes(label));
        }

        to.Add(0);
    }
}
