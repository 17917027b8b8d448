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
/// A configuration is a YAML file, over which environment variables (<c>GITOPS_OPERATOR_ID</c>, <c>GITOPS_OPERATOR_KUBECONFIG</c>,
/// <c>GITOPS_OPERATOR_STATE_DIRECTORY</c>, <c>GITOPS_OPERATOR_ADDRESS</c>, <c>GITOPS_OPERATOR_SHARD</c>) are laid, over which flags are
/// laid.
/// </summary>
public static class ConfigurationReader
{
    private const int MaxFile = 256 * 1024;

    /// <param name="override">Applies the command's flags.</param>
    /// <exception cref="ConfigurationException">With everything that is wrong.</exception>
    public static OperatorConfiguration Read(string path, Func<string, string?> environment, Action<OperatorConfiguration> @override) =>
        Read(path, environment, @override, Modules.Create);

    /// <param name="modules">The domains, of which each may have a section.</param>
    /// <param name="isOutside">Files of the operator's pod may be missing: somebody looks at its configuration from elsewhere.</param>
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
        return Finish(configuration, path, environment, @override, isIgnored: error => isOutside && MissingFile.IsOfPod(error));
    }

    /// <summary>Reads a configuration for a command that connects to nothing, so the files that it names do not have to exist.</summary>
    /// <exception cref="ConfigurationException">The configuration has other errors.</exception>
    internal static OperatorConfiguration ReadWithoutCredentials(string path, Func<string, string?> environment, ModuleFactory modules)
    {
        var configuration = Parse(path, modules);
        CheckLists(configuration, path);
        return Finish(configuration, path, environment, _ => { }, isIgnored: MissingFile.Matches);
    }

    /// <summary>
    /// As <see cref="Read(string, Func{string, string?}, Action{OperatorConfiguration})"/>, where the file need not say everything.
    /// </summary>
    /// <param name="path">Null where there is no file.</param>
    /// <param name="settings">What holds where the file says nothing, as YAML of the same form. Unknown options are ignored.</param>
    /// <param name="differing">Gets the options of which the file says something else, by their paths.</param>
    /// <param name="isWhole">What is missing now is an error.</param>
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
            // By itself first, so that errors name its lines.
            CheckLists(Parse(path, modules), path);
        }

        var below = SettingsTree.Read(settings);
        var merged = path is null ? below : SettingsTree.Lay(SettingsTree.Read(File.ReadAllText(path)), below, differing);
        var configuration =
            ReaderOf(modules, isStrict: false).Deserialize<OperatorConfiguration?>(SettingsTree.Write(merged)) ?? new(modules());
        if (path is not null && isWhole)
        {
            return Finish(configuration, path, environment, @override, isIgnored: MissingFile.IsOfPod);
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

    /// <summary>Lays environment and flags over what was read, and checks the whole.</summary>
    private static OperatorConfiguration Finish(
        OperatorConfiguration configuration,
        string path,
        Func<string, string?> environment,
        Action<OperatorConfiguration> @override,
        Func<string, bool> isIgnored
    )
    {
        configuration.File = path;
        Override(configuration, environment);
        @override(configuration);

        var errors = ConfigurationValidation
            .Errors(configuration)
            .Where(error => !isIgnored(error))
            .Select(error => $"{path}: {error}")
            .ToList();
        return errors.Count == 0 ? configuration : throw new ConfigurationException(errors);
    }

    /// <summary>Lays what the environment says over a configuration.</summary>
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
                : throw new ConfigurationException([$"GITOPS_OPERATOR_SHARD: '{text}' is not INDEX/OF, such as 0/3"]);
        }

        string? Read(string name) => EnvironmentSetting.NonEmpty(environment(name));
    }

    private static OperatorConfiguration Parse(string path, ModuleFactory modules)
    {
        var file = new FileInfo(path);
        if (!file.Exists)
        {
            throw new ConfigurationException([$"{path} does not exist; name the configuration file with --config"]);
        }

        if (file.Length > MaxFile)
        {
            throw new ConfigurationException([$"{path} has {file.Length} bytes; a configuration has {MaxFile} at most"]);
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

    /// <param name="isStrict">An option that is not known is an error.</param>
    private static IDeserializer ReaderOf(ModuleFactory modules, bool isStrict)
    {
        var builder = new DeserializerBuilder()
            .WithNamingConvention(CamelCaseNamingConvention.Instance)
            .WithDuplicateKeyChecking()
            .WithTypeConverter(new DurationConverter())
            .WithNodeDeserializer(inner => new ExplainedValues(inner), where => where.InsteadOf<ScalarNodeDeserializer>())
            .WithNodeDeserializer(new ExplainedValues.Forms(), where => where.OnTop())
            .WithObjectFactory(new ConfigurationFactory(modules));
        return isStrict
            ? builder.WithTypeInspector(inner => new OptionSuggestingInspector(Sections(inner))).Build()
            : builder.WithTypeInspector(Sections).IgnoreUnmatchedProperties().Build();

        ITypeInspector Sections(ITypeInspector inner) => new EmptyValues(new DomainSections(inner, modules));
    }

    /// <summary>Makes the root with the program's modules, and everything else as ever.</summary>
    private sealed class ConfigurationFactory(ModuleFactory modules) : ObjectFactoryBase
    {
        private readonly DefaultObjectFactory _others = new();

        public override object Create(Type type) =>
            type == typeof(OperatorConfiguration) ? new OperatorConfiguration(modules()) : _others.Create(type);
    }
}
