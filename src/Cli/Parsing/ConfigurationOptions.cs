using GitOpsOperator.Operator.Configuration.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Cli.Parsing;

internal sealed class ConfigurationOptions(Command command, ModuleFactory modules)
{
    private readonly Option<string> _config = command
        .AddOption<string>("--config", "Path to the YAML configuration file (env: GITOPS_OPERATOR_CONFIG)", "-c")
        .WithDefault(() => PathInEnvironment ?? "/etc/gitops-operator/config.yaml");

    private readonly Option<string?> _kubeconfig = command.AddKubeconfig();
    private readonly Option<string?> _context = command.AddContext();

    private readonly Option<string?> _stateDirectory = command.AddOption<string?>(
        "--state-directory",
        "Directory in which to store Git mirrors (env: GITOPS_OPERATOR_STATE_DIRECTORY)"
    );

    private static string? PathInEnvironment => EnvironmentSetting.Read("GITOPS_OPERATOR_CONFIG");

    public string GetPath(ParseResult parsed) => parsed.GetRequiredValue(_config);

    /// <param name="isOutsidePod">
    /// True if the command runs outside the operator's pod, where mounted files may be missing. See <see cref="ConfigurationReader"/>.
    /// </param>
    public OperatorConfiguration Read(ParseResult parsed, bool isOutsidePod = false) =>
        ConfigurationReader.Read(GetPath(parsed), Environment.GetEnvironmentVariable, CreateOverrideAction(parsed), modules, isOutsidePod);

    /// <summary>
    /// Reads an optional configuration file. Uses the defaults if no file is specified and the default file does not exist.
    /// </summary>
    /// <inheritdoc cref="Read"/>
    public OperatorConfiguration ReadIfExists(ParseResult parsed, bool isOutsidePod) =>
        HasFile(parsed) ? Read(parsed, isOutsidePod) : ReadWithFallback(parsed, fallbackYaml: "", differingKeys: []);

    /// <param name="fallbackYaml">
    /// The fallback settings. See <see cref="ConfigurationReader.ReadWithFallback"/> for this parameter and for
    /// <paramref name="differingKeys"/>.
    /// </param>
    /// <param name="requireComplete">True to validate the merged configuration, so that a missing required option is an error.</param>
    public OperatorConfiguration ReadWithFallback(
        ParseResult parsed,
        string fallbackYaml,
        ICollection<string> differingKeys,
        bool requireComplete = true
    ) =>
        ConfigurationReader.ReadWithFallback(
            HasFile(parsed) ? GetPath(parsed) : null,
            fallbackYaml,
            differingKeys,
            Environment.GetEnvironmentVariable,
            CreateOverrideAction(parsed),
            modules,
            requireComplete
        );

    public bool IsSpecified(ParseResult parsed) => parsed.GetResult(_config) is { Implicit: false } || PathInEnvironment is not null;

    public bool HasFile(ParseResult parsed) => IsSpecified(parsed) || File.Exists(GetPath(parsed));

    public bool HasConfiguredSection(ParseResult parsed, string section) =>
        HasFile(parsed) && ConfigurationReader.Load(GetPath(parsed), modules).FileContent?[section] is YamlMapping;

    private Action<OperatorConfiguration> CreateOverrideAction(ParseResult parsed) =>
        configuration =>
        {
            configuration.Kubeconfig = parsed.GetValue(_kubeconfig) ?? configuration.Kubeconfig;
            configuration.Context = parsed.GetValue(_context);
            configuration.StateDirectory = parsed.GetValue(_stateDirectory) ?? configuration.StateDirectory;
        };
}
