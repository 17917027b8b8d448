using GitOpsOperator.TestKit.Runs;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>
/// Searches for random scenarios that do not converge to the state in Git, and shrinks each failing scenario. After you have found the
/// cause of a failure, add its scenario to the <c>days</c> folder.
/// </summary>
[Tier(Tier.Storm)]
public sealed class RandomScenarioTests(ITestOutputHelper output)
{
    private const int Runs = 300;
    private const int MaxDisplayed = 8;

    [Fact]
    public void Random_commits_can_always_be_reverted()
    {
        var first = TestSeed.Choose();
        var documents = EtcdManifests.Generator();
        var broken = new Dictionary<string, string>(StringComparer.Ordinal);
        for (var seed = first; seed < first + Runs && broken.Count < MaxDisplayed; seed++)
        {
            TestContext.Current.CancellationToken.ThrowIfCancellationRequested();
            var day = RandomScenarios.Create(seed, documents);
            if (day.Live() is { } how && broken.TryAdd(RandomScenarios.GetKind(how), ""))
            {
                var (shortest, reason) = RandomScenarios.Shrink(day, how);
                broken[RandomScenarios.GetKind(how)] = $"TEST_SEED={seed}\n{shortest}\n\n{reason}";
                output.WriteLine(broken[RandomScenarios.GetKind(how)]);
            }
        }

        Assert.True(broken.Count == 0, string.Join("\n\n", broken.Values));
    }
}
