namespace GitOpsOperator.Sandbox.Api;

/// <summary>The options of a write request.</summary>
/// <param name="Manager">The fieldManager parameter. It defaults to the program name in the User-Agent header.</param>
/// <param name="Subresource">"status", "scale", or empty for the main resource.</param>
internal sealed record WriteOptions(
    string Manager,
    string Subresource = "",
    bool DryRun = false,
    bool Force = false,
    FieldValidation Validation = FieldValidation.Ignore
);

internal enum FieldValidation
{
    Ignore,
    Warn,
    Strict,
}

/// <param name="Warnings">The messages to return in Warning headers.</param>
internal sealed record WriteResult(StoredObject Object, bool Created, IReadOnlyList<string> Warnings);
