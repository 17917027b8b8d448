using System.Text.RegularExpressions;
using GitOpsOperator.Domains.Prometheus.Configuration;

namespace GitOpsOperator.Domains.Prometheus.Tests.Rendering;

/// <summary>Validates every rendered configuration with the promtool that best matches its Prometheus version.</summary>
[Tier(Tier.Test)]
public sealed partial class PromtoolTests(ITestOutputHelper output)
{
    /// <summary>
    /// The promtool errors that do not indicate a rendering defect, each with the reason. Fields are listed individually, so that a field
    /// that no Prometheus release supports still fails the test.
    /// </summary>
    private static readonly (Regex Words, string Reason)[] Exceptions =
    [
        (new("field (azure|consul|kuma|nomad|openstack)_sd_configs not found"), "this promtool was built without that service discovery"),
        (new("field azuread not found"), "this promtool was built without Azure"),
        (
            new("field (protobuf_message|otlp|match_first_network|max_retries) not found"),
            "known to the document's release, of which there is no promtool"
        ),
        (new("field gce_sd_config not found"), "the text of additionalScrapeConfigs has that slip"),
        (new("if proxy_from_environment is configured, proxy_url must not be configured"), "the document has both"),
        (new("requires 'target_label' value"), "the document's rule has no target label"),
        (new("provide the 'api_server' URL explicitly"), "the document has credentials for no API server"),
        (new("invalid access key format"), "the document's key is none"),
        (new("empty duration string"), "the document has no interval, which the API server would have put in"),
        (new("validation scheme is not set to UTF8"), "the document asks for old names and new protocols"),
        (new("no address|is not a valid hostname"), "the document's target is none"),
        (new("eureka_sd: (invalid|empty or null) eureka server"), "the document's server is none"),
        (new("node role supports only node selectors"), "the document selects pods of a node"),
        (new("is not a valid label name"), "the document's external label is none"),
    ];

    [Fact]
    public Task Promtool_accepts_the_configurations_rendered_from_project_cases() =>
        AcceptsAsync([.. GoldenRenderingCase.Names.Select(name => (name, GoldenRenderingCase.Read(name)))]);

    [Fact]
    [Tier(Tier.Long)]
    public Task Promtool_accepts_the_configurations_rendered_from_upstream_cases()
    {
        Assert.SkipWhen(
            UpstreamCase.Folder is null,
            "no folder of golden cases: GOLDEN_DIR names none, and there is no shared/golden beside or above the checkout"
        );
        return AcceptsAsync([
            .. Directory.GetFiles(UpstreamCase.Folder!, "*.input.json").Select(file => (Path.GetFileName(file), UpstreamCase.Read(file))),
        ]);
    }

    private async Task AcceptsAsync((string Name, RenderingInput Input)[] cases)
    {
        Assert.SkipWhen(
            Promtool.Versions.Count == 0,
            "no promtool in .cache/binaries/prometheus; `scripts/binaries.sh prometheus` fetches some"
        );
        var cancellationToken = TestContext.Current.CancellationToken;
        var folder = Directory.CreateTempSubdirectory("promtool-");
        try
        {
            var files = cases
                .Select((item, index) => (item.Name, item.Input, File: Path.Combine(folder.FullName, $"{index}.yml")))
                .ToList();
            foreach (var (_, input, file) in files)
            {
                var text = ShardConfiguration.RenderText(PrometheusConfiguration.Render(input).Configuration!, 0, input.Spec);
                await File.WriteAllTextAsync(file, text, cancellationToken);
            }

            var accepted = new HashSet<string>();
            foreach (
                var alike in files.GroupBy(item => (Reader: Promtool.Matching(item.Input.Version).FirstOrDefault(), item.Input.IsAgent))
            )
            {
                if (alike.Key.Reader is { } reader)
                {
                    accepted.UnionWith(
                        await Promtool.AcceptedAsync(reader, [.. alike.Select(item => item.File)], alike.Key.IsAgent, cancellationToken)
                    );
                }
            }

            var refused = 0;
            var excused = 0;
            foreach (var (name, input, file) in files.Where(item => !accepted.Contains(item.File)))
            {
                if (await RefusalAsync(input, file, cancellationToken) is { } words)
                {
                    var reason = Exceptions.FirstOrDefault(exception => exception.Words.IsMatch(words)).Reason;
                    output.WriteLine($"{name}: {reason ?? "REFUSED"}: {words}");
                    (refused, excused) = reason is null ? (refused + 1, excused) : (refused, excused + 1);
                }
            }

            output.WriteLine(
                $"promtool: {cases.Length - refused - excused} of {cases.Length} accepted, {excused} not for a reason above, "
                    + $"{refused} refused"
            );
            Assert.Equal(0, refused);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>
    /// Returns promtool's error, or null if the file is valid. Tries the next promtool if one was built without a service discovery that
    /// the file uses.
    /// </summary>
    private static async Task<string?> RefusalAsync(RenderingInput input, string file, CancellationToken cancellationToken)
    {
        var words = "no promtool of this major version";
        foreach (var candidate in Promtool.Matching(input.Version))
        {
            if (await Promtool.CheckAsync(candidate, file, input.IsAgent, cancellationToken) is not { } refusal)
            {
                return null;
            }

            words = $"promtool {candidate}: {refusal}";
            if (!DiscoveryNotBuiltIn().IsMatch(refusal))
            {
                break;
            }
        }

        return words;
    }

    [GeneratedRegex(@"field [a-z0-9]+_sd_configs not found in type")]
    private static partial Regex DiscoveryNotBuiltIn();
}
