using System.ComponentModel;
using GitOpsOperator.Specs.Processes;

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
        var program = ProgramFile.Find("ssh-keygen")
            ?? throw new IOException("cannot create or verify signatures: ssh-keygen was not found in PATH. Install the OpenSSH client");
        var command = new ChildCommand(program, ["-Y", .. arguments])
        {
            Input = input,
            Timeout = Deadline,

            // ssh-keygen reads the validity period of an allowed signer in the local time zone.
            InheritedVariables = ["TZ"],
        };
        try
        {
            var exit = await ChildProcess.RunAsync(command, cancellationToken);
            if (exit.ExceededLimit is not null)
            {
                throw new IOException($"cannot create or verify a signature: ssh-keygen timed out after {Deadline.TotalSeconds} s");
            }

            return new(Succeeded: exit.ExitCode == 0, exit.Output, exit.Errors);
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
