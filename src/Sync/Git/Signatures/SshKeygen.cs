using System.ComponentModel;
using System.Diagnostics;

namespace GitOpsOperator.Sync.Git.Signatures;

/// <summary>Runs <c>ssh-keygen</c> to create and verify signatures, without access to the user's SSH agent.</summary>
internal static class SshKeygen
{
    /// <summary>The signature namespace that Git uses. A signature that was made for another namespace is invalid.</summary>
    public const string SignatureNamespace = "git";

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(20);

    /// <param name="arguments">The arguments that follow <c>-Y</c>.</param>
    /// <exception cref="IOException">The program failed to start or timed out.</exception>
    public static async Task<SshKeygenResult> RunAsync(string[] arguments, string input, CancellationToken cancellationToken)
    {
        using var process = Start(["-Y", .. arguments]);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(Deadline);
        try
        {
            // Dispose the readers explicitly, because disposing a Process leaves their pipes open.
            using var output = process.StandardOutput;
            using var errors = process.StandardError;
            var outputTask = output.ReadToEndAsync(deadline.Token);
            var errorTask = errors.ReadToEndAsync(deadline.Token);
            await WriteInputAsync(process.StandardInput, input, deadline.Token);
            await process.WaitForExitAsync(deadline.Token);
            return new(process.ExitCode == 0, await outputTask, await errorTask);
        }
        catch (OperationCanceledException)
        {
            process.Kill();
            cancellationToken.ThrowIfCancellationRequested();
            throw new IOException($"cannot create or verify a signature: ssh-keygen timed out after {Deadline.TotalSeconds} s");
        }
    }

    private static async Task WriteInputAsync(StreamWriter input, string text, CancellationToken cancellationToken)
    {
        try
        {
            await using (input)
            {
                await input.WriteAsync(text.AsMemory(), cancellationToken);
            }
        }
        catch (IOException)
        {
            // The process exited before it read all of its input. The exit code reports the result.
        }
    }

    private static Process Start(string[] arguments)
    {
        var program =
            ProgramFile.Find("ssh-keygen")
            ?? throw new IOException("cannot create or verify signatures: ssh-keygen was not found in PATH. Install the OpenSSH client");
        var startInfo = new ProcessStartInfo(program, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        startInfo.Environment.Remove("SSH_AUTH_SOCK");
        try
        {
            return Process.Start(startInfo) ?? throw new IOException("cannot start ssh-keygen to create or verify a signature");
        }
        catch (Win32Exception exception)
        {
            throw new IOException($"cannot start ssh-keygen to create or verify a signature: {exception.Message}", exception);
        }
    }
}

internal sealed record SshKeygenResult(bool Succeeded, string Output, string Errors)
{
    /// <summary>
    /// The last line of the error output. If the cause is a user ID that is missing from <c>/etc/passwd</c>, the text also suggests a fix.
    /// </summary>
    public string Reason
    {
        get
        {
            var line = Redaction.Sanitize(Errors.Trim().Split('\n')[^1]);
            return UnknownUser.IsReportedIn(line) ? $"{line}. {UnknownUser.Remedy}" : line;
        }
    }
}
