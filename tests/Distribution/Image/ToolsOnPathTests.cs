namespace GitOpsOperator.Distribution.Tests.Image;

/// <summary>Other tests would not notice a missing kustomize, because the operator falls back to kubectl.</summary>
[Tier(Tier.Test)]
public sealed class ToolsOnPathTests
{
    [Fact]
    public void Test_process_has_kustomize_on_its_path()
    {
        var folders = Environment.GetEnvironmentVariable("PATH")!.Split(Path.PathSeparator);

        Assert.Contains(folders, folder => File.Exists(Path.Combine(folder, "kustomize")));
    }
}
