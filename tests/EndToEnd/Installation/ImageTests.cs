using GitOpsOperator.TestKit.Image;

namespace GitOpsOperator.EndToEnd.Tests.Installation;

/// <summary>
/// Runs an operator that can access only the files in its image. The test covers the full path from a commit to running members and back to
/// the status in Git.
/// </summary>
public sealed class ImageTests
{
    private const string Overlay = """
        resources: [orders.yaml]
        patches:
          - target: {kind: EtcdCluster}
            patch: "- {op: replace, path: /spec/size, value: 3}"
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Operator_image_creates_a_cluster_and_applies_a_Kustomize_patch_after_a_restart()
    {
        await using var image = new ImageRoot();
        await image.InitializeAsync();
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), Token, image: image);

        await run.ResizeAsync(1, Token);
        await run.KillOperatorAsync();
        run.StartOperator();
        var patched = await run.CommitFileAsync("kustomization.yaml", Overlay, Token);
        await run.ConvergedAsync(patched, 3, Token);

        Assert.Equal(3, (await run.MembersAsync(Token)).Count);
        await run.KeptItsPlansAsync(Token);
    }
}
