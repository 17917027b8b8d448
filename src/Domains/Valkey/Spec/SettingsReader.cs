using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Valkey.Spec;

/// <summary>Reads <c>spec.config</c>. A member cannot start with an invalid setting, so each value is checked in advance.</summary>
internal sealed class SettingsReader
{
    private readonly Fields? _config;
    private readonly Dictionary<string, string> _valueByName = [];

    public SettingsReader(Fields? config)
    {
        _config = config;
        foreach (var (key, value) in config?.Mapping.Entries ?? [])
        {
            ReadSetting(config!, key.Text, value);
        }

        config?.Ignore(SettingDefinition.All.Where(setting => setting.Kind != SettingKind.Owned).Select(setting => setting.Name));
        config?.ReportUnknownFields();
    }

    public ServerSettings ReadAndValidateRuntimeSettings(ResourceRequirements resources, TimeSpan failoverDelay)
    {
        var memoryLimitBytes = resources.Limits.TryGetValue("memory", out var memory) ? memory.Units : 0;
        var configuredMaxMemory = _valueByName.GetValueOrDefault(ServerSettings.MaxMemory);
        if (
            memoryLimitBytes > 0
            && configuredMaxMemory is not null
            && ServerSettings.ParseMaxMemory(configuredMaxMemory) >= memoryLimitBytes
        )
        {
            var message = $"must be below the memory limit of {memory}. Omit it to use 60% of the limit";
            _config!.AddError(ServerSettings.MaxMemory, message, ValkeyFields.Config);
        }

        // The default leaves room for writing snapshots and for a replication buffer of up to 25% of the memory limit.
        const int DefaultMaxMemoryPercent = 60;
        var effectiveMaxMemory = configuredMaxMemory ?? $"{memoryLimitBytes * DefaultMaxMemoryPercent / 100}";
        var defaults = ServerSettings.CreateDefaults(failoverDelay).WithMaxMemory(effectiveMaxMemory).ListValues().ToDictionary();
        var settings = ServerSettings.Create(name => _valueByName.GetValueOrDefault(name) ?? defaults.GetValueOrDefault(name));
        if (
            _valueByName.TryGetValue(ServerSettings.Backlog, out var backlog)
            && ServerSettings.ParseMaxMemory(backlog) > settings.GetMaxMemory() / 4
        )
        {
            _config!.AddError(
                ServerSettings.Backlog,
                "the backlog counts toward maxmemory. Use at most a quarter of it",
                ValkeyFields.Config
            );
        }

        return _valueByName.ContainsKey(ServerSettings.ExpireEffort) ? settings : settings.WithDefaultExpireEffort();
    }

    /// <summary>Returns null if all settings that need a restart have their defaults.</summary>
    public ServerSettings? ReadStartSettings()
    {
        var text = string.Concat(
            from setting in SettingDefinition.All
            let value = _valueByName.GetValueOrDefault(setting.Name, setting.Default)
            where setting.Kind == SettingKind.Restart && value != setting.Default
            select $"{setting.Name} {value}\n"
        );
        return text.Length == 0 ? null : new(text);
    }

    private void ReadSetting(Fields config, string name, YamlNode node)
    {
        if (SettingDefinition.Find(name) is not { } setting)
        {
            return;
        }

        config.Ignore([name]);
        var value = node is YamlScalar { Type: not ScalarType.Null } scalar ? setting.Format.Normalize(scalar.Text) : null;
        if (FindReservedSettingError(setting, value) is { } error)
        {
            config.AddError(name, error, ValkeyFields.Config);
        }
        else if (value is null)
        {
            config.AddError(name, $"invalid value: found {node.Description}. {setting.Format.Advice}", ValkeyFields.Config);
        }
        else if (!_valueByName.TryAdd(setting.Name, value))
        {
            config.AddError(name, $"{setting.Name} is already set under another name. Remove one of the two", ValkeyFields.Config);
        }
        else if (FindLikelyMistake(setting.Name, value) is { } warning)
        {
            config.Warn(name, warning, ValkeyFields.Config);
        }
    }

    private static string? FindReservedSettingError(SettingDefinition setting, string? value) =>
        setting.Kind switch
        {
            SettingKind.Owned => $"cannot be set, because {setting.Default}. Remove the setting",
            SettingKind.Fixed when setting.Name == "appendonly" && value != setting.Default =>
                "cannot be set. For a cache that writes no files, set storage: {ephemeral: true, persistence: false} instead",
            SettingKind.Fixed when value != setting.Default =>
                $"must be \"{setting.Default}\", because restarts and failovers depend on it. Remove the setting",
            _ => null,
        };

    private static string? FindLikelyMistake(string name, string value)
    {
        if (name == "notify-keyspace-events" && value.Length > 0)
        {
            var hasChannelType = value.Any(flag => flag is 'K' or 'E');
            var hasEventClass = value.Any(flag => flag is not ('K' or 'E'));
            return hasChannelType && hasEventClass
                ? null
                : "the server publishes no event without both a channel type (K or E) and a class. For expiry events, use Ex";
        }

        const long Mebibyte = 1 << 20;
        var isTinyMaxMemory = name == ServerSettings.MaxMemory && ServerSettings.ParseMaxMemory(value) < Mebibyte;
        return isTinyMaxMemory ? "an empty server already uses more memory. Add a unit, as in 100mb" : null;
    }
}
