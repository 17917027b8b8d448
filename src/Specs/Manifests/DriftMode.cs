using System.Text.Json.Serialization;

namespace GitOpsOperator.Specs.Manifests;

/// <summary>Specifies how the operator handles changes to the live cluster that were not made through Git.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<DriftMode>))]
public enum DriftMode
{
    /// <summary>The operator restores the state that Git defines.</summary>
    Correct,

    /// <summary>The operator reports drift but does not correct it. Changes in Git are still applied.</summary>
    Report,
}
