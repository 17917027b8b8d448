using System.Text.Json.Serialization;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Reconcile.Members.Certificates;

/// <summary>The fields of <c>spec.tls</c> that determine who issues the certificates, and when they are replaced.</summary>
public interface ICertificateSettings
{
    /// <summary>The format of <see cref="Rotate"/> in a field table.</summary>
    static TextFormat RotateFormat => new("marker", text => text.Length is > 0 and <= 253, Advice: "") { AllowsNumbers = true };

    /// <summary>The Secret with the user's CA or certificate. Null if the operator generates the CA.</summary>
    string? ExternalSecret { get; }

    /// <summary>The Secret with the user's CA, or null.</summary>
    string? Issuer => null;

    /// <summary>The user's certificates for mutual TLS, or null.</summary>
    ExternalCertificates? Certificates => null;

    TimeSpan Duration { get; }

    /// <summary>An arbitrary value that triggers a CA rotation whenever it changes.</summary>
    string? Rotate { get; }

    /// <summary>How long the previous CA remains trusted after a rotation.</summary>
    TimeSpan EffectiveOverlap { get; }
}

/// <param name="MemberSecret">The Secret with the certificate that all members share for serving and for peer connections.</param>
/// <param name="ClientSecret">The Secret with the client certificate for the operator and for applications.</param>
public sealed record ExternalCertificates(
    [property: JsonPropertyName("MemberSecret")] string MemberSecret,
    [property: JsonPropertyName("ClientSecret")] string ClientSecret
);
