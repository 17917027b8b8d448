using GitOpsOperator.OperatorKit.Tools;

namespace GitOpsOperator.OperatorKit.Deploy;

/// <summary>Runs the kubectl that <c>scripts/binaries.sh</c> downloads.</summary>
internal static class Kubectl
{
    /// <summary>Runs kubectl and returns its output. Fails the test if kubectl fails.</summary>
    public static async Task<string> RunAsync(CancellationToken cancellationToken, params string[] arguments)
    {
        var program = Binaries.Kubectl;
        Assert.True(File.Exists(program), $"{program} is missing; run `make binaries`");
        var (code, text) = await Programs.RunAsync(program, arguments, "", cancellationToken);
        Assert.True(code == 0, $"kubectl {string.Join(' ', arguments)}: {text}");
        return text;
    }
}
