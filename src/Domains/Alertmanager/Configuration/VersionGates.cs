using System.Collections.Frozen;

namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>
/// Lists the first Alertmanager version that supports each setting. If the configuration contains an unsupported setting, Alertmanager
/// rejects the entire configuration, including the receivers of all other teams. The data comes from the struct tags in config/notifiers.go
/// of each minor release from 0.22 onward.
/// </summary>
internal static class VersionGates
{
    private static readonly FrozenDictionary<string, int> FirstMinorVersionsByField = new Dictionary<string, int>(StringComparer.Ordinal)
    {
        ["DiscordConfig.avatarURL"] = 28,
        ["DiscordConfig.content"] = 28,
        ["DiscordConfig.username"] = 28,
        ["EmailConfig.forceImplicitTLS"] = 31,
        ["EmailConfig.threading"] = 30,
        ["Global.jira"] = 28,
        ["Global.mattermost"] = 32,
        ["Global.rocketChat"] = 28,
        ["Global.telegram"] = 24,
        ["Global.webex"] = 25,
        ["GlobalHttpConfig.enableHttp2"] = 25,
        ["GlobalHttpConfig.noProxy"] = 26,
        ["GlobalHttpConfig.proxyConnectHeader"] = 26,
        ["GlobalHttpConfig.proxyFromEnvironment"] = 26,
        ["HttpConfig.enableHttp2"] = 25,
        ["HttpConfig.noProxy"] = 26,
        ["HttpConfig.proxyConnectHeader"] = 26,
        ["HttpConfig.proxyFromEnvironment"] = 26,
        ["MsteamsConfig.summary"] = 27,
        ["Oauth2.noProxy"] = 25,
        ["Oauth2.proxyConnectHeader"] = 25,
        ["Oauth2.proxyFromEnvironment"] = 25,
        ["Oauth2.proxyUrl"] = 25,
        ["OpsgenieConfig.actions"] = 24,
        ["OpsgenieConfig.entity"] = 24,
        ["OpsgenieConfig.updateAlerts"] = 24,
        ["OpsgenieConfigV1beta1.actions"] = 24,
        ["OpsgenieConfigV1beta1.entity"] = 24,
        ["PagerdutyConfig.source"] = 25,
        ["PagerdutyConfig.timeout"] = 30,
        ["PushoverConfig.device"] = 26,
        ["PushoverConfig.monospace"] = 29,
        ["PushoverConfig.tokenFile"] = 26,
        ["PushoverConfig.ttl"] = 27,
        ["PushoverConfig.userKeyFile"] = 26,
        ["Receiver.discordConfigs"] = 25,
        ["Receiver.msteamsConfigs"] = 26,
        ["Receiver.msteamsv2Configs"] = 28,
        ["Receiver.rocketchatConfigs"] = 28,
        ["Receiver.snsConfigs"] = 23,
        ["Receiver.telegramConfigs"] = 24,
        ["Receiver.webexConfigs"] = 25,
        ["Route.activeTimeIntervals"] = 24,
        ["Sigv4.externalId"] = 33,
        ["SlackConfig.messageText"] = 31,
        ["SlackConfig.timeout"] = 30,
        ["SlackConfig.updateMessage"] = 32,
        ["Smtp.forceImplicitTLS"] = 31,
        ["Smtp.tlsConfig"] = 28,
        ["SnsConfig.useAWSHTTPClient"] = 33,
        ["TelegramConfig.botTokenFile"] = 26,
        ["TelegramConfig.messageThreadID"] = 28,
        ["TlsConfig.maxVersion"] = 25,
        ["TlsConfig.minVersion"] = 25,
        ["WebhookConfig.payload"] = 32,
        ["WebhookConfig.timeout"] = 28,
    }.ToFrozenDictionary(StringComparer.Ordinal);

    /// <summary>
    /// Returns the first Alertmanager version that supports a field. Returns null if every supported Alertmanager version has the field, or
    /// if the first version is unknown.
    /// </summary>
    public static AlertmanagerVersion? FindMinVersion(string type, string field) =>
        FirstMinorVersionsByField.TryGetValue($"{type}.{field}", out var minor) ? new(0, minor, 0) : null;
}
