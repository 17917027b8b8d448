namespace GitOpsOperator.Sandbox.Binaries;

/// <summary>A .NET program of this machine as the image that its Dockerfile makes of it, whatever its tag: in <c>/app</c>, under the
/// image's name.</summary>
internal static class ProgramImage
{
    /// <summary>This very program's.</summary>
    public const string Own = "gitops-sandbox";

    private const string Folder = "/app";

    /// <summary>Replaces the image's /usr/bin, because a container's /usr is the machine's own and is read-only.</summary>
    private const string ToolsFolder = "/opt/image/bin";

    /// <param name="folder">Where the program lies, with all that it needs.</param>
    /// <param name="kustomize">The fetched kustomize program. If it exists, the container finds it on the PATH.</param>
    public static ImageContent Content(string name, string folder, string kustomize)
    {
        var files = new Dictionary<string, string> { [Folder] = folder };
        var runtime = RuntimeFolder();
        if (!runtime.StartsWith("/usr/", StringComparison.Ordinal))
        {
            files[runtime] = runtime;
        }

        if (File.Exists(kustomize))
        {
            files[$"{ToolsFolder}/kustomize"] = kustomize;
        }

        var environment = new Dictionary<string, string>
        {
            // A program that is not self-contained uses the sandbox's .NET runtime.
            ["DOTNET_ROOT"] = runtime,
            ["PATH"] = $"{ToolsFolder}:{ImageContent.DefaultPath}",
        };
        return new(files, environment, [$"{Folder}/{name}"], []);
    }

    /// <summary>The folder with <c>shared/</c> of .NET, three above the core library; of a program that is whole in itself, its own
    /// folder.</summary>
    private static string RuntimeFolder() =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(typeof(object).Assembly.Location)!, "..", "..", ".."));
}
