using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>
/// The externally managed Secrets that a manifest references. Each property contains either the Secret or the reason why the Secret could
/// not be read.
/// </summary>
/// <param name="Issuer">
/// A CA with its private key. Null if the manifest references <paramref name="Member"/> and <paramref name="Client"/> instead.
/// </param>
internal sealed record ExternalSecrets(
    (V1Secret? Secret, string? Error)? Issuer,
    (V1Secret? Secret, string? Error)? Member = null,
    (V1Secret? Secret, string? Error)? Client = null
);
