namespace GitOpsOperator.Sandbox.Binaries;

/// <summary>
/// Presents a local .NET program as the image that its Dockerfile would build. The executable is in <c>/app</c> and has the image's name.
/// The tag is ignored.
/// </summary>
internal static class ProgramImage
{
    /// <summary>The image name of the sandbox program itself.</summary>
    public const string Own = "gitops-sandbox";

    private const string Folder = "/app";

    /// <summary>Replaces the image's /usr/bin, because a container's /usr is the machine's own and is read-only.</summary>
    private const string ToolsFolder = "/opt/image/bin";

    /// <param name="folder">The directory that contains the program and its dependencies.</param>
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

    /// <summary>Returns the .NET root directory, which contains <c>shared/</c> and is three levels above the core library.</summary>
    private static string RuntimeFolder() =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(typeof(object).Assembly.Location)!, "..", "..", ".."));
}
