using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Reconcile.Serving;

/// <summary>The program that reads the TLS settings.</summary>
/// <param name="Name">The name of the program.</param>
/// <param name="Rule">The validation rule to report for a setting that would prevent the program from starting.</param>
/// <param name="HasOlderCiphers">
/// Whether some releases support ciphers without forward secrecy. Go 1.22 removed these ciphers from the defaults
/// (https://go.dev/doc/go1.22#minor_library_changes).
/// </param>
/// <param name="IsProbed">Whether the kubelet's probes must be able to connect.</param>
public sealed record TlsProgram(string Name, Rule Rule, bool HasOlderCiphers, bool IsProbed = true);

/// <summary>
/// Finds TLS settings that would prevent pods from becoming ready, because the server would fail to start or would reject the kubelet's
/// probes (https://github.com/prometheus/exporter-toolkit/blob/master/docs/web-configuration.md).
/// </summary>
public sealed class ServerTlsValidator(YamlMapping tls, string path, FindingList findings, TlsProgram program)
{
    public const string WebPath = "spec.web.tlsConfig";

    private static readonly string[] Versions = ["TLS10", "TLS11", "TLS12", "TLS13"];
    private static readonly string[] Curves = ["CurveP256", "CurveP384", "CurveP521", "X25519"];
    private static readonly string[] Optional = ["NoClientCert", "RequestClientCert", "VerifyClientCertIfGiven"];
    private static readonly string[] Required = ["RequireClientCert", "RequireAnyClientCert", "RequireAndVerifyClientCert"];

    /// <summary>The cipher suites that Go supports (https://pkg.go.dev/crypto/tls#CipherSuites).</summary>
    private static readonly string[] Ciphers =
    [
        "TLS_AES_128_GCM_SHA256",
        "TLS_AES_256_GCM_SHA384",
        "TLS_CHACHA20_POLY1305_SHA256",
        "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA",
        "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
        "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA",
        "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
        "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
        "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA",
        "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
        "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA",
        "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
        "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
    ];

    private static readonly string[] OlderCiphers =
    [
        "TLS_RSA_WITH_AES_128_CBC_SHA",
        "TLS_RSA_WITH_AES_128_GCM_SHA256",
        "TLS_RSA_WITH_AES_256_CBC_SHA",
        "TLS_RSA_WITH_AES_256_GCM_SHA384",
    ];

    /// <summary>Validates <c>spec.web.tlsConfig</c>. Reports an error if the manifest also enables <c>spec.listenLocal</c>.</summary>
    public static void CheckWeb(Fields spec, TlsProgram program)
    {
        if ((spec.Mapping["web"] as YamlMapping)?["tlsConfig"] is YamlMapping { Entries.Count: > 0 } tls)
        {
            new ServerTlsValidator(tls, WebPath, spec.Findings, program).Check();
            if (spec.Mapping["listenLocal"] is YamlScalar { Type: ScalarType.Boolean, Text: not "false" })
            {
                spec.Error(
                    "listenLocal",
                    "cannot be combined with web.tlsConfig, because probes and other clients inside the pod use plain HTTP. "
                        + "Remove one of the two fields",
                    program.Rule
                );
            }
        }
    }

    public void Check()
    {
        CheckPair();
        CheckOnce("cert", "certFile", "the certificate");
        CheckOnce("keySecret", "keyFile", "the private key");
        CheckOnce("client_ca", "clientCAFile", "the client CA");
        CheckClients();
        CheckVersions();
        CheckList("curvePreferences", Curves);
        CheckList("cipherSuites", program.HasOlderCiphers ? [.. Ciphers, .. OlderCiphers] : Ciphers);
    }

    private void CheckPair()
    {
        var hasCertificate = IsGiven("cert") || IsGiven("certFile");
        var hasKey = IsGiven("keySecret") || IsGiven("keyFile");
        if (!hasCertificate && IsGiven("keySecret"))
        {
            Error("keySecret", "a private key is set without a certificate. Set cert: {secret: {name: …, key: …}}");
        }
        else if (!hasCertificate)
        {
            Error("cert", "missing TLS certificate. Set cert or certFile");
        }
        else if (!hasKey && IsGiven("cert"))
        {
            Error("cert", "a certificate is set without a private key. Set keySecret: {name: …, key: …}");
        }
        else if (!hasKey)
        {
            Error("keyFile", "missing private key for the certificate. Set keySecret or keyFile");
        }
    }

    private void CheckOnce(string entry, string file, string what)
    {
        if (IsGiven(entry) && IsGiven(file))
        {
            Error(file, $"cannot be combined with {entry}, because both fields specify {what}. Remove one of the two fields");
        }
    }

    private void CheckClients()
    {
        var type = Text("clientAuthType") ?? "";
        if (program.IsProbed && Required.Contains(type))
        {
            Error(
                "clientAuthType",
                $"{type} rejects the kubelet's probes, which have no client certificate, so the pods would never become ready. "
                    + "Use VerifyClientCertIfGiven. To block clients without a certificate, add a sidecar proxy or a NetworkPolicy"
            );
        }
        else if (type.Length > 0 && !Optional.Contains(type) && !Required.Contains(type))
        {
            var allowed = program.IsProbed ? Optional : [.. Optional, .. Required];
            Error("clientAuthType", $"invalid value {DisplayText.Quoted(type)}. Use one of {string.Join(", ", allowed)}");
        }
        else if (type is "" or "NoClientCert" && (IsGiven("client_ca") || IsGiven("clientCAFile")))
        {
            Error(
                "clientAuthType",
                $"a client CA is set but client authentication is disabled, so {program.Name} would fail to start. Use "
                    + (program.IsProbed ? "VerifyClientCertIfGiven" : "RequireAndVerifyClientCert")
            );
        }
    }

    private void CheckVersions()
    {
        foreach (var field in (string[])["minVersion", "maxVersion"])
        {
            if (Text(field) is { Length: > 0 } given && !Versions.Contains(given))
            {
                Error(field, $"invalid TLS version {DisplayText.Quoted(given)}. Use one of {string.Join(", ", Versions)}");
                return;
            }
        }

        var least = Array.IndexOf(Versions, Text("minVersion") ?? "");
        var most = Array.IndexOf(Versions, Text("maxVersion") ?? "");
        if (program.IsProbed && most is 0 or 1)
        {
            Error("maxVersion", "the kubelet's probes require TLS 1.2 or later, so the pods would never become ready. Use TLS12 or TLS13");
        }
        else if (most >= 0 && least > most)
        {
            Error("maxVersion", "is lower than minVersion, so no client could connect. Raise or remove maxVersion");
        }
    }

    private void CheckList(string field, string[] allowed)
    {
        foreach (var (index, item) in ((tls[field] as YamlSequence)?.Items ?? []).Index())
        {
            if (item is YamlScalar { Text: var text } && !allowed.Contains(text))
            {
                findings.Error(
                    item.Location,
                    $"{path}.{field}[{index}]",
                    $"this version of {program.Name} does not support {DisplayText.Quoted(text)}. Use one of {string.Join(", ", allowed)}",
                    program.Rule
                );
            }
        }
    }

    private string? Text(string field) => (tls[field] as YamlScalar)?.Text;

    private bool IsGiven(string field) =>
        tls[field] is YamlMapping { Entries.Count: > 0 } or YamlScalar { Type: ScalarType.Text, Text.Length: > 0 };

    private void Error(string field, string message) =>
        findings.Error((tls[field] ?? tls).Location, $"{path}.{field}", message, program.Rule);
}
