using System.Globalization;
using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Reconcile.Modules;
using YamlDotNet.Core;
using YamlDotNet.Serialization;
using YamlDotNet.Serialization.NamingConventions;
using YamlDotNet.Serialization.NodeDeserializers;
using YamlDotNet.Serialization.ObjectFactories;

namespace GitOpsOperator.Operator.Configuration;

/// <summary>
/// Reads the configuration from a YAML file. Environment variables override the file, and command-line flags override both. The variables
/// are <c>GITOPS_OPERATOR_ID</c>, <c>GITOPS_OPERATOR_KUBECONFIG</c>, <c>GITOPS_OPERATOR_STATE_DIRECTORY</c>, <c>GITOPS_OPERATOR_ADDRESS</c>
/// and <c>GITOPS_OPERATOR_SHARD</c>.
/// </summary>
public static class ConfigurationReader
{
    private const int MaxFile = 256 * 1024;

    /// <param name="override">Applies the command's flags.</param>
    /// <exception cref="ConfigurationException">The configuration is invalid. The exception lists all errors.</exception>
    public static OperatorConfiguration Read(string path, Func<string, string?> environment, Action<OperatorConfiguration> @override) =>
        Read(path, environment, @override, Modules.Create);

    /// <param name="modules">Creates the module for each workload type. Each module may have its own section in the file.</param>
    /// <param name="isOutside">
    /// True if the caller runs outside the operator's pod. Such a caller may not have the files that are mounted into the pod.
    /// </param>
    internal static OperatorConfiguration Read(
        string path,
        Func<string, string?> environment,
        Action<OperatorConfiguration> @override,
        ModuleFactory modules,
        bool isOutside = false
    )
    {
        var configuration = Parse(path, modules);
        CheckLists(configuration, path);
        return Finish(configuration, path, environment, @override, mayBeMissing: file => isOutside && file.IsMountedInPod);
    }

    /// <summary>Reads the configuration for an offline command. Referenced files, such as tokens and keys, do not have to exist.</summary>
    /// <exception cref="ConfigurationException">The configuration has an error other than a missing file.</exception>
    internal static OperatorConfiguration ReadWithoutCredentials(string path, Func<string, string?> environment, ModuleFactory modules)
    {
        var configuration = Parse(path, modules);
        CheckLists(configuration, path);
        return Finish(configuration, path, environment, _ => { }, mayBeMissing: _ => true);
    }

    /// <summary>
    /// Works like <see cref="Read(string, Func{string, string?}, Action{OperatorConfiguration})"/>, but uses fallback settings for the
    /// options that the file omits.
    /// </summary>
    /// <param name="path">The configuration file, or null if there is no file.</param>
    /// <param name="settings">The fallback settings, as YAML in the format of the file. Unknown options are ignored.</param>
    /// <param name="differing">Receives the paths of the options whose values differ between the file and the fallback settings.</param>
    /// <param name="isWhole">True to validate the merged configuration, so that a missing required option is an error.</param>
    internal static OperatorConfiguration ReadOver(
        string? path,
        string settings,
        ICollection<string> differing,
        Func<string, string?> environment,
        Action<OperatorConfiguration> @override,
        ModuleFactory modules,
        bool isWhole = true
    )
    {
        if (path is not null)
        {
            // Parse the file before merging it with the fallback settings, so that errors report the file's own line numbers.
            CheckLists(Parse(path, modules), path);
        }

        var below = SettingsTree.Read(settings);
        var merged = path is null ? below : SettingsTree.Lay(SettingsTree.Read(File.ReadAllText(path)), below, differing);
        var configuration =
            ReaderOf(modules, isStrict: false).Deserialize<OperatorConfiguration?>(SettingsTree.Write(merged)) ?? new(modules());
        if (path is not null && isWhole)
        {
            return Finish(configuration, path, environment, @override, mayBeMissing: file => file.IsMountedInPod);
        }

        Override(configuration, environment);
        @override(configuration);
        return configuration;
    }

    private static void CheckLists(OperatorConfiguration configuration, string path)
    {
        var empty = configuration
            .Modules.Select(module => module.Options)
            .OfType<DomainOptions>()
            .SelectMany(domain => EmptyValues.InLists(domain.Values, $"{domain.Section}."))
            .Concat(EmptyValues.InLists(configuration))
            .ToList();
        if (empty.Count > 0)
        {
            throw new ConfigurationException([.. empty.Select(error => $"{path}: {error}")]);
        }
    }

    /// <summary>Applies environment variables and flags, and then validates the resulting configuration.</summary>
    private static OperatorConfiguration Finish(
        OperatorConfiguration configuration,
        string path,
        Func<string, string?> environment,
        Action<OperatorConfiguration> @override,
        Func<ReferencedFile, bool> mayBeMissing
    )
    {
        configuration.File = path;
        Override(configuration, environment);
        @override(configuration);

        var errors = ConfigurationValidation
            .Errors(configuration)
            .Concat(ReferencedFile.FindMissing(configuration).Where(file => !mayBeMissing(file)).Select(file => file.MissingError))
            .Select(error => $"{path}: {error}")
            .ToList();
        return errors.Count == 0 ? configuration : throw new ConfigurationException(errors);
    }

    /// <summary>Applies the environment variables to a configuration.</summary>
    internal static void Override(OperatorConfiguration configuration, Func<string, string?> environment)
    {
        configuration.OperatorId = Read("GITOPS_OPERATOR_ID") ?? configuration.OperatorId;
        configuration.Kubeconfig = Read("GITOPS_OPERATOR_KUBECONFIG") ?? configuration.Kubeconfig;
        configuration.StateDirectory = Read("GITOPS_OPERATOR_STATE_DIRECTORY") ?? configuration.StateDirectory;
        configuration.Http.Address = Read("GITOPS_OPERATOR_ADDRESS") ?? configuration.Http.Address;
        if (Read("GITOPS_OPERATOR_SHARD") is { } text)
        {
            configuration.Shard = Shard.TryParse(text, out var shard)
                ? new() { Index = shard.Index, Of = shard.Of }
                : throw new ConfigurationException([$"GITOPS_OPERATOR_SHARD: invalid value '{text}'. Use INDEX/OF, such as 0/3"]);
        }

        string? Read(string name) => EnvironmentSetting.NonEmpty(environment(name));
    }

    private static OperatorConfiguration Parse(string path, ModuleFactory modules)
    {
        var file = new FileInfo(path);
        if (!file.Exists)
        {
            throw new ConfigurationException([$"{path} does not exist. Specify the configuration file with --config"]);
        }

        if (file.Length > MaxFile)
        {
            throw new ConfigurationException([$"{path} is too large ({file.Length} bytes). The limit is {MaxFile} bytes"]);
        }

        try
        {
            var text = File.ReadAllText(path);
            var configuration = ReaderOf(modules, isStrict: true).Deserialize<OperatorConfiguration?>(text) ?? new(modules());
            configuration.FileText = text;
            return configuration;
        }
        catch (YamlException error)
        {
            var cause = error.InnerException is YamlException or FormatException ? error.InnerException.Message : error.Message;
            throw new ConfigurationException([
                string.Create(CultureInfo.InvariantCulture, $"{path}:{error.Start.Line}:{error.Start.Column}: {cause}"),
            ]);
        }
    }

    /// <param name="isStrict">True to reject unknown options.</param>
    private static IDeserializer ReaderOf(ModuleFactory modules, bool isStrict)
    {
        var builder = new DeserializerBuilder()
            .WithNamingConvention(CamelCaseNamingConvention.Instance)
            .WithDuplicateKeyChecking()
            .WithTypeConverter(new DurationConverter())
            .WithNodeDeserializer(inner => new ExplainingValueDeserializer(inner), where => where.InsteadOf<ScalarNodeDeserializer>())
            .WithNodeDeserializer(new ExplainingValueDeserializer.Forms(), where => where.OnTop())
            .WithObjectFactory(new ConfigurationFactory(modules));
        return isStrict
            ? builder.WithTypeInspector(inner => new OptionSuggestingInspector(Sections(inner))).Build()
            : builder.WithTypeInspector(Sections).IgnoreUnmatchedProperties().Build();

        ITypeInspector Sections(ITypeInspector inner) => new EmptyValues(new DomainSections(inner, modules));
    }

    /// <summary>
    /// Passes the workload modules to the constructor of the root configuration object. The default factory creates all other types.
    /// </summary>
    private sealed class ConfigurationFactory(ModuleFactory modules) : ObjectFactoryBase
    {
        private readonly DefaultObjectFactory _others = new();

        public override object Create(Type type) =>
            type == typeof(OperatorConfiguration) ? new OperatorConfiguration(modules()) : _others.Create(type);
    }
}
