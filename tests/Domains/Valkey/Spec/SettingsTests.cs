using static GitOpsOperator.Domains.Valkey.Tests.ValkeyTestStates;

namespace GitOpsOperator.Domains.Valkey.Tests.Spec;

public sealed class SettingsTests
{
    [Theory]
    [InlineData("maxclient: 500", "maxclients")]
    [InlineData("hz: 501", "from 1 to 500")]
    [InlineData("requirepass: s3cret", "spec.auth")]
    [InlineData("save: 60 1", "failovers depend on it")]
    [InlineData("maxmemory: 1gb", "below the memory limit")]
    [InlineData("maxmemory: 5 apples", "500mb")]
    [InlineData("repl-backlog-size: 500mb", "counts toward maxmemory")]
    [InlineData("notify-keyspace-events: Ey", "such as Ex")]
    [InlineData("availability-zone: \"a\\nport 1\"", "letters")]
    [InlineData("client-output-buffer-limit: replica 0 0 0", "limits replicas")]
    [InlineData("lua-time-limit: 1, busy-reply-threshold: 2", "already set")]
    public void Refusal_names_its_reason(string config, string reason)
    {
        var state = Read($"config: {{{config}}}", "storage: {size: 9Gi}");

        Assert.Empty(state.Manifests);
        Assert.Contains(reason, Assert.Single(state.Findings).Message);
        Assert.DoesNotContain("s3cret", state.Findings[0].Message);
    }

    [Theory]
    [InlineData("appendonly: true, save: '', hz: 4, databases: 16", "")]
    [InlineData("maxmemory: 512mb", "maxmemory: 0.5Gi")]
    public void Other_spelling_is_not_a_change(string first, string second) =>
        Assert.Equal(Desire($"config: {{{first}}}").Spec, Desire($"config: {{{second}}}").Spec);

    [Theory]
    [InlineData("maxmemory: 500mb", "(maxmemory, 614.4Mi, 500Mi)", 0)]
    [InlineData("notify-keyspace-events: Ex", "(notify-keyspace-events, none, xE)", 0)]
    [InlineData("databases: 32", "(databases (needs a restart), 16, 32)", 3)]
    public void Plan_restarts_members_only_for_a_setting_that_needs_it(string config, string change, int restarts)
    {
        var desired = Desire($"config: {{{config}}}");

        var forecast = ValkeyForecast.Simulate(desired, Converge(Desire()));

        Assert.Equal(change, $"{Assert.Single(SpecChanges.List(Desire().Spec, desired.Spec))}");
        Assert.Equal(restarts, forecast.Actions.OfType<RestartMember>().Count());
        Assert.All(forecast.End.Members, member => Assert.Equal(desired.Spec.Settings, member.Server!.Settings));
    }

    [Fact]
    public void Fewer_databases_are_refused() =>
        Assert.Equal(ValkeyBlockers.HasData, ValkeyForecast.Simulate(Desire("config: {databases: 4}"), Converge(Desire())).Stop?.Kind);

    [Theory]
    [InlineData("config: {notify-keyspace-events: x}", "use Ex")]
    [InlineData("config: {notify-keyspace-events: E}", "use Ex")]
    [InlineData("config: {maxmemory: 100}", "Add a unit")]
    [InlineData("auth: {users: [{name: reports, password: {secret: own}, rules: +@all}]}", "Add a pattern")]
    public void Valid_but_useless_value_gets_a_warning(string field, string advice)
    {
        var state = Read(field, "storage: {size: 9Gi}");

        Assert.Single(state.Manifests);
        Assert.Contains(advice, Assert.Single(state.Findings).Message);
    }
}
