using System.Text.Json.Serialization;

namespace GitOpsOperator.Domains.Etcd.Spec.Security;

/// <summary>The location of an etcd user's password. This type never contains the password itself.</summary>
/// <param name="Secret">The name of a Secret in the cluster's namespace.</param>
/// <param name="Key">The key of the password in the Secret.</param>
public sealed record EtcdPassword(
    [property: JsonPropertyName("Secret")] string Secret,
    [property: JsonPropertyName("Key")] string Key = EtcdPassword.DefaultKey
)
{
    /// <summary>The key that Secrets of type <c>kubernetes.io/basic-auth</c> use.</summary>
    public const string DefaultKey = "password";

    /// <summary>
    /// The maximum number of users with a password. The operator reads each Secret in every observation, and etcd needs about 0.1 seconds
    /// to verify each password.
    /// </summary>
    internal const int MaxUsers = 32;

    /// <summary>Represents a password in etcd that does not match the manifest's Secret, or that has not been compared with it.</summary>
    public static readonly EtcdPassword Unverified = new("", "");
}
