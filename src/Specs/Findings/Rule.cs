namespace GitOpsOperator.Specs.Findings;

/// <param name="Id">The stable kebab-case ID, which is shown in brackets at the end of a finding.</param>
/// <param name="Meaning">A one-line description for the documentation.</param>
public sealed record Rule(string Id, string Meaning);
