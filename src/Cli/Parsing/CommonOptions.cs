namespace GitOpsOperator.Cli.Parsing;

internal static class CommonOptions
{
    public static Option<string> AddOutputOption(this Command command, params string[] moreFormats)
    {
        string[] formats = ["text", "json", .. moreFormats];
        var option = command.AddOption<string>("--output", $"Output format: {string.Join(", ", formats)}", "-o");
        option.AcceptOnlyFromAmong(formats);
        return option.WithDefault(() => "text");
    }

    public static void AddColorOption(this OperatorCommand command)
    {
        const string Help = "When to use color: always, never or auto. With auto, terminal output is colored unless NO_COLOR is set";
        var option = command.AddOption<string>("--color", Help).WithDefault(() => "auto");
        option.AcceptOnlyFromAmong("always", "never", "auto");
        command.OpenTerminal = parsed =>
            new(parsed.InvocationConfiguration) { Colors = new(IsColorEnabled(parsed.GetRequiredValue(option))) };
    }

    private static bool IsColorEnabled(string mode) =>
        mode == "auto" ? ShouldUseColors(isTerminal: !Console.IsOutputRedirected, Environment.GetEnvironmentVariable) : mode == "always";

    /// <summary>
    /// Returns whether <c>--color auto</c> enables colors. The terminal must support colors, and the <c>NO_COLOR</c> variable must be empty
    /// or unset (https://no-color.org).
    /// </summary>
    public static bool ShouldUseColors(bool isTerminal, Func<string, string?> getVariable) =>
        isTerminal && string.IsNullOrEmpty(getVariable("NO_COLOR")) && getVariable("TERM") != "dumb";

    /// <summary>
    /// Adds <c>--kubeconfig</c>, unless another group of options has added it. If the flag is omitted, the value is null and the caller
    /// must check <c>GITOPS_OPERATOR_KUBECONFIG</c>.
    /// </summary>
    public static Option<string?> AddKubeconfig(this Command command) =>
        command.GetOrAddOption(
            "--kubeconfig",
            "Path to the kubeconfig file (env: GITOPS_OPERATOR_KUBECONFIG). Defaults to KUBECONFIG or ~/.kube/config, "
                + "with the pod's service account as a fallback"
        );

    public static Option<string?> AddContext(this Command command) =>
        command.GetOrAddOption("--context", "Kubeconfig context. Defaults to the current context");

    public static Option<TimeSpan> AddQueryTimeout(this Command command) =>
        command.AddTimeout(KubernetesAccess.Timeout, "How long to wait for a response");

    public static Option<string?> AddNamespaceOption(this Command command) =>
        command.AddOption<string?>(
            "--namespace",
            "Namespace of the cluster. For a running cluster, KIND/NAME defaults to the namespace of the kubeconfig context",
            "-n"
        );

    public static Option<TimeSpan> AddTimeout(
        this Command command,
        TimeSpan defaultTimeout,
        string description,
        string name = "--timeout"
    ) => command.AddOption(TimeoutOption.Create(name, description, defaultTimeout));

    private static Option<string?> GetOrAddOption(this Command command, string name, string description) =>
        (Option<string?>?)command.Options.FirstOrDefault(option => option.Name == name) ?? command.AddOption<string?>(name, description);
}
