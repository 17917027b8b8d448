using System.Text;
using System.Text.Unicode;

namespace GitOpsOperator.Domains.Etcd.Live.Observing;

/// <summary>Reads a user's password from a Secret.</summary>
internal static class PasswordSecret
{
    /// <summary>etcd hashes passwords with bcrypt, which rejects longer input.</summary>
    private const int MaxBytes = 72;

    /// <summary>Returns the password, or the reason why the Secret has no usable one. The reason contains no Secret data.</summary>
    public static (string? Password, string? Error) ReadPassword(V1Secret? secret, EtcdPassword source)
    {
        if (secret is null)
        {
            return (null, $"Secret {source.Secret} does not exist");
        }

        if (secret.Data is null || !secret.Data.TryGetValue(source.Key, out var bytes))
        {
            return (null, $"Secret {source.Secret} has no key {source.Key}");
        }

        var subject = $"the value of key {source.Key} in Secret {source.Secret}";
        return bytes switch
        {
            null or [] => (null, $"{subject} is empty"),
            { Length: > MaxBytes } => (null, $"{subject} is longer than etcd's limit of {MaxBytes} bytes"),
            _ when !Utf8.IsValid(bytes) => (null, $"{subject} is not valid UTF-8 text"),
            _ => (Encoding.UTF8.GetString(bytes), null),
        };
    }
}
