using System.Globalization;

namespace GitOpsOperator.EndToEnd.Tests.Operations;

/// <summary>
/// Runs two operators that share an operator ID but use separate Leases, so both are active. Their repositories declare the same cluster
/// with three and five members, respectively.
/// </summary>
public sealed class TwoOperatorsTests
{
    private const string ClientFile = "clusters/orders.yaml";

    /// <summary>The time during which the cluster must not change. It covers several polls of each operator.</summary>
    private static readonly TimeSpan Watched = TimeSpan.FromSeconds(60);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Conflicting_operators_both_report_the_conflict_and_stop_changing_the_cluster()
    {
        await SandboxSupport.SkipUnlessAvailableAsync();
        var folder = Directory.CreateTempSubdirectory("two-operators-").FullName;
        await using (
            var environment = await SandboxEnvironment.StartAsync(
                new(DemoPrograms.Beside, Path.Combine(folder, "environment"), Binaries.Folder, null) { Deploy = Checkout.Deploy },
                _ => { },
                Token
            )
        )
        {
            await ContendAsync(environment, folder);
        }

        Directory.Delete(folder, recursive: true);
    }

    private static async Task ContendAsync(SandboxEnvironment environment, string folder)
    {
        var three = await CloneAsync(environment.Git, environment.Repository, Path.Combine(folder, "three"));
        await three.PushAsync("Three members", Token);
        environment.StartOperator();
        await UntilAsync(three, "three members", status => status is { Phase: "Converged", HealthyVoters: 3 });
        await environment.TakeCertificatesAsync(Token);
        await environment.StartWriterAsync(Token);

        var repository = Path.Combine(Path.GetDirectoryName(environment.Repository)!, "others.git");
        await BareRepository.CreateAsync(repository, Token);
        var five = await CloneAsync(new(environment.Git, "others.git"), repository, Path.Combine(folder, "five"));
        await five.ReplaceAsync(ClientFile, "size: 3", "size: 5", Token);
        await five.PushAsync("Five members", Token);
        var startedAt = EtcdRun.Now();
        await using var second = await environment.StartSecondOperatorAsync(
            first =>
                first
                    .Replace("/state\n", "/state-2\n", StringComparison.Ordinal)
                    .Replace("/recording.jsonl", "/recording-2.jsonl", StringComparison.Ordinal)
                    // The second operator is configured as if the repository had moved, but the first operator is still running.
                    .Replace(
                        $"url: {environment.GitInside}",
                        $"url: {environment.GitInside.Replace("/clusters.git", "/others.git", StringComparison.Ordinal)}\n"
                            + $"    formerUrls: [\"{environment.GitInside}\"]",
                        StringComparison.Ordinal
                    )
                    .Replace("kubeconfig-operator", Path.Combine("sandbox", "kubeconfig-inside"), StringComparison.Ordinal)
                    .Replace("leaderElection:\n", "leaderElection:\n  name: another-lease\n", StringComparison.Ordinal),
            _ => { },
            Token
        );

        foreach (var clone in new[] { three, five })
        {
            var blockedStatus = await UntilAsync(clone, "the other operator", status => status.Blocked?.Rule == "other-operator");
            TestContext.Current.TestOutputHelper?.WriteLine(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"after {(EtcdRun.Now() - startedAt) / 1000} s: {blockedStatus.Blocked!.Reason}"
                )
            );
        }

        var before = await SeenAsync(environment);
        await Task.Delay(Watched, Token);
        Assert.Equal(before, await SeenAsync(environment));
        Assert.True(second.Running, "the second operator has ended");
        var (nothingLost, account) = await environment.VerifyAsync(Token);
        TestContext.Current.TestOutputHelper?.WriteLine(account);
        Assert.True(nothingLost, account);
    }

    private static async Task<DesiredStateClone> CloneAsync(Uri remote, string repository, string folder)
    {
        var clone = await DesiredStateClone.CreateAsync(folder, remote, repository, Checkout.Example, DemoContext.StatusBranch, Token);
        await clone.UseEtcdAsync(Binaries.Etcd(Binaries.Newest), Token);
        return clone;
    }

    private static async Task<StatusFile> UntilAsync(DesiredStateClone clone, string expected, Func<StatusFile, bool> holds)
    {
        var text = await Eventually.ReturnsAsync(
            () => clone.StatusAsync(DemoContext.StatusPath, Token),
            text => text is not null && holds(StatusFile.Parse(text)),
            text => $"{clone.Folder}: no word in git of {expected}\n{text}",
            Token
        );
        return StatusFile.Parse(text!);
    }

    /// <summary>
    /// Returns the state that an operator could change: the identity and generation of each object, and the contents of the record.
    /// </summary>
    private static Task<string> SeenAsync(SandboxEnvironment environment) =>
        environment.KubectlAsync(
            [
                "get",
                "statefulsets,pods,persistentvolumeclaims,services,poddisruptionbudgets,configmaps",
                "-o",
                "jsonpath={range .items[*]}{.kind}/{.metadata.name} {.metadata.uid} {.metadata.generation} {.data}{\"\\n\"}{end}",
            ],
            Token
        );
}
