namespace GitOpsOperator.Operator.Configuration;

/// <summary>A file that the configuration names and that is not there.</summary>
internal static class MissingFile
{
    /// <summary>Folder in which Kubernetes mounts Secrets. What lies there can be read in the operator's pod alone.</summary>
    private const string Mounts = "/var/run/secrets/";

    private const string Problem = " does not exist";

    public static string Error(string option, string path) => $"{option}: {path}{Problem}";

    /// <summary>Returns whether an error has the form of <see cref="Error"/>, with or without advice after a semicolon.</summary>
    public static bool Matches(string error) =>
        error.EndsWith(Problem, StringComparison.Ordinal) || error.Contains($"{Problem};", StringComparison.Ordinal);

    /// <summary>Returns whether an error is about a file of the operator's pod.</summary>
    public static bool IsOfPod(string error) => error.Contains($": {Mounts}", StringComparison.Ordinal);
}
