using static GitOpsOperator.Domains.Valkey.Tests.ValkeyTestStates;

namespace GitOpsOperator.Domains.Valkey.Tests.Spec;

public sealed class UserTests
{
    [Theory]
    [InlineData("reports", "~* +gett", "Did you mean \"get\"")]
    [InlineData("reports", "~* +@raed", "Did you mean \"@read\"")]
    [InlineData("reports", ">s3cret ~* +get", "Store the password in a Secret")]
    [InlineData("reports", "~a\"b +get", "without quotes")]
    [InlineData("reports", "~* +config|get", "only the operator")]
    [InlineData("reports", "%R~a %W~a +get", "appears twice")]
    [InlineData("reports", "~*", "permit no command")]
    [InlineData("operator", "~* +get", "reserved")]
    [InlineData("default", "~* +get", "set auth.defaultUser")]
    public void Refusal_names_its_reason(string name, string rules, string reason)
    {
        var state = Read(WriteUser(name, rules));

        Assert.Empty(state.Manifests);
        Assert.Contains(reason, Assert.Single(state.Findings).Message);
        Assert.DoesNotContain("s3cret", state.Findings[0].Message);
    }

    [Theory]
    [InlineData("~app:cart:* +get", "~app:* +get", false)]
    [InlineData("~app:* +get", "~app:cart:* +get", true)]
    [InlineData("%R~app:* +get", "~app:* +get", false)]
    [InlineData("~app:* +get", "%R~app:* +get", true)]
    [InlineData("%W~app:* +get", "%R~* +get", true)]
    [InlineData("~a[*]b +get", "~a[* +get", true)]
    [InlineData("&jobs:mail +publish", "&jobs:* +publish", false)]
    [InlineData("&jobs:* +subscribe", "&j* +subscribe", true)]
    [InlineData("&jobs +get", "~* +get", true)]
    [InlineData("~* +object|freq", "~* +object", false)]
    [InlineData("~* +object", "~* +object|freq", true)]
    [InlineData("~* +get", "~* +getex", true)]
    [InlineData("~* +get +hget", "~* +@read", false)]
    [InlineData("~* +get +set", "~* +@all -@dangerous", false)]
    [InlineData("~* +@read -@dangerous", "~* +@all -@dangerous", false)]
    [InlineData("~* +@read", "~* +@all -flushall", false)]
    [InlineData("~* +@all -@dangerous", "~* +@all -flushall", false)]
    [InlineData("~* +object", "~* +@keyspace", false)]
    [InlineData("~shop:*:cart +get", "~*:cart +get", false)]
    [InlineData("~[ab] +get", "~*a* +get", true)]
    [InlineData("~* +@read", "~* +@all -@hash", true)]
    [InlineData("~a:* +@all +flushdb", "~a:* +@all", true)]
    [InlineData("~a:* +get +slowlog|get", "~a:* +get", true)]
    public void Wider_rules_withdraw_no_permission(string oldRules, string newRules, bool mayWithdraw) =>
        Assert.Equal(mayWithdraw, AccessRules.FindLoss(AccessRules.Normalize(oldRules), AccessRules.Normalize(newRules)).Names.Length > 0);

    [Theory]
    [InlineData("+@all", true)]
    [InlineData("+@read +client|list", true)]
    [InlineData("+@read +@connection", false)]
    [InlineData("+@all -@dangerous", false)]
    public void Diagnostic_command_is_permitted_if_the_rules_include_it(string rules, bool isPermitted) =>
        Assert.Equal(isPermitted, AccessRules.Normalize(rules).Contains("+client|list", StringComparison.Ordinal));

    [Theory]
    [InlineData("~app:* +@all", "")]
    [InlineData("~app:* +@keyspace", "")]
    [InlineData("&news +@all", "")]
    [InlineData("~app:* +flushdb -flushdb +@write", "")]
    [InlineData("~app:* +flushdb +slowlog|get +@all", "flushdb slowlog|get")]
    [InlineData("~app:* %R~* +@all", "slowlog|get")]
    [InlineData("%W~* +@all", "flushdb")]
    [InlineData("allkeys +@all", "flushdb slowlog|get")]
    public void Command_that_ignores_key_patterns_needs_its_name_or_all_keys(string rules, string permitted)
    {
        var names = AccessRules.FindLoss("~* +flushdb +slowlog|get", AccessRules.Normalize(rules)).Names;

        Assert.Equal(permitted, string.Join(' ', "flushdb slowlog|get".Split(' ').Except(names)));
    }

    [Theory]
    [InlineData("", "~a:* &*", true)]
    [InlineData("Ex", "~a:* &*", false)]
    [InlineData("Ex", "~a:* &* +subscribe", true)]
    [InlineData("Ex", "%R~* &*", true)]
    [InlineData("Ex", "%W~* &*", false)]
    [InlineData("KEx", "~a:* &a:*", true)]
    [InlineData("Ex", "~a:* &__keyevent@0__:expired", false)]
    [InlineData("Kx", "~a:* &__keyevent@0__:expired", true)]
    [InlineData("Kx", "~a:* &_[_]key?pace*", false)]
    [InlineData("KEx", "~a:* &__keyspace@0__:a:*", true)]
    [InlineData("KEx", "~a:* &__keyspace@*__:a:cart:*", true)]
    [InlineData("KEx", "~a:* &__keyspace@0__:*", false)]
    [InlineData("KEx", "~a:* &__keyspace@*", false)]
    public void Category_permits_subscribing_unless_a_channel_announces_foreign_keys(string events, string patterns, bool isPermitted)
    {
        var desired = Desire(WriteUser("app", $"{patterns} +@all"), $"config: {{notify-keyspace-events: '{events}'}}");

        Assert.Equal(isPermitted, !desired.Spec.Users![0].Rules.Split(' ').Contains("-subscribe"));
    }

    [Fact]
    public void Plan_reports_the_subscribers_that_new_notifications_lock_out()
    {
        var user = WriteUser("app", "~a:* &* +@all");

        var plan = ValkeyForecast.ComputePlan(Desire(user, "config: {notify-keyspace-events: Ex}"), Converge(Desire(user)));

        Assert.Contains("user app loses access to psubscribe", Assert.Single(plan.ListTexts(EffectKind.Outage)));
    }

    [Theory]
    [InlineData("~a:* +scan +@all", "~a:* +@all", true)]
    [InlineData("~a:* +@read", "~a:* +@read -scan", false)]
    public void Removing_the_name_of_a_listing_command_is_a_loss(string oldRules, string newRules, bool isOutage)
    {
        var plan = ValkeyForecast.ComputePlan(Desire(WriteUser("shop", newRules)), Converge(Desire(WriteUser("shop", oldRules))));

        Assert.Equal(isOutage, plan.ListTexts(EffectKind.Outage).Length > 0);
    }

    [Fact]
    public void Users_from_an_earlier_release_are_restricted_without_a_restart_or_an_outage()
    {
        const string ReleasedRules = "~a:* &* +@all -flushall -flushdb -swapdb -@admin +role +client|list";
        var desired = Desire(
            "auth: {defaultUser: {rules: '~a:* &* +@all'}, users: [{name: app, password: {secret: app}, rules: '~a:* &* +@all'}]}",
            "config: {notify-keyspace-events: Ex}"
        );
        var releasedSpec = desired.Spec with
        {
            Users = [new("app", ReleasedRules, "app", "password")],
            DefaultUser = new(LoginMode.Password, ReleasedRules),
        };
        var live = Converge(desired with { Manifest = desired.Manifest with { Spec = releasedSpec } });

        var forecast = ValkeyForecast.Simulate(desired, live);

        Assert.Equal(3, forecast.Actions.OfType<ApplyAccess>().Count());
        Assert.Empty(forecast.Actions.OfType<RestartMember>());
        Assert.Empty(ClientEffects.ListLostPermissions(releasedSpec, desired.Spec, areIncidental: false));
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 3)]
    public void First_user_restarts_only_pods_that_would_forget_it(bool forgetsUsers, int restarts)
    {
        var live = Converge(Desire());
        live = live.Members.Aggregate(live, (next, member) =>
            next.WithMember(member.Index, _ => member with { Pod = member.Pod! with { ForgetsUsers = forgetsUsers } })
        );

        var forecast = ValkeyForecast.Simulate(Desire(WriteUser("reports", "~* +@read")), live);

        Assert.Empty(ValkeyForecast.Simulate(Desire(), live).Actions);
        Assert.Equal(3, forecast.Actions.OfType<ApplyAccess>().Count());
        Assert.Equal(restarts, forecast.Actions.OfType<RestartMember>().Count());
    }

    [Fact]
    public void Plan_gives_the_users_to_a_member_that_returns_with_the_change()
    {
        var forecast = ValkeyForecast.Simulate(Desire(WriteUser("reports", "+get"), "version: 9.1.1"), Crash(Converge(Desire()), 2));

        Assert.Equal([0, 1, 2], forecast.Actions.OfType<ApplyAccess>().Select(step => step.Index));
    }

    [Fact]
    public void Plan_warns_about_a_deleted_user() =>
        Assert.Contains(
            "user reports is deleted, and its connections are closed",
            ValkeyForecast.ComputePlan(Desire(), Converge(Desire(WriteUser("reports", "+get")))).ListTexts(EffectKind.Outage)
        );

    [Theory]
    [InlineData("+get", "+get +set", false)]
    [InlineData("+get +set", "+set +get", false)]
    [InlineData("+@read -keys", "+@read", false)]
    [InlineData("+get", "+@all", false)]
    [InlineData("+get +set", "+get", true)]
    [InlineData("~* +@read", "~* +@read -keys", true)]
    [InlineData("+@all", "+@read", true)]
    [InlineData("-@read +get", "+get -@read", true)]
    [InlineData("&news +@all", "+@all", true)]
    public void New_rules_are_an_outage_only_if_they_withdraw_a_permission(string oldRules, string newRules, bool isOutage)
    {
        var plan = ValkeyForecast.ComputePlan(Desire(WriteUser("shop", newRules)), Converge(Desire(WriteUser("shop", oldRules))));

        Assert.Equal(isOutage, plan.ListTexts(EffectKind.Outage).Length > 0);
    }

    [Theory]
    [InlineData("{defaultUser: {mode: NoPassword}}", true, "spec.networkPolicy.clients")]
    [InlineData("{defaultUser: {mode: Disabled}}", true, "no application can connect")]
    [InlineData("{defaultUser: {mode: Disabled, rules: '~* +get'}}", false, "a disabled user can run no command")]
    [InlineData("{defaultUser: {mode: NoPassword}, secretName: own}", false, "has no password")]
    [InlineData("{defaultUser: {rules: '~* +config|set'}}", false, "only the operator")]
    public void Finding_about_the_default_user_names_its_reason(string auth, bool isValid, string reason)
    {
        var state = Read($"auth: {auth}");

        Assert.Equal(isValid, state.Manifests.Any());
        Assert.Contains(state.Findings, finding => finding.Message.Contains(reason, StringComparison.Ordinal));
    }

    [Fact]
    public void Open_user_behind_a_network_policy_causes_no_warning() =>
        Assert.Empty(
            Read(
                "auth: {defaultUser: {mode: NoPassword}}",
                "networkPolicy: {clients: [{podSelector: {}}]}",
                "storage: {size: 8Gi}"
            ).Findings
        );

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 3)]
    public void Default_user_restarts_only_pods_that_would_reset_it(bool resetsUser, int restarts)
    {
        var live = Converge(Desire());
        live = live.Members.Aggregate(live, (next, member) =>
            next.WithMember(member.Index, _ => member with { Pod = member.Pod! with { ResetsDefaultUser = resetsUser } })
        );

        var forecast = ValkeyForecast.Simulate(Desire("auth: {defaultUser: {mode: NoPassword}}"), live);

        Assert.Empty(ValkeyForecast.Simulate(Desire(), live).Actions);
        Assert.Equal(3, forecast.Actions.OfType<ApplyAccess>().Count());
        Assert.Equal(restarts, forecast.Actions.OfType<RestartMember>().Count());
    }

    [Theory]
    [InlineData("password", 0)]
    [InlineData("redis-password", 3)]
    public void Only_another_password_key_restarts_the_members(string key, int restarts)
    {
        var forecast = ValkeyForecast.Simulate(
            Desire($"auth: {{secretName: own, key: {key}}}"),
            Converge(Desire("auth: {secretName: own}"))
        );

        Assert.Equal(restarts, forecast.Actions.OfType<RestartMember>().Count());
    }

    [Fact]
    public void Password_key_needs_a_Secret() =>
        Assert.Contains("Add secretName", Assert.Single(Read("auth: {key: redis-password}").Findings).Message);

    private static string WriteUser(string name, string rules) =>
        $"auth: {{users: [{{name: {name}, password: {{secret: own}}, rules: '{rules}'}}]}}";
}
