using System.Text.Json;

namespace GitOpsOperator.Sandbox.Launch;

/// <summary>The options that the outer process passes to the inner process in a single command-line argument.</summary>
/// <param name="Programs">See <see cref="SandboxOptions.Programs"/>.</param>
/// <param name="Reach">Maps each port in <see cref="SandboxOptions.Reach"/> to the Unix socket that forwards to it.</param>
internal sealed record InsideOptions(
    string Directory,
    string Binaries,
    string ControlSocket,
    int OutsideApiPort,
    TimeSpan ProjectionDelay,
    string? Repositories,
    string? KubeAssets,
    IReadOnlyDictionary<int, string> Reach,
    IReadOnlyDictionary<string, string> Programs,
    DelayRange StartDelay,
    DelayRange StorageDelay,
    DelayRange AddressSilence
)
{
    /// <inheritdoc cref="SandboxOptions.NameDelay"/>
    public TimeSpan NameDelay { get; init; }

    public string InsideKubeconfig => Path.Combine(Directory, "kubeconfig-inside");

    public string OutsideKubeconfig => Path.Combine(Directory, "kubeconfig");

    public string ToArgument() => JsonSerializer.Serialize(this);

    public static InsideOptions Parse(string argument) =>
        JsonSerializer.Deserialize<InsideOptions>(argument) ?? throw new FormatException("missing options for the sandbox's inner process");
}
