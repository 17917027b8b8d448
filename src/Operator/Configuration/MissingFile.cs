namespace GitOpsOperator.Operator.Configuration;

/// <summary>Creates and recognizes the validation error for a configured file that does not exist.</summary>
internal static class MissingFile
{
    /// <summary>The directory in which Kubernetes mounts Secrets. Its files are readable only inside the operator's pod.</summary>
    private const string Mounts = "/var/run/secrets/";

    private const string Problem = " does not exist";

    public static string Error(string option, string path) => $"{option}: {path}{Problem}";

    /// <summary>
    /// Returns true if a validation error was created by <see cref="Error"/>. The message may have additional advice after a semicolon.
    /// </summary>
    public static bool Matches(string error) =>
        error.EndsWith(Problem, StringComparison.Ordinal) || error.Contains($"{Problem};", StringComparison.Ordinal);

    /// <summary>Returns whether an error refers to a file that is mounted into the operator's pod.</summary>
    public static bool IsOfPod(string error) => error.Contains($": {Mounts}", StringComparison.Ordinal);
}
