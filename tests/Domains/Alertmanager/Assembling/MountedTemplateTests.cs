using GitOpsOperator.Domains.Alertmanager.Assembling;
using GitOpsOperator.Domains.Alertmanager.Checking;
using GitOpsOperator.Domains.Alertmanager.Preview;
using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerTestStates;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Assembling;

public sealed class MountedTemplateTests
{
    private const string Volume = "volumeMounts: [{name: v, mountPath: /texts/}]\nvolumes: ";
    private const string SyntaxError = "{{ end }}";
    private const string UnknownFunction = "{{ nosuch }}";

    private readonly List<ServerStep> _steps = [];
    private string _mount = "configMaps: [texts]";
    private string _pattern = "/etc/alertmanager/configmaps/texts/*.tmpl";
    private string _hook = "old";
    private string? _template = "old";

    [Theory]
    [InlineData("configMaps: [texts]", "/etc/alertmanager/configmaps/texts/*.tmpl", true)]
    [InlineData("configMaps: [texts]", "/etc/alertmanager/configmaps/**/[a-c].tm?l", true)]
    [InlineData("secrets: [texts]", "../secrets/texts/a.tmpl", true)]
    [InlineData($"{Volume}[{{name: v, configMap: {{name: texts}}}}]", "/texts/*", true)]
    [InlineData($"{Volume}[{{name: v, secret: {{secretName: texts, items: [{{key: a.tmpl, path: b/c}}]}}}}]", "/texts/b/c", true)]
    [InlineData($"{Volume}[{{name: v, projected: {{sources: [{{secret: {{name: texts}}}}]}}}}]", "/texts/*", true)]
    [InlineData("configMaps: [texts]", "/etc/alertmanager/configmaps/texts/*.txt", false)]
    [InlineData("configMaps: [texts]", "/etc/alertmanager/configmaps/texts/[z-a]", false)]
    [InlineData("configMaps: [texts]", "*.tmpl", false)]
    public async Task Edit_of_a_loaded_template_reloads_each_replica_once(string mount, string pattern, bool isLoaded)
    {
        (_mount, _pattern) = (mount, pattern);
        var live = await FollowAsync(null);

        _template = "new";
        await FollowAsync(live);

        Assert.Equal(isLoaded ? [0, 1] : [], _steps.OfType<ServerStep.Reload>().Select(step => step.Ordinal).Order());
        Assert.All(_steps, step => Assert.True(step is ServerStep.Publish or ServerStep.Reload or ServerStep.Confirm, $"{step}"));
    }

    [Theory]
    [InlineData("/etc/alertmanager/configmaps/texts/*.tmpl", "a.tmpl", true)]
    [InlineData("*.tmpl", "", true)]
    [InlineData("/usr/share/templates/*.tmpl", "", false)]
    public async Task Plan_renders_messages_with_the_loaded_templates(string pattern, string expectedFiles, bool hasAllFiles)
    {
        _pattern = pattern;

        var state = LiveRoutes.ReadRouterState(await FollowAsync(null), amtoolPath: null, TimeProvider.System);

        var renderer = Assert.IsType<RoutingTree>(state.Proposed).Renderer;
        Assert.Equal((expectedFiles, hasAllFiles), (string.Concat(renderer.Files.Select(file => file.Name)), renderer.HasAllFiles));
    }

    /// <summary>Earlier releases rendered the configuration as if the mounted templates did not exist.</summary>
    [Fact]
    public async Task Operator_upgrade_restarts_no_pod()
    {
        _template = null;
        var live = await FollowAsync(null);

        _template = "old";
        var end = await FollowAsync(live);

        Assert.Single(live.Rendered.Notes);
        Assert.Equal(ConfigurationFiles.Create(live.Confirmed!.Text.Split('\n', 2)[1], []), live.Confirmed);
        Assert.Equal(live.Set!.TemplateHash, end.Set!.TemplateHash);
        Assert.Equal(live.Replicas.Select(replica => replica.PodUid), end.Replicas.Select(replica => replica.PodUid));
    }

    [Theory]
    [InlineData("ConfigMap", SyntaxError, 0)]
    [InlineData("Secret", SyntaxError, 0)]
    [InlineData("ConfigMap", UnknownFunction, 1)]
    [InlineData("Secret", UnknownFunction, 1)]
    public async Task Broken_edit_is_blamed_on_its_object_and_blocks_restarts_until_it_is_fixed(string kind, string text, int reloads)
    {
        (_mount, _pattern) = (kind == "Secret" ? "secrets: [texts]" : "configMaps: [texts]", "/etc/alertmanager/*/texts/*");
        var live = await FollowAsync(null);

        (_template, _hook) = (text, "new");
        live = await FollowAsync(live, AlertmanagerBlockers.RenderingRefused.Id);

        Assert.Contains($"{kind} monitoring/texts", live.Rendered.Refusal, StringComparison.Ordinal);
        Assert.Empty(live.Rendered.SkippedResources);
        Assert.Empty(live.Suspects.ByName);
        Assert.Equal(reloads, _steps.OfType<ServerStep.Reload>().Count());

        _mount += "\nlogLevel: debug";
        live = await FollowAsync(live, AlertmanagerBlockers.RenderingRefused.Id);
        Assert.Empty(_steps);

        _template = "fixed";
        Assert.Contains("example.org/new", (await FollowAsync(live)).Confirmed!.Text, StringComparison.Ordinal);
    }

    /// <summary>Runs the planner until it stops. The simulated replicas reject every reload while the template is broken.</summary>
    private async Task<AlertmanagerLive> FollowAsync(AlertmanagerLive? start, string? blocker = null)
    {
        var desired = Desired(
            $"replicas: 2\nalertmanagerConfigSelector: {{}}\n{_mount}",
            Config(
                "monitoring",
                "a",
                $"route: {{receiver: a}}\nreceivers: [{{name: a, webhookConfigs: [{{url: 'https://example.org/{_hook}'}}]}}]"
            )
        );
        using var amtool = new AmtoolCheck("/there/is/none");
        var assembly = new ConfigurationAssembly(amtool, new Objects($"{Base}templates: ['{_pattern}']\n", _template), TimeProvider.System);
        var model = new AlertmanagerModel(desired, AlertmanagerHashes.Rendered);
        var live = start ?? new() { Cluster = desired.Cluster };
        _steps.Clear();
        for (var turn = 0; turn < 100; turn++)
        {
            live = live with { Rendered = await assembly.RenderAsync(desired.Manifest, live, TestContext.Current.CancellationToken) };
            switch (AlertmanagerPlanner.Decide(desired, live).Decision)
            {
                case Decision<ServerStep>.Act { Step: ServerStep.Reload reload } when _template is SyntaxError or UnknownFunction:
                    _steps.Add(reload);
                    var error = "failed to reload config: failed to parse templates: template: a.tmpl:1: function \"nosuch\" not defined";
                    live = live.With(reload.Ordinal, replica => replica with { Refusal = new(reload.Digest, error) });
                    break;
                case Decision<ServerStep>.Act { Step: var step }:
                    _steps.Add(step);
                    live = model.Apply(live, step);
                    break;
                case Decision<ServerStep>.Progress:
                    live = model.Advance(live);
                    break;
                case var last:
                    Assert.Equal(blocker, last.Blocker?.Rule);
                    return live;
            }
        }

        throw new InvalidOperationException($"No end after {string.Join(", ", _steps.TakeLast(5))}");
    }

    private sealed class Objects(string configuration, string? template) : IReferencedObjects
    {
        public Task<IReadOnlyDictionary<string, string>?> ReadAsync(ReferencedObject reference, CancellationToken cancellationToken)
        {
            var (key, text) = reference.Name == "texts" ? ("a.tmpl", template) : (ConfigurationFiles.ConfigurationKey, configuration);
            return Task.FromResult<IReadOnlyDictionary<string, string>?>(
                text is null ? null : new Dictionary<string, string> { [key] = text }
            );
        }
    }
}
