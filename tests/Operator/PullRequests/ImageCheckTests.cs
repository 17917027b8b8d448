using GitOpsOperator.Operator.Planning;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Sync.Charts;
using GitOpsOperator.TestKit.Charts;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Operator.Tests.PullRequests;

public sealed class ImageCheckTests
{
    private readonly FakeTimeProvider _time = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public void Tests_run_with_the_lookup_turned_off() => Assert.False(new OperatorConfiguration().ImageLookup.IsActive);

    [Fact]
    public async Task Hanging_registry_delays_a_review_by_two_seconds_in_total()
    {
        await using var server = await ChartRepositoryServer.StartAsync();
        var response = new TaskCompletionSource();
        server.Routes["/v2/app/manifests/1"] = server.Routes["/v2/app/manifests/2"] = context =>
        {
            context.Response.ContentType = ChartRepositoryServer.ImageType;
            return response.Task;
        };
        var app = $"{new Uri(server.Origin).Authority}/app";
        using var registries = new ImageRegistries([new($"oci+{server.Origin}")], new Dictionary<string, string>(), _time);
        await registries.LookUpAsync($"{app}:typo");
        var check = new ImageCheck(new(registries), _time);

        var firstCheck = check.CheckAsync(Draft($"{app}:1", $"{app}:typo"), Token);
        _time.Advance(TimeSpan.FromSeconds(2));
        var (first, second) = (await firstCheck, await check.CheckAsync(Draft($"{app}:2"), Token));
        response.SetResult();

        Assert.Equal(EffectKind.AtRisk, Assert.Single(first.Effects).Kind);
        Assert.Equal($"whether image {app}:1 exists: the registry did not respond within 2 s", Assert.Single(first.NotChecked));
        Assert.Single(second.NotChecked);
        var nextReview = await new ImageCheck(new(registries), _time).CheckAsync(Draft($"{app}:1"), Token);
        Assert.Empty(nextReview.NotChecked);
    }

    [Fact]
    public async Task Absent_lookup_is_a_skipped_check_for_each_new_image()
    {
        var check = new ImageCheck(new(null, "turned off"), _time);

        Assert.Equal("whether image a exists: turned off", Assert.Single((await check.CheckAsync(Draft("a"), Token)).NotChecked));
        Assert.Empty((await check.CheckAsync(Draft(), Token)).NotChecked);
    }

    private static PlanDraft Draft(params string[] images)
    {
        var plan = PlanForecast.CreateEmpty(new("etcd", "shop", "main"), source: "", "c0ffee", noun: "pod");
        return new(plan, [new() { NewImages = [.. images] }]);
    }
}
