using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Spec;
using GitOpsOperator.Reconcile.Certificates;

namespace GitOpsOperator.Domains.Valkey.Access;

/// <summary>Compares a server with the settings that <c>start.sh</c> derives from its pod. </summary>
internal sealed class PodDeterminedSettings(PodLive pod, IReadOnlyDictionary<string, string> config)
{
    public const string Password = "primaryauth";

    private const string Buffers = "client-output-buffer-limit";
    private const string InternalPassword = "the internal password";

    private static readonly Dictionary<string, string> WithoutFiles = new()
    {
        ["appendonly"] = "no",
        ["repl-diskless-load"] = "flush-before-load",
    };

    private static readonly Dictionary<string, string> WithTls = new()
    {
        ["tls-port"] = $"{ValkeyNames.TlsPort}",
        ["tls-cert-file"] = "/tls/tls.crt",
        ["tls-key-file"] = "/tls/tls.key",
        ["tls-ca-cert-file"] = "/tls/ca.crt",
        ["tls-auth-clients"] = "no",
        ["tls-auto-reload-interval"] = "5",
    };

    /// <summary>The settings to query, in addition to <see cref="ServerSettings.Names"/>.</summary>
    public static ImmutableArray<string> Names { get; } = ["port", "bind", "primaryuser", Password, "tls-replication", .. WithTls.Keys];

    /// <summary>Reads the settings that the manifest determines directly.</summary>
    public ServerSettings ReadOtherSettings() =>
        ServerSettings.Create(name => pod.WritesNoFiles && WithoutFiles.ContainsKey(name) ? null : config.GetValueOrDefault(name));

    public ValueList<SettingEdit> ListEdits(ServerState server, string internalPassword)
    {
        var found = new Dictionary<string, string>(config)
        {
            [Buffers] = SettingFormat.FindReplicaBuffer(config[Buffers]),
            [Password] = config[Password] == internalPassword ? InternalPassword : "another password",
        };
        var comparisons = ListExpected(server).Select(setting => new SettingEdit(setting.Key, found[setting.Key], setting.Value));
        return [.. comparisons.Where(setting => setting.Found != setting.Expected)];
    }

    private Dictionary<string, string> ListExpected(ServerState server)
    {
        var expected = new Dictionary<string, string>(pod.WritesNoFiles ? WithoutFiles : [])
        {
            ["bind"] = "* -::*",
            ["port"] = pod.Tls == TlsMode.Required ? "0" : $"{ValkeyNames.Port}",
        };
        if (long.TryParse(pod.TemplateMemoryLimit, CultureInfo.InvariantCulture, out var limit) && limit > 0)
        {
            expected[Buffers] = $"replica {limit / 4} 0 0";
        }

        if (server.Follows != ServerState.ImportedServer)
        {
            expected["primaryuser"] = ValkeyNames.InternalUser;
            expected[Password] = InternalPassword;
        }

        if (pod.Tls == TlsMode.Disabled)
        {
            return expected;
        }

        if (!server.IsPrimary)
        {
            expected["tls-replication"] = server.HasTlsLink ? "yes" : "no";
        }

        return expected.Concat(WithTls).ToDictionary();
    }
}
