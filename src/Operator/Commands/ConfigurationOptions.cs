using System.CommandLine;
using GitOpsOperator.Operator.Configuration;

namespace GitOpsOperator.Operator.Commands;

/// <summary>The flags by which a command finds its configuration.</summary>
internal sealed class ConfigurationOptions(ModuleFactory modules)
{
    private readonly Option<string> _config = new("--config", "-c")
    {
        Description = "Configuration file (YAML). Also: GITOPS_OPERATOR_CONFIG",
        DefaultValueFactory = _ => EnvironmentSetting.Read("GITOPS_OPERATOR_CONFIG") ?? "/etc/gitops-operator/config.yaml",
    };

    private readonly Option<string?> _kubeconfig = Kubeconfig();

    private readonly Option<string?> _context = Context();

    private readonly Option<string?> _stateDirectory = new("--state-directory")
    {
        Description = "Folder for mirrors of repositories. Also: GITOPS_OPERATOR_STATE_DIRECTORY",
    };

    /// <summary>How the cluster is reached. Null where nothing is said; the environment's word is for who reads it.</summary>
    public static Option<string?> Kubeconfig() =>
        new("--kubeconfig")
        {
            Description =
                "Kubeconfig file; default: KUBECONFIG or ~/.kube/config, else the pod's service account. Also: GITOPS_OPERATOR_KUBECONFIG",
        };

    public static Option<string?> Context() => new("--context") { Description = "Context of the kubeconfig; default: its current one" };

    public void AddTo(Command command)
    {
        command.Options.Add(_config);
        command.Options.Add(_kubeconfig);
        command.Options.Add(_context);
        command.Options.Add(_stateDirectory);
    }

    public string PathIn(ParseResult parsed) => parsed.GetRequiredValue(_config);

    /// <param name="isOutside">As <see cref="ConfigurationReader"/> has it.</param>
    public OperatorConfiguration Read(ParseResult parsed, bool isOutside = false) =>
        ConfigurationReader.Read(
            PathIn(parsed),
            Environment.GetEnvironmentVariable,
            configuration => Override(configuration, parsed),
            modules,
            isOutside
        );

    /// <summary>For commands that can do without: where nobody names a file and there is none, all is as by default.</summary>
    /// <inheritdoc cref="Read"/>
    public OperatorConfiguration ReadIfThere(ParseResult parsed, bool isOutside) =>
        IsThere(parsed) ? Read(parsed, isOutside) : ReadOver(parsed, "", []);

    /// <summary>
    /// For commands that can do without a file: reads what one says, where there is one, over settings that hold otherwise.
    /// </summary>
    /// <param name="settings">As <see cref="ConfigurationReader.ReadOver"/> has it, and so is <paramref name="differing"/>.</param>
    /// <param name="isWhole">Nothing else says what is missing, so that this is an error.</param>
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

    /// <summary>Whether somebody names a file.</summary>
    public bool IsNamed(ParseResult parsed) => parsed.GetResult(_config) is { Implicit: false } || IsInEnvironment;

    /// <summary>Whether somebody names a file, or there is one at the usual place.</summary>
    public bool IsThere(ParseResult parsed) => IsNamed(parsed) || File.Exists(PathIn(parsed));

    /// <summary>Whether there is a file with a section.</summary>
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
