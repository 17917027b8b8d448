using System.Collections.Concurrent;
using GitOpsOperator.TestKit.Manifests;
using GitOpsOperator.TestKit.Runs;

namespace GitOpsOperator.Operator.Tests.KubernetesValidation;

/// <summary>
/// Checks that Kubernetes accepts the objects rendered from every manifest that passes <c>validate</c>. The tests submit the objects to a
/// real kube-apiserver, with the operator's permissions and the policies in <c>deploy/admission</c>.
/// </summary>
[Tier(Tier.Test)]
public sealed class AcceptedTests(RealKubernetes kubernetes) : IClassFixture<RealKubernetes>
{
    private const int AtOnce = 8;
    private const int MaxDisplayed = 40;

    /// <summary>The folders that contain manifests. They also contain other YAML files.</summary>
    private static readonly string[][] Folders =
    [
        ["examples"],
        ["tests", "Specs", "golden"],
        ["tests", "Domains", "Alertmanager"],
        ["tests", "Domains", "Prometheus"],
    ];

    /// <summary>The generator and the number of manifests to generate for each kind.</summary>
    private static readonly Dictionary<string, (Func<ManifestGenerator> Generator, int Count)> Generated = new()
    {
        ["EtcdCluster"] = (EtcdManifests.Generator, 30),
        ["Prometheus"] = (MonitoringManifests.OfPrometheus, 40),
        ["PrometheusAgent"] = (MonitoringManifests.OfAgents, 15),
        ["Alertmanager"] = (MonitoringManifests.OfAlertmanager, 40),
    };

    private readonly AcceptanceCheck _check = new(kubernetes);

    public static TheoryData<string> Kinds => [.. Generated.Keys];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Tier(Tier.Long)]
    public async Task Kubernetes_accepts_objects_rendered_from_golden_manifests_and_examples()
    {
        await kubernetes.StartAsync(Token);
        var files = Folders
            .SelectMany(folder => Directory.EnumerateFiles(Checkout.File(folder), "*.yaml", SearchOption.AllDirectories))
            .Select(file => (Name: Path.GetRelativePath(Checkout.Root, file), Text: File.ReadAllText(file)))
            .Append((Name: nameof(EtcdManifestWithEverything), EtcdManifestWithEverything.Text));

        var refused = new ConcurrentBag<string>();
        await Parallel.ForEachAsync(
            files,
            new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = Token },
            async (file, token) =>
            {
                foreach (var refusal in await _check.RefusalsAsync(file.Text, token))
                {
                    refused.Add($"{file.Name}: {refusal}");
                }
            }
        );

        TestContext.Current.TestOutputHelper?.WriteLine($"shown to Kubernetes: {_check.Objects} objects");
        Assert.True(
            refused.IsEmpty,
            $"{refused.Count} objects were refused:\n{string.Join('\n', refused.Order(StringComparer.Ordinal).Take(MaxDisplayed))}"
        );
        Assert.NotEqual(0, _check.Objects);
    }

    [Theory]
    [Tier(Tier.Long)]
    [MemberData(nameof(Kinds))]
    public async Task Kubernetes_accepts_objects_rendered_from_generated_manifests(string kind)
    {
        await kubernetes.StartAsync(Token);
        var (create, count) = Generated[kind];
        var generator = create();
        var first = TestSeed.Choose();
        var documents = Enumerable.Range(first, count).Select(seed => generator.Create(seed).Yaml).ToList();

        // Each check is slow, so the results are computed in parallel and cached. The property test sends new requests only when it shrinks
        // a failing manifest.
        var known = new ConcurrentDictionary<string, string?>();
        await Parallel.ForEachAsync(
            documents.Distinct(),
            new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = Token },
            async (yaml, token) => known[yaml] = await FirstRefusalAsync(yaml, token)
        );

        Property.Holds(generator, count, document => known.GetOrAdd(document.Yaml, FirstRefusal));
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Kubernetes_rejects_exactly_the_pod_settings_that_validation_rejects()
    {
        await kubernetes.StartAsync(Token);
        var @namespace = await kubernetes.AddNamespaceAsync("", "", Token);
        var differences = new List<string>();
        var volumes = VolumeCases.All.Select(volume => ($"volumes: [{{name: extra, {volume.Source}}}]", volume.Field));
        foreach (var (setting, field) in PodSettingCases.All.Concat(volumes))
        {
            var manifest = $$"""
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: volumes}
                spec:
                  selector: {matchLabels: {app: volumes} }
                  template:
                    metadata: {labels: {app: volumes} }
                    spec:
                      containers: [{name: a, image: a}]
                      {{setting}}
                """;
            var set = KubernetesJson.Deserialize<V1StatefulSet>(ManifestText.Parse(manifest).ToJsonString());
            var refusal = await kubernetes.ApplyAsync(set, @namespace, Token);

            // Admission policies run after validation, so a policy's denial means that the setting is valid.
            var isInvalid = refusal?.Contains("spec.template.spec.", StringComparison.Ordinal) == true;
            if (isInvalid != (field is not null))
            {
                differences.Add($"{setting}: {refusal ?? "accepted"}");
            }
        }

        Assert.True(differences.Count == 0, string.Join('\n', differences));
    }

    [Fact]
    public async Task Each_admission_policy_rule_denies_a_violation_and_allows_a_similar_valid_object()
    {
        await kubernetes.StartAsync(Token);
        var rules = new PolicyRules(kubernetes, Token);

        await rules.TryPodsAsync();
        await rules.TryObjectsAsync();

        var messages = File.ReadLines(Checkout.File("deploy", "admission", "policy.yaml"))
            .Select(line => line.Split("message: "))
            .Where(parts => parts.Length == 2)
            .Select(parts => parts[1])
            .ToList();
        Assert.InRange(messages.Count, 10, 100);
        Assert.All(messages, message => Assert.Contains(rules.Refusals, refusal => refusal.Contains(message, StringComparison.Ordinal)));
    }

    private string? FirstRefusal(string yaml) => FirstRefusalAsync(yaml, Token).GetAwaiter().GetResult();

    private async Task<string?> FirstRefusalAsync(string yaml, CancellationToken cancellationToken) =>
        await _check.RefusalsAsync(yaml, cancellationToken) is [var first, ..] ? first : null;
}
