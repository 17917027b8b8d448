namespace GitOpsOperator.Operator.Configuration.Reading;

/// <summary>
/// Marks an optional security section that must not be disabled by accident. If the section's key has no value in the YAML file, the
/// section still counts as present. As a result, validation reports the section's required options as missing.
/// </summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class PresentWhenEmptyAttribute : Attribute;
