namespace GitOpsOperator.Domains.Valkey.Live.Access;

/// <summary>Compares a server with the settings that <c>start.sh</c> derives from its pod. </summary>
internal sealed class PodDeterminedSettings(PodLive pod, IReadOnlyDictionary<string, string> config)
{
    public const string PasswordSetting = "primaryauth";

    private const string BufferLimitSetting = "client-output-buffer-limit";
    private const string InternalPasswordPlaceholder = "the internal password";

    private static readonly Dictionary<string, string> SettingsWithoutFiles = new()
    {
        ["appendonly"] = "no",
        ["repl-diskless-load"] = "flush-before-load",
    };

    private static readonly Dictionary<string, string> TlsSettings = new()
    {
        ["tls-port"] = $"{ValkeyNames.TlsPort}",
        ["tls-cert-file"] = "/tls/tls.crt",
        ["tls-key-file"] = "/tls/tls.key",
        ["tls-ca-cert-file"] = "/tls/ca.crt",
        ["tls-auth-clients"] = "no",
        ["tls-auto-reload-interval"] = "5",
    };

    /// <summary>The settings to query, in addition to <see cref="ServerSettings.Names"/>.</summary>
    public static ImmutableArray<string> Names { get; } =
    ["port", "bind", "primaryuser", PasswordSetting, "tls-replication", .. TlsSettings.Keys];

    /// <summary>Reads the settings that the manifest determines directly.</summary>
    public ServerSettings ReadManifestSettings() =>
        ServerSettings.Create(name => pod.WritesNoFiles && SettingsWithoutFiles.ContainsKey(name) ? null : config.GetValueOrDefault(name));

    public ValueList<SettingEdit> ListManualEdits(ServerState server, string internalPassword)
    {
        var liveValueByName = new Dictionary<string, string>(config)
        {
            [BufferLimitSetting] = SettingFormat.FindReplicaBuffer(config[BufferLimitSetting]),
            [PasswordSetting] = config[PasswordSetting] == internalPassword ? InternalPasswordPlaceholder : "another password",
        };
        var comparisons = ListExpectedSettings(server)
            .Select(setting => new SettingEdit(setting.Key, Found: liveValueByName[setting.Key], Expected: setting.Value));
        return [.. comparisons.Where(setting => setting.Found != setting.Expected)];
    }

    private static string? FormatBufferLimit(string? memoryLimit) =>
        long.TryParse(memoryLimit, CultureInfo.InvariantCulture, out var bytes) && bytes > 0 ? $"replica {bytes / 4} 0 0" : null;

    private Dictionary<string, string> ListExpectedSettings(ServerState server)
    {
        var expectedValueByName = new Dictionary<string, string>(pod.WritesNoFiles ? SettingsWithoutFiles : [])
        {
            ["bind"] = "* -::*",
            ["port"] = pod.Tls == TlsMode.Required ? "0" : $"{ValkeyNames.Port}",
        };
        // A buffer that suits the container's limit is not lowered while the pod waits for a restart.
        var suitsContainer = SettingFormat.FindReplicaBuffer(config[BufferLimitSetting]) == FormatBufferLimit(pod.MemoryLimit);
        if (!suitsContainer && FormatBufferLimit(pod.TemplateMemoryLimit) is { } bufferLimit)
        {
            expectedValueByName[BufferLimitSetting] = bufferLimit;
        }

        if (server.Follows != ServerState.ImportedServer)
        {
            expectedValueByName["primaryuser"] = ValkeyNames.InternalUser;
            expectedValueByName[PasswordSetting] = InternalPasswordPlaceholder;
        }

        if (pod.Tls == TlsMode.Disabled)
        {
            return expectedValueByName;
        }

        if (!server.IsPrimary)
        {
            expectedValueByName["tls-replication"] = server.HasTlsLink ? "yes" : "no";
        }

        return expectedValueByName.Concat(TlsSettings).ToDictionary();
    }
}
