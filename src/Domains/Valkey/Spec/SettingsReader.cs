using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Valkey.Spec;

/// <summary>Reads <c>spec.config</c>. A member cannot start with an invalid setting, so each value is checked in advance.</summary>
internal sealed class SettingsReader
{
    private readonly Fields? _config;
    private readonly Dictionary<string, string> _values = [];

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

    public ServerSettings ReadLiveSettings(ResourceRequirements resources)
    {
        var limit = resources.Limits.TryGetValue("memory", out var memory) ? memory.Units : 0;
        var maxMemory = _values.GetValueOrDefault(ServerSettings.MaxMemory);
        if (limit > 0 && maxMemory is not null && ServerSettings.ParseMaxMemory(maxMemory) >= limit)
        {
            var message = $"must be below the memory limit of {memory}. Omit it to use 60% of the limit";
            _config!.AddError(ServerSettings.MaxMemory, message, ValkeyFields.Config);
        }

        var defaults = ServerSettings.Create(_ => null).WithMaxMemory(maxMemory ?? $"{limit * 60 / 100}").ListValues().ToDictionary();
        var settings = ServerSettings.Create(name => _values.GetValueOrDefault(name) ?? defaults.GetValueOrDefault(name));
        if (
            _values.TryGetValue(ServerSettings.Backlog, out var backlog)
            && ServerSettings.ParseMaxMemory(backlog) > settings.GetMaxMemory() / 4
        )
        {
            _config!.AddError(
                ServerSettings.Backlog,
                "the backlog counts toward maxmemory. Use at most a quarter of it",
                ValkeyFields.Config
            );
        }

        return settings;
    }

    /// <summary>Returns null if all settings that need a restart have their defaults.</summary>
    public ServerSettings? ReadStartSettings()
    {
        var text = string.Concat(
            from setting in SettingDefinition.All
            let value = _values.GetValueOrDefault(setting.Name, setting.Default)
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
        var error = setting.Kind switch
        {
            SettingKind.Owned => $"cannot be set, because {setting.Default}. Remove the setting",
            SettingKind.Fixed when setting.Name == "appendonly" && value != setting.Default =>
                "cannot be set. For a cache that writes no files, set storage: {ephemeral: true, persistence: false} instead",
            SettingKind.Fixed when value != setting.Default =>
                $"must be \"{setting.Default}\", because restarts and failovers depend on it. Remove the setting",
            _ when value is null => $"invalid value: found {node.Description}. {setting.Format.Advice}",
            _ when _values.ContainsKey(setting.Name) => $"{setting.Name} is already set under another name. Remove one of the two",
            _ => null,
        };
        if (error is not null)
        {
            config.AddError(name, error, ValkeyFields.Config);
            return;
        }

        _values[setting.Name] = value!;
        if (FindLikelyMistake(setting.Name, value!) is { } warning)
        {
            config.Warn(name, warning, ValkeyFields.Config);
        }
    }

    private static string? FindLikelyMistake(string name, string value) =>
        name switch
        {
            "notify-keyspace-events" when value.Length > 0 && (value.All("KE".Contains) || !value.Any("KE".Contains)) =>
                "the server publishes no event without both a channel type (K or E) and a class. For expiry events, use Ex",
            ServerSettings.MaxMemory when ServerSettings.ParseMaxMemory(value) < 1 << 20 =>
                "an empty server already uses more memory. Add a unit, as in 100mb",
            _ => null,
        };
}
