using System.Text.Json.Serialization;

namespace GitOpsOperator.Reconcile.Members.Settings;

/// <summary>Specifies whether connections use TLS.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<TlsMode>))]
public enum TlsMode
{
    /// <summary>Connections use plaintext.</summary>
    Disabled,

    /// <summary>Both TLS and plaintext connections are accepted.</summary>
    Allowed,

    /// <summary>Only TLS connections are accepted.</summary>
    Required,
}
