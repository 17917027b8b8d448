namespace GitOpsOperator.TestKit.GitHub;

/// <summary>
/// Loads GitHub's OpenAPI description, which make github-api fetches. If the file is missing, the tests that need it are skipped with
/// an explanation.
/// </summary>
public static class PublishedDescription
{
    public const string Skipped =
        "GitHub's description of its API is not here: run make github-api, or name a copy of api.github.com.json in "
        + "GITOPS_GITHUB_OPENAPI";

    private static readonly Lazy<OpenApiDescription?> Loaded = new(() =>
        Path is { } path ? new OpenApiDescription(JsonDocument.Parse(File.ReadAllBytes(path)).RootElement) : null
    );

    public static bool Exists => Path is not null;

    public static OpenApiDescription Value => Loaded.Value ?? throw new InvalidOperationException(Skipped);

    private static string? Path
    {
        get
        {
            if (Environment.GetEnvironmentVariable("GITOPS_GITHUB_OPENAPI") is { Length: > 0 } named)
            {
                return named;
            }

            var folder = System.IO.Path.Combine(Checkout.Root, ".cache", "github-api");
            return Directory.Exists(folder)
                ? Directory.EnumerateFiles(folder, "api.github.com.json", SearchOption.AllDirectories).Order().LastOrDefault()
                : null;
        }
    }
}
