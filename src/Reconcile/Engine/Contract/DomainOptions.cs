namespace GitOpsOperator.Reconcile.Engine.Contract;

/// <summary>A section of the operator's configuration.</summary>
/// <param name="Section">The section's top-level key in the configuration file.</param>
/// <param name="Values">The object that the section is bound to. Its properties define the options and their defaults.</param>
public sealed record DomainOptions(string Section, object Values)
{
    /// <summary>
    /// Returns the validation errors of the bound values. Each error starts with the option's name, as in <c>image: …</c>.
    /// </summary>
    public Func<IEnumerable<string>> ListErrors { get; init; } = () => [];

    /// <summary>
    /// Returns the RBAC files in <c>deploy/</c> that are needed for the configured options. These files grant additional permissions.
    /// </summary>
    public Func<IEnumerable<string>> ListAdditionalRoles { get; init; } = () => [];

    /// <summary>
    /// The Boolean options that a plan treats as enabled if the operator's configuration is unknown. The configuration is unknown if
    /// neither a configuration file nor a running operator is available. In that case, the plan assumes that the user intends to apply
    /// every manifest.
    /// </summary>
    public ImmutableArray<string> OptionsAssumedEnabled { get; init; } = [];
}
