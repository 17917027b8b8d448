using System.Text.Json.Serialization;

namespace GitOpsOperator.Reconcile.Members.Certificates;

/// <summary>
/// A certificate and its private key in PEM format. <c>ToString</c> omits both, so the key cannot leak into logs, status or recordings.
/// </summary>
public sealed class KeyPair(string certificate, string key)
{
    /// <summary>Exactly one public certificate, without its chain.</summary>
    public string Certificate => certificate;

    /// <summary>
    /// The private key in unencrypted PKCS#8 format. etcd does not support encrypted keys (https://etcd.io/docs/latest/op-guide/security/).
    /// </summary>
    [JsonIgnore]
    public string Key => key;

    public override string ToString() => "certificate and key";
}
