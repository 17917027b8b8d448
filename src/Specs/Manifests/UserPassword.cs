namespace GitOpsOperator.Specs.Manifests;

/// <summary>The location of the password with which a database user logs in.</summary>
/// <param name="PreviousKey">The key of a second password that is accepted during a rotation, or null if the server has only one.</param>
public sealed record UserPassword(string User, string Secret, string Key, string? PreviousKey = null);
