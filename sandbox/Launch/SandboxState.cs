using System.Globalization;
using System.Text.Json;

namespace GitOpsOperator.Sandbox.Launch;

/// <summary>The contents of sandbox.json, which other commands read to find a running sandbox.</summary>
/// <param name="Pid">The PID of the inner process, as seen from outside the sandbox.</param>
/// <param name="Started">The start time of that process in clock ticks. It detects whether the PID has been reused.</param>
internal sealed record SandboxState(
    int Pid,
    string Started,
    string ControlSocket,
    string InsideKubeconfig,
    string Binaries,
    string? Git,
    string? GitInside
)
{
    private const string FileName = "sandbox.json";
    private static readonly JsonSerializerOptions Format = new() { WriteIndented = true };

    public static string PathIn(string directory) => Path.Combine(directory, FileName);

    /// <param name="git">The Git server's URL outside the sandbox, or null if no repositories are served.</param>
    public static SandboxState Of(int pid, string controlSocket, string insideKubeconfig, string binaries, string? git) =>
        new(
            pid,
            StartTime(pid) ?? throw new InvalidOperationException($"process {pid} has exited"),
            controlSocket,
            insideKubeconfig,
            binaries,
            git,
            git is null ? null : SandboxInside.GitAddress
        );

    /// <summary>Writes the file atomically, so that readers never see partial content.</summary>
    public void Write(string directory)
    {
        var beside = PathIn(directory) + ".new";
        File.WriteAllText(beside, JsonSerializer.Serialize(this, Format));
        File.Move(beside, PathIn(directory), overwrite: true);
    }

    /// <summary>Returns the state of the sandbox in a directory, or null if no sandbox is running there.</summary>
    public static SandboxState? Running(string directory)
    {
        var path = PathIn(directory);
        if (!File.Exists(path))
        {
            return null;
        }

        var state = JsonSerializer.Deserialize<SandboxState>(File.ReadAllText(path));
        return state is not null && StartTime(state.Pid) == state.Started ? state : null;
    }

    private static string? StartTime(int pid)
    {
        var path = string.Create(CultureInfo.InvariantCulture, $"/proc/{pid}/stat");
        if (!File.Exists(path))
        {
            return null;
        }

        // The process name in parentheses can contain spaces. The start time is field 22, which is the 20th field after the name.
        var text = File.ReadAllText(path);
        return text[(text.LastIndexOf(')') + 2)..].Split(' ')[19];
    }
}
