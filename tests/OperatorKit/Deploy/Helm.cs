using GitOpsOperator.OperatorKit.Tools;

namespace GitOpsOperator.OperatorKit.Deploy;

/// <summary>Runs the Helm versions that <c>scripts/binaries.sh</c> downloads. Skips the test if the requested version is missing.</summary>
internal static class Helm
{
    public const string Oldest = "helm3";
    public const string Newest = "helm";

    public static Task<(int Code, string Text)> TryAsync(CancellationToken cancellationToken, params string[] arguments) =>
        TryAsync(Newest, cancellationToken, arguments);

    public static Task<(int Code, string Text)> TryAsync(string release, CancellationToken cancellationToken, params string[] arguments)
    {
        var program = Path.Combine(Binaries.Folder, "tools", release);
        Assert.SkipUnless(File.Exists(program), $"{program} is missing; `scripts/binaries.sh helm` fetches it, or says why it cannot");
        return Programs.RunAsync(program, arguments, "", cancellationToken);
    }

    /// <summary>Runs Helm and returns its output. Fails the test if Helm fails.</summary>
    public static Task<string> RunAsync(CancellationToken cancellationToken, params string[] arguments) =>
        RunAsync(Newest, cancellationToken, arguments);

    /// <inheritdoc cref="RunAsync(CancellationToken, string[])"/>
    public static async Task<string> RunAsync(string release, CancellationToken cancellationToken, params string[] arguments)
    {
        var (code, text) = await TryAsync(release, cancellationToken, arguments);
        Assert.True(code == 0, $"{release} {string.Join(' ', arguments)}: {text}");
        return text;
    }
}
