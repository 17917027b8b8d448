using System.CommandLine;
using GitOpsOperator.Operator.Configuration;

namespace GitOpsOperator.Operator.Commands;

/// <summary>Defines the flags that locate and override a command's configuration.</summary>
internal sealed class ConfigurationOptions(ModuleFactory modules)
{
    private readonly Option<string> _config = new("--config", "-c")
    {
        Description = "Path to the YAML configuration file (env: GITOPS_OPERATOR_CONFIG)",
        DefaultValueFactory = _ => EnvironmentSetting.Read("GITOPS_OPERATOR_CONFIG") ?? "/etc/gitops-operator/config.yaml",
    };

    private readonly Option<string?> _kubeconfig = Kubeconfig();

    private readonly Option<string?> _context = Context();

    private readonly Option<string?> _stateDirectory = new("--state-directory")
    {
        Description = "Directory in which to store Git mirrors (env: GITOPS_OPERATOR_STATE_DIRECTORY)",
    };

    /// <summary>
    /// Creates the <c>--kubeconfig</c> option. If the flag is omitted, the value is null and the caller must check
    /// <c>GITOPS_OPERATOR_KUBECONFIG</c>.
    /// </summary>
    public static Option<string?> Kubeconfig() =>
        new("--kubeconfig")
        {
            Description =
                "Path to the kubeconfig file (env: GITOPS_OPERATOR_KUBECONFIG). Defaults to KUBECONFIG or ~/.kube/config, "
                + "with the pod's service account as a fallback",
        };

    public static Option<string?> Context() => new("--context") { Description = "Kubeconfig context. Defaults to the current context" };

    public void AddTo(Command command)
    {
        command.Options.Add(_config);
        command.Options.Add(_kubeconfig);
        command.Options.Add(_context);
        command.Options.Add(_stateDirectory);
    }

    public string PathIn(ParseResult parsed) => parsed.GetRequiredValue(_config);

    /// <param name="isOutside">
    /// True if the command runs outside the operator's pod, where mounted files may be missing. See <see cref="ConfigurationReader"/>.
    /// </param>
    public OperatorConfiguration Read(ParseResult parsed, bool isOutside = false) =>
        ConfigurationReader.Read(
            PathIn(parsed),
            Environment.GetEnvironmentVariable,
            configuration => Override(configuration, parsed),
            modules,
            isOutside
        );

    /// <summary>
    /// Reads an optional configuration file. Uses the defaults if no file is specified and the default file does not exist.
    /// </summary>
    /// <inheritdoc cref="Read"/>
    public OperatorConfiguration ReadIfThere(ParseResult parsed, bool isOutside) =>
        IsThere(parsed) ? Read(parsed, isOutside) : ReadOver(parsed, "", []);

    /// <summary>Reads an optional configuration file and uses fallback settings for the options that the file omits.</summary>
    /// <param name="settings">
    /// The fallback settings. See <see cref="ConfigurationReader.ReadOver"/> for this parameter and for <paramref name="differing"/>.
    /// </param>
    /// <param name="isWhole">True to validate the merged configuration, so that a missing required option is an error.</param>
    public OperatorConfiguration ReadOver(ParseResult parsed, string settings, ICollection<string> differing, bool isWhole = true) =>
        ConfigurationReader.ReadOver(
            IsThere(parsed) ? PathIn(parsed) : null,
            settings,
            differing,
            Environment.GetEnvironmentVariable,
            configuration => Override(configuration, parsed),
            modules,
            isWhole
        );

    /// <summary>Returns whether a flag or an environment variable specifies a configuration file.</summary>
    public bool IsNamed(ParseResult parsed) => parsed.GetResult(_config) is { Implicit: false } || IsInEnvironment;

    /// <summary>Returns whether a configuration file is specified or exists at the default path.</summary>
    public bool IsThere(ParseResult parsed) => IsNamed(parsed) || File.Exists(PathIn(parsed));

    /// <summary>Returns whether a configuration file exists and contains the given section.</summary>
    public bool HasConfiguredSection(ParseResult parsed, string section) =>
        IsThere(parsed) && SettingsTree.Has(SettingsTree.Read(File.ReadAllText(PathIn(parsed))), section);

    private static bool IsInEnvironment => EnvironmentSetting.Read("GITOPS_OPERATOR_CONFIG") is not null;

    private void Override(OperatorConfiguration configuration, ParseResult parsed)
    {
        configuration.Kubeconfig = parsed.GetValue(_kubeconfig) ?? configuration.Kubeconfig;
        configuration.Context = parsed.GetValue(_context);
        configuration.StateDirectory = parsed.GetValue(_stateDirectory) ?? configuration.StateDirectory;
    }
}
