using System.Collections;
using System.Text.Json.Nodes;
using GitOpsOperator.Domains.Alertmanager.Assembling;
using GitOpsOperator.Domains.Alertmanager.Checking;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.TestKit.Manifests;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Rendering;

/// <summary>
/// Verifies that no field in the field table is silently ignored. For each field path, two different values must render differently, or the
/// manifest must get a finding. The manifests are generated from the field table.
/// </summary>
[Tier(Tier.Long)]
public sealed class FieldsInEffectTests
{
    /// <summary>The fields whose effect this test cannot observe, each with the reason.</summary>
    private static readonly ImmutableSortedDictionary<string, string> Elsewhere = ImmutableSortedDictionary.CreateRange<string, string>([
        new("deleteVolumes", "the planner's"),
        new("deletionPolicy", "the planner's"),
        new("forceEnableClusterMode", "it is always so"),
        new("paused", "the planner's"),
        new("storage.ephemeral.volumeClaimTemplate.metadata.creationTimestamp", "exports have it, without a value"),
        new("volumes.ephemeral.volumeClaimTemplate.metadata.creationTimestamp", "exports have it, without a value"),
        new("storage.volumeClaimTemplate.apiVersion", "may be said, but there is only one"),
        new("storage.volumeClaimTemplate.kind", "may be said, but there is only one"),
    ]);

    /// <summary>The related settings that some fields need in order to take effect.</summary>
    private static readonly string[] Company =
    [
        "",
        """, "storage": {"volumeClaimTemplate": {"spec": {"resources": {"requests": {"storage": "1Gi"} } } } }""",
        """, "alertmanagerConfiguration": {"name": "main"}""",
    ];

    [Theory]
    [InlineData("Alertmanager", "v1", "AlertmanagerSpec")]
    [InlineData("AlertmanagerConfig", "v1alpha1", "AlertmanagerConfigSpec")]
    [InlineData("AlertmanagerConfig", "v1beta1", "AlertmanagerConfigSpecV1beta1")]
    public async Task Every_field_affects_the_rendered_output_or_produces_a_finding(string kind, string version, string type)
    {
        var ignoredFields = new List<string>();
        var count = 0;
        foreach (
            var path in FieldPath
                .Of(AlertmanagerFieldTable.Table, type)
                .Where(path => !Elsewhere.ContainsKey(path.ToString()) && !path.ToString().EndsWith(".optional", StringComparison.Ordinal))
        )
        {
            count++;
            if (!await HasEffectAsync(kind, version, path))
            {
                ignoredFields.Add(path.ToString());
            }
        }

        TestContext.Current.TestOutputHelper?.WriteLine($"{count} fields of {kind}");
        Assert.True(ignoredFields.Count == 0, $"These change nothing, and no finding says so:\n{string.Join('\n', ignoredFields)}");
    }

    private static async Task<bool> HasEffectAsync(string kind, string version, FieldPath path)
    {
        foreach (var more in Company)
        {
            string? first = null;
            foreach (var value in path.Values())
            {
                var rendered = await RenderAsync(kind, version, path, value, more);
                if (rendered is null || (first is not null && rendered != first))
                {
                    return true;
                }

                first = rendered;
            }
        }

        return false;
    }

    /// <returns>The rendered output, or null if a finding reports that the field is invalid or has no effect.</returns>
    private static async Task<string?> RenderAsync(string kind, string version, FieldPath path, JsonNode? value, string more)
    {
        var alertmanager = Document(
            "Alertmanager",
            "v1",
            $$"""{"alertmanagerConfigSelector": {}, "alertmanagerConfigNamespaceSelector": {} {{more}} }"""
        );
        var config = Document(
            "AlertmanagerConfig",
            kind == "AlertmanagerConfig" ? version : "v1alpha1",
            """{"route": {"receiver": "one"}, "receivers": [{"name": "one"}]}"""
        );
        path.Put((JsonObject)(kind == "Alertmanager" ? alertmanager : config)["spec"]!, value);
        FieldPath.CompletePod((JsonObject)alertmanager["spec"]!);
        var state = AlertmanagerTestStates.Read($"{alertmanager.ToJsonString()}\n---\n{config.ToJsonString()}");
        if (path.IsRefusedAlone(state.Findings))
        {
            return null;
        }

        // A PVC template with only one field is incomplete and has no fsGroup. It causes warnings, but is still rendered.
        var findings = state.Findings.RemoveAll(finding =>
            finding.Rule == ManifestRules.PrivilegeNotAllowed.Id
            || (finding.Severity == FindingSeverity.Warning && IsAboutRenderedStorage(finding.Field))
        );
        if (!findings.IsEmpty)
        {
            Assert.All(findings, finding => Assert.StartsWith("alertmanager-", finding.Rule, StringComparison.Ordinal));
            return null;
        }

        var document = Assert.IsType<AlertmanagerManifest>(Assert.Single(state.Manifests));
        var desired = new AlertmanagerDesired(document.Key, new("default"), "https://git.example", "c0ffee05", document, DriftMode.Correct);
        using var amtool = new AmtoolCheck("/there/is/none");
        var rendered = await new ConfigurationAssembly(amtool, new Everything(), TimeProvider.System).RenderAsync(
            document,
            live: null,
            TestContext.Current.CancellationToken
        );
        var set = AlertmanagerRendering.RenderStatefulSet(desired, desired.Replicas);

        // This hash covers the whole manifest, so it changes even if the field has no effect.
        set.Metadata.Annotations.Remove(ObjectLabels.DesiredHashAnnotation);
        return string.Join(
            '\n',
            [
                rendered.Files?.Text ?? rendered.Refusal,
                .. rendered.Notes,
                .. rendered.Selection.Select(item => $"{item}"),
                k8s.KubernetesJson.Serialize(set),
            ]
        );
    }

    private static bool IsAboutRenderedStorage(string field) =>
        field.StartsWith("spec.storage", StringComparison.Ordinal) && field != "spec.storage.volumeClaimTemplate.status";

    private static JsonObject Document(string kind, string version, string spec) =>
        new()
        {
            ["apiVersion"] = $"monitoring.coreos.com/{version}",
            ["kind"] = kind,
            ["metadata"] = new JsonObject
            {
                ["name"] = "main",
                ["namespace"] = "monitoring",
                ["labels"] = new JsonObject { ["team"] = "a" },
            },
            ["spec"] = JsonNode.Parse(spec),
        };

    /// <summary>Simulates a cluster in which every requested Secret, ConfigMap and key exists.</summary>
    private sealed class Everything : IReferencedObjects
    {
        public Task<IReadOnlyDictionary<string, string>?> ReadAsync(ReferencedObject reference, CancellationToken cancellationToken) =>
            Task.FromResult<IReadOnlyDictionary<string, string>?>(new Entries(reference));
    }

    private sealed class Entries(ReferencedObject reference) : IReadOnlyDictionary<string, string>
    {
        public string this[string key] =>
            key == ConfigurationFiles.ConfigurationKey ? $"route: {{receiver: \"{reference}\"}}" : $"{key} of {reference}";

        public IEnumerable<string> Keys => [];

        public IEnumerable<string> Values => [];

        public int Count => 0;

        public bool ContainsKey(string key) => true;

        public bool TryGetValue(string key, out string value)
        {
            value = this[key];
            return true;
        }

        public IEnumerator<KeyValuePair<string, string>> GetEnumerator() =>
            Enumerable.Empty<KeyValuePair<string, string>>().GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }

    [Theory]
    [InlineData("v0.33.1", true)]
    [InlineData("v0.34.0", false)]
    public void Zero_durations_are_omitted_if_the_version_rejects_them(string version, bool isPassed)
    {
        var arguments = AlertmanagerArguments.Render(AlertmanagerTestStates.Desired($"version: {version}\nclusterGossipInterval: 0s"));

        Assert.Equal(isPassed, arguments.Contains("--cluster.gossip-interval=0s"));
    }
}
