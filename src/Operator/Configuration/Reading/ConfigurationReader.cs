using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Operator.Configuration.Reading;

/// <summary>
/// Reads the configuration from a YAML file. Environment variables override the file, and command-line flags override both. The variables
/// are <c>GITOPS_OPERATOR_ID</c>, <c>GITOPS_OPERATOR_KUBECONFIG</c>, <c>GITOPS_OPERATOR_STATE_DIRECTORY</c>, <c>GITOPS_OPERATOR_ADDRESS</c>
/// and <c>GITOPS_OPERATOR_SHARD</c>.
/// </summary>
public static class ConfigurationReader
{
    private const int MaxFileBytes = 256 * 1024;

    private static readonly ReadingLimits Limits = new() { NodesPerDocument = 1_000_000 };

    /// <param name="override">Applies the command's flags.</param>
    /// <exception cref="ConfigurationException">The configuration is invalid. The exception lists all errors.</exception>
    public static OperatorConfiguration Read(string path, Func<string, string?> environment, Action<OperatorConfiguration> @override) =>
        Read(path, environment, @override, Modules.Create);

    /// <param name="modules">Creates the module for each workload type. Each module may have its own section in the file.</param>
    /// <param name="isOutsidePod">
    /// True if the caller runs outside the operator's pod. Such a caller may not have the files that are mounted into the pod.
    /// </param>
    internal static OperatorConfiguration Read(
        string path,
        Func<string, string?> environment,
        Action<OperatorConfiguration> @override,
        ModuleFactory modules,
        bool isOutsidePod = false
    ) => OverrideAndValidate(Load(path, modules), path, environment, @override, mayBeMissing: file => isOutsidePod && file.IsMountedInPod);

    /// <summary>Reads the configuration for an offline command. Referenced files, such as tokens and keys, do not have to exist.</summary>
    /// <exception cref="ConfigurationException">The configuration has an error other than a missing file.</exception>
    internal static OperatorConfiguration ReadWithoutCredentials(string path, Func<string, string?> environment, ModuleFactory modules) =>
        OverrideAndValidate(Load(path, modules), path, environment, _ => { }, mayBeMissing: _ => true);

    /// <summary>
    /// Works like <see cref="Read(string, Func{string, string?}, Action{OperatorConfiguration})"/>, but uses fallback settings for the
    /// options that the file omits.
    /// </summary>
    /// <param name="path">The configuration file, or null if there is no file.</param>
    /// <param name="fallbackYaml">The fallback settings, as YAML in the format of the file. Unknown options are ignored.</param>
    /// <param name="differingPaths">
    /// Receives the paths of the options whose values differ between the file and the fallback settings.
    /// </param>
    /// <param name="shouldValidate">True to validate the merged configuration, so that a missing required option is an error.</param>
    internal static OperatorConfiguration ReadWithFallback(
        string? path,
        string fallbackYaml,
        ICollection<string> differingPaths,
        Func<string, string?> environment,
        Action<OperatorConfiguration> @override,
        ModuleFactory modules,
        bool shouldValidate = true
    )
    {
        // Only the fallback settings may have unknown options, so the file is first checked on its own.
        var fileSettings = path is null ? null : Load(path, modules).FileContent;
        var fallbackSettings = ParseYaml("the operator's settings", fallbackYaml) as YamlMapping;
        var effectiveSettings =
            fileSettings is not null && fallbackSettings is not null
                ? SettingsTree.Merge(fileSettings, fallbackSettings, differingPaths)
                : fileSettings ?? fallbackSettings;

        var configuration = ConfigurationBinder.Bind(effectiveSettings, modules, isStrict: false);
        if (path is not null && shouldValidate)
        {
            configuration.IsReadOnly = true;
            return OverrideAndValidate(configuration, path, environment, @override, mayBeMissing: file => file.IsMountedInPod);
        }

        ApplyEnvironment(configuration, environment);
        @override(configuration);
        return configuration;
    }

    private static OperatorConfiguration OverrideAndValidate(
        OperatorConfiguration configuration,
        string path,
        Func<string, string?> environment,
        Action<OperatorConfiguration> @override,
        Func<ReferencedFile, bool> mayBeMissing
    )
    {
        configuration.File = path;
        ApplyEnvironment(configuration, environment);
        @override(configuration);

        var missingFiles = ReferencedFile.ListMissingFiles(configuration).Where(file => !mayBeMissing(file));
        var errors = ConfigurationValidation
            .Validate(configuration)
            .Concat(missingFiles.Select(file => file.MissingError))
            .Select(error => $"{path}: {error}")
            .ToList();
        return errors.Count == 0 ? configuration : throw new ConfigurationException(errors);
    }

    internal static void ApplyEnvironment(OperatorConfiguration configuration, Func<string, string?> environment)
    {
        string? ReadVariable(string name) => EnvironmentSetting.ToNullIfEmpty(environment(name));

        configuration.OperatorId = ReadVariable("GITOPS_OPERATOR_ID") ?? configuration.OperatorId;
        configuration.Kubeconfig = ReadVariable("GITOPS_OPERATOR_KUBECONFIG") ?? configuration.Kubeconfig;
        configuration.StateDirectory = ReadVariable("GITOPS_OPERATOR_STATE_DIRECTORY") ?? configuration.StateDirectory;
        configuration.Http.Address = ReadVariable("GITOPS_OPERATOR_ADDRESS") ?? configuration.Http.Address;
        if (ReadVariable("GITOPS_OPERATOR_SHARD") is { } shardText)
        {
            configuration.Shard = Shard.TryParse(shardText, out var shard)
                ? new() { Index = shard.Index, Of = shard.Of }
                : throw new ConfigurationException([$"GITOPS_OPERATOR_SHARD: invalid value '{shardText}'. Use INDEX/OF, such as 0/3"]);
        }
    }

    /// <summary>Reads only the file, without environment variables and without validating the values.</summary>
    /// <exception cref="ConfigurationException">The file has a syntax error, an unknown option or a wrong type.</exception>
    internal static OperatorConfiguration Load(string path, ModuleFactory modules)
    {
        var file = new FileInfo(path);
        if (!file.Exists)
        {
            throw new ConfigurationException([$"{path} does not exist. Specify the configuration file with --config"]);
        }

        if (file.Length > MaxFileBytes)
        {
            throw new ConfigurationException([$"{path} is too large ({file.Length} bytes). The limit is {MaxFileBytes} bytes"]);
        }

        var root = ParseYaml(path, File.ReadAllText(path));
        var configuration = ConfigurationBinder.Bind(root, modules, isStrict: true);
        configuration.FileContent = root as YamlMapping;
        return configuration;
    }

    private static YamlNode? ParseYaml(string path, string yaml)
    {
        var document = YamlDocument.ReadConfiguration(path, yaml, Limits);
        var errors = document
            .Findings.ListFindings(null, Limits.FindingsPerDocument)
            .Select(finding => $"{finding.Location}: {finding.Message}")
            .ToList();
        if (DocumentSplitter.Split(yaml) is [_, var secondDocument, ..])
        {
            errors.Add($"{path}:{secondDocument.FirstLine}:1: the file has a second YAML document. Put all options into one document");
        }

        return errors.Count == 0 ? document.Root : throw new ConfigurationException(errors);
    }
}
