namespace GitOpsOperator.Demo;

/// <summary>The executables that a demo starts.</summary>
/// <param name="Operator">The path of the operator. In the sandbox, its folder serves as the image of the operator's pods.</param>
/// <param name="Sandbox">The path of the sandbox.</param>
public sealed record DemoPrograms(string Operator, string Sandbox)
{
    public const string OperatorName = "gitops-operator";
    public const string SandboxName = "gitops-sandbox";

    /// <summary>Combines the given operator with the sandbox that was built together with the demo.</summary>
    public static DemoPrograms With(string @operator) =>
        new(Path.GetFullPath(@operator), Path.Combine(AppContext.BaseDirectory, SandboxName));

    /// <summary>The operator and the sandbox in the demo's own folder. <c>TEST_OPERATOR</c> selects another operator build.</summary>
    public static DemoPrograms Beside { get; } =
        With(Environment.GetEnvironmentVariable("TEST_OPERATOR") ?? Path.Combine(AppContext.BaseDirectory, OperatorName));

    /// <summary>The value of the sandbox's <c>--image</c> flag that maps the operator's image to its folder.</summary>
    internal string OperatorImage => $"{OperatorName}={Path.GetDirectoryName(Operator)}";
}
