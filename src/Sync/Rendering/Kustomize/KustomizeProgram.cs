namespace GitOpsOperator.Sync.Rendering.Kustomize;

/// <summary>Runs <c>kustomize build</c> without network access, within limits on CPU time, memory and output size.</summary>
/// <param name="candidates">Paths or names of programs, in order of preference.</param>
/// <param name="alternative">Ends the advice to install a program.</param>
internal sealed class KustomizeProgram(string[] candidates, string alternative = "")
{
    private readonly IsolatedProgram _program = new("kustomize", candidates)
    {
        MissingMessage = $"neither kustomize nor kubectl is on the PATH. Install one of them{alternative}",
    };

    public static KustomizeProgram FromPath(string alternative = "") => new(["kustomize", "kubectl"], alternative);

    public int Runs => _program.Runs;

    /// <param name="folder">The folder with the top-level kustomization.</param>
    public ProgramExit Run(string folder, string outputFile, BuildBudget budget)
    {
        var exit = _program
            .RunAsync(
                command =>
                    command with
                    {
                        Arguments = [Path.GetFileName(command.Program) == "kubectl" ? "kustomize" : "build", ".", "--output", outputFile],
                        WorkingDirectory = folder,
                    },
                budget,
                CancellationToken.None
            )
            .GetAwaiter()
            .GetResult();
        var isOutputTooLarge = File.Exists(outputFile) && new FileInfo(outputFile).Length >= budget.Limits.MaxTotalBytes;
        return isOutputTooLarge
            ? ProgramExit.CreateAborted(
                $"the output exceeds {budget.Limits.MaxTotalBytes} bytes. Split the build, or raise limits.maxTotalBytes"
            )
            : exit;
    }
}
