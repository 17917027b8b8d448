namespace GitOpsOperator.Monitoring.Live.Access;

/// <summary>An entry of a Secret or ConfigMap that is mounted as a file, at the path that prometheus-operator uses.</summary>
public sealed partial record MountedEntry(bool IsSecret, string Name, string Key)
{
    /// <summary>The <c>role</c> argument for a file that contains the server's certificate.</summary>
    public const string Certificate = "cert";

    /// <summary>The <c>role</c> argument for a file that contains the server's private key.</summary>
    public const string PrivateKey = "key";

    /// <summary>The <c>role</c> argument for a file that contains the CA for verifying client certificates.</summary>
    public const string Authority = "ca";

    /// <summary>
    /// Returns the path of the mounted file. The path is relative to the folder that contains the server's configuration file.
    /// </summary>
    /// <param name="role">The file's purpose: certificate, private key or CA. One entry can be mounted for several purposes.</param>
    public string GetPath(string role) => $"{(IsSecret ? "secret" : "configmap")}/{Name}-{role}/{Key}";

    public string Describe(string @namespace) => $"{(IsSecret ? "Secret" : "ConfigMap")} {@namespace}/{Name}, key {Key}";

    /// <summary>
    /// Returns the Secret or ConfigMap entry that provides the server certificate at the given path. Returns null if the path does not
    /// identify an entry.
    /// </summary>
    public static MountedEntry? FindCertificateEntry(string path)
    {
        var match = MountedPathRegex().Match(path);
        if (!match.Success)
        {
            return null;
        }

        return new(IsSecret: match.Groups["kind"].Value == "secret", match.Groups["name"].Value, match.Groups["key"].Value);
    }

    /// <summary>Matches the files of <c>web.tlsConfig.cert</c>, <c>spec.secrets</c> and <c>spec.configMaps</c>.</summary>
    [GeneratedRegex(
        @"\A/etc/[^/]+/(?:web_config/(?<kind>secret|configmap)/(?<name>[^/]+)-cert"
            + @"|(?<kind>secret|configmap)s/(?<name>[^/]+))/(?<key>[^/]+)\z",
        RegexOptions.ExplicitCapture
    )]
    private static partial Regex MountedPathRegex();
}
