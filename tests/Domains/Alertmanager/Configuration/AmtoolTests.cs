using GitOpsOperator.Monitoring.Checking;
using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerTestStates;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Configuration;

/// <summary>Validates rendered configurations with the real amtool.</summary>
[Tier(Tier.Test)]
public sealed class AmtoolTests
{
    private const string All = "alertmanagerConfigSelector: {}\nversion: v";

    private static string Folder => Path.Combine(Binaries.Folder, "alertmanager");

    /// <summary>
    /// The manifest has one receiver of each type, and includes the fields whose names do not follow the usual naming convention.
    /// </summary>
    [Fact]
    public async Task Every_receiver_type_passes_amtool_validation()
    {
        var receivers = await File.ReadAllTextAsync(
            Checkout.File("tests", "Domains", "Alertmanager", "Configuration", "every-receiver.yaml"),
            TestContext.Current.CancellationToken
        );
        var rendered = await RenderAsync(
            Desired($"{All}{Binaries.Alertmanager(Binaries.Newest)}", Config("monitoring", "all", receivers)),
            amtool: Folder
        );

        Assert.Empty(rendered.Notes);
        Assert.Null(rendered.Refusal);
        Assert.True(Assert.Single(rendered.Selection).IsIncluded);
    }

    [Theory]
    [InlineData("""{"templates": ["/etc/alertmanager/config/*.tmpl"], "route": {"receiver": "a"}, "receivers": [{"name": "a"}]}""")]
    [InlineData("""{"route": {"receiver": "a"}, "receivers": [{"name": "a"}], "templates": ["a.tmpl"]}""")]
    [InlineData("{\n  route: {receiver: a},\n  templates: [\n    a.tmpl\n  ],\n  receivers: [{name: a}]\n}\n")]
    [InlineData("  templates:\n  - a.tmpl\n  route: {receiver: a}\n  receivers: [{name: a}]\n")]
    public async Task Base_configuration_with_templates_is_accepted_in_every_YAML_style(string text)
    {
        var desired = Desired($"{All}{Binaries.Alertmanager(Binaries.Newest)}");

        Assert.Null((await RenderAsync(desired, text, Folder)).Refusal);
        Assert.NotNull((await RenderAsync(desired, text.Replace("receivers", "recipients", StringComparison.Ordinal), Folder)).Refusal);
    }

    /// <summary>Editors add a trailing newline, and <c>kubectl create secret --from-file</c> preserves it.</summary>
    [Fact]
    public async Task Trailing_newline_in_a_Secret_URL_is_ignored_for_every_receiver_type()
    {
        var receivers = await File.ReadAllTextAsync(
            Checkout.File("tests", "Domains", "Alertmanager", "Configuration", "every-receiver.yaml"),
            TestContext.Current.CancellationToken
        );
        var spec = $"{All}{Binaries.Alertmanager(Binaries.Newest)}";
        var plain = await RenderAsync(Desired(spec, Config("monitoring", "all", receivers)), amtool: Folder);
        var broken = receivers.Replace("key: url}", "key: url-line}", StringComparison.Ordinal);
        var rendered = await RenderAsync(Desired(spec, Config("monitoring", "all", broken)), amtool: Folder);

        Assert.NotEqual(receivers, broken);
        Assert.Empty(rendered.Notes);
        Assert.Equal(plain.Files!.Text, rendered.Files!.Text);
    }

    /// <summary>
    /// One unsupported setting would make an old Alertmanager reject the whole configuration, including the receivers of all other teams.
    /// </summary>
    [Fact]
    public async Task Receivers_pass_on_an_old_release_with_unsupported_integrations_omitted()
    {
        var receivers = await File.ReadAllTextAsync(
            Checkout.File("tests", "Domains", "Alertmanager", "Configuration", "every-receiver.yaml"),
            TestContext.Current.CancellationToken
        );
        var rendered = await RenderAsync(
            Desired($"{All}{Binaries.Alertmanager(Binaries.Old)}", Config("monitoring", "all", receivers)),
            amtool: Folder
        );

        Assert.Null(rendered.Refusal);
        Assert.True(Assert.Single(rendered.Selection).IsIncluded, string.Join('\n', rendered.Notes));
        Assert.Contains(rendered.Notes, note => note.Contains("msteamsConfigs is ignored", StringComparison.Ordinal));
        Assert.Contains("webex_configs", rendered.Files!.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Example_manifest_has_no_findings_and_passes_amtool_validation()
    {
        var text = await File.ReadAllTextAsync(
            Checkout.File("examples", "monitoring", "alertmanager.yaml"),
            TestContext.Current.CancellationToken
        );
        var state = Read(text);
        Assert.Empty(state.Findings);
        var document = Assert.IsType<AlertmanagerManifest>(Assert.Single(state.Manifests));
        var rendered = await RenderAsync(
            new(document.Key, new("default"), "https://git.example/clusters.git", "c0ffee05", document, DriftMode.Correct),
            amtool: Folder
        );

        Assert.True(Assert.Single(rendered.Selection).IsIncluded);
        Assert.Contains("url: https://example.org/hook", rendered.Files!.Text, StringComparison.Ordinal);
    }

    /// <summary>
    /// A template path in a tenant's Secret refers to the Alertmanager pod. amtool runs in the operator's container, where the path could
    /// match the operator's own files.
    /// </summary>
    [Theory]
    [InlineData("templates: ['{0}']\n")]
    [InlineData("templates:\n- {0}\n# of the pod\n- '*.tmpl'\n")]
    [InlineData("<<: {templates: ['{0}']}\n")]
    public async Task Template_paths_are_not_resolved_on_the_operator_file_system(string templates)
    {
        var file = Path.Combine(Directory.CreateTempSubdirectory("amtool-test-").FullName, "broken.tmpl");
        await File.WriteAllTextAsync(file, "{{ define", TestContext.Current.CancellationToken);
        var named = templates.Replace("{0}", file, StringComparison.Ordinal);
        var spec = $"{All}{Binaries.Alertmanager(Binaries.Newest)}";

        var rendered = await RenderAsync(Desired(spec), named + Base, Folder);
        var refused = await RenderAsync(Desired(spec), $"{named}{Base}nonsense: 1\n", Folder);

        Assert.Null(rendered.Refusal);
        Assert.Contains(file, rendered.Files!.Text, StringComparison.Ordinal);
        Assert.Contains("nonsense", refused.Refusal, StringComparison.Ordinal);
        Directory.Delete(Path.GetDirectoryName(file)!, recursive: true);
    }

    [Fact]
    public async Task Field_unsupported_by_an_old_release_is_omitted_with_a_note()
    {
        const string spec = """
            route: {receiver: mail}
            receivers:
            - name: mail
              emailConfigs: [{to: a@example.org, from: b@example.org, smarthost: "mail:25", forceImplicitTLS: true}]
            """;
        var rendered = await RenderAsync(
            Desired($"{All}{Binaries.Alertmanager(Binaries.Old)}", Config("monitoring", "mail", spec)),
            amtool: Folder
        );

        Assert.Equal(
            "AlertmanagerConfig monitoring/mail: forceImplicitTLS is ignored, because it requires Alertmanager 0.31.0 or later "
                + "(current version: 0.25.0)",
            Assert.Single(rendered.Notes)
        );
        Assert.Null(rendered.Refusal);
    }

    [Fact]
    public async Task Config_rejected_by_amtool_is_skipped_alone_without_leaking_secrets()
    {
        const string good = "route: {receiver: web}\nreceivers: [{name: web}]";
        const string bad = """
            route: {receiver: web}
            receivers: [{name: web, webhookConfigs: [{urlSecret: {name: s, key: text}}]}]
            """;
        var rendered = await RenderAsync(
            Desired($"{All}{Binaries.Alertmanager(Binaries.Newest)}", Config("monitoring", "bad", bad), Config("monitoring", "good", good)),
            amtool: Folder
        );

        Assert.Contains("monitoring/good/web", rendered.Files!.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("monitoring/bad/web", rendered.Files.Text, StringComparison.Ordinal);
        var note = Assert.Single(rendered.Notes);
        Assert.StartsWith(
            "clusters/main.yaml:8: AlertmanagerConfig monitoring/bad is skipped: amtool validation failed: ",
            note,
            StringComparison.Ordinal
        );
        Assert.DoesNotContain("hidden", note, StringComparison.Ordinal);
    }

    /// <summary>Existing receivers must survive an error that only amtool detects, including an invalid value in a Secret.</summary>
    [Theory]
    [Tier(Tier.Long)]
    [InlineData("receiver: web", "receiver: web\n  matchers: [{name: a, matchType: \"=~\", value: \"*x\"}]")]
    [InlineData("key: url", "key: text")]
    [InlineData("webhookConfigs: [{urlSecret: {name: s, key: url}}]", "msteamsConfigs: [{webhookUrl: {name: s, key: url}}]")]
    public async Task Config_rejected_by_amtool_keeps_its_last_known_good_version(string good, string slip)
    {
        const string team = """
            route:
              receiver: web
            receivers:
            - name: web
              webhookConfigs: [{urlSecret: {name: s, key: url}}]
            """;
        var spec = $"{All}{Binaries.Alertmanager(Binaries.Old)}";
        var neighbour = Config("monitoring", "good", "route: {receiver: web}\nreceivers: [{name: web}]");
        var before = Desired(spec, Config("monitoring", "bad", team), neighbour);
        var after = Desired(spec, Config("monitoring", "bad", team.Replace(good, slip, StringComparison.Ordinal)), neighbour);
        var live = new AlertmanagerLive { Cluster = before.Cluster, Confirmed = (await RenderAsync(before, amtool: Folder)).Files };

        var rendered = await RenderAsync(after, amtool: Folder, live: live);

        Assert.Equal(live.Confirmed, rendered.Files);
        Assert.Contains(rendered.Notes, note =>
            note.Contains("AlertmanagerConfig monitoring/bad keeps its last known good version: ", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task Invalid_base_configuration_rejects_the_whole_configuration()
    {
        var rendered = await RenderAsync(
            Desired($"{All}{Binaries.Alertmanager(Binaries.Newest)}"),
            "route: {receiver: nobody}\nreceivers: []\n",
            Folder
        );

        Assert.Null(rendered.Files);
        Assert.Matches("Secret monitoring/alertmanager-main, key alertmanager.yaml: .*undefined receiver \"nobody\"", rendered.Refusal);
    }

    [Fact]
    public async Task Older_amtool_rejects_an_undefined_receiver()
    {
        var rendered = await RenderAsync(Desired($"{All}0.99.0"), "{route: {receiver: other}, receivers: [{name: a}]}", Folder);

        Assert.Contains("undefined receiver", rendered.Refusal, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", true, null)]
    [InlineData("", false, "amtool is not installed")]
    [InlineData("future_field: 1", true, "future_field")]
    public async Task Plan_claims_a_validation_only_if_amtool_accepted_the_configuration(string addition, bool isInstalled, string? reason)
    {
        var desired = Desired($"{All}0.99.0");
        var rendered = await RenderAsync(desired, $"{Base}\n{addition}", isInstalled ? Folder : "/there/is/none");

        var plan = AlertmanagerForecast.ForecastPlan(desired, new() { Cluster = desired.Cluster, Rendered = rendered });

        Assert.Null(plan.Stop);
        Assert.Equal(reason is null, plan.Assumptions.Any(line => line.Contains("amtool", StringComparison.Ordinal)));
        Assert.Equal(reason is not null, plan.NotChecked.Any(line => line.Contains(reason ?? "amtool", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Older_amtool_never_rejects_the_running_configuration()
    {
        const string Text = "{route: {receiver: a, group_wait: future}, receivers: [{name: a}]}";
        var desired = Desired($"{All}0.99.0");
        var live = Follow(desired, await (await ReachedAsync(desired)).SeenByAsync(desired, Text), []);

        Assert.IsType<ToolResult.NotChecked>((await RenderAsync(desired, Text, Folder, live)).Validation);
    }
}
