using System.Text.RegularExpressions;
using GitOpsOperator.Domains.Alertmanager.Assembling;
using GitOpsOperator.Domains.Alertmanager.Checking;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Live;
using GitOpsOperator.Domains.Alertmanager.Rendering;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Specs;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Operator.Tests.Accepted;

/// <summary>Every object that the operator writes for an Alertmanager, at rest and in any of its steps.</summary>
internal static partial class AlertmanagerWrites
{
    /// <param name="text">The document as it stands in git.</param>
    /// <returns>As <see cref="PrometheusWrites.OfAsync"/>.</returns>
    public static async Task<IReadOnlyList<IKubernetesObject<V1ObjectMeta>>> OfAsync(
        AlertmanagerDocument document,
        string text,
        CancellationToken cancellationToken
    )
    {
        var desired = new AlertmanagerDesired(
            document.Key,
            new OwnerId("default"),
            "https://git.example/platform.git",
            "0123abc",
            document,
            DriftMode.Correct
        );
        using var amtool = new AmtoolCheck("/there/is/none");
        var assembly = new ConfigurationAssembly(amtool, new NamedEntries(text), TimeProvider.System);
        var rendered = await assembly.RenderAsync(document, live: null, cancellationToken);
        if (rendered.Files is not { } files)
        {
            return [];
        }

        return
        [
            AlertmanagerRendering.GoverningService(desired),
            AlertmanagerRendering.Configuration(desired, files),
            AlertmanagerRendering.Confirmed(desired, new() { Cluster = document.Key, Confirmed = files }),
            AlertmanagerRendering.DisruptionBudget(desired),
            AlertmanagerRendering.StatefulSet(desired, desired.Replicas),
        ];
    }

    /// <summary>As long as the key of a Secret may be.</summary>
    [GeneratedRegex("[-A-Za-z0-9._]{1,248}")]
    private static partial Regex Word();

    /// <summary>Secrets and ConfigMaps with every key that the document could name.</summary>
    private sealed class NamedEntries(string text) : IReferencedObjects
    {
        private readonly Dictionary<string, string> _entries = Word()
            .Matches(text)
            .Select(word => word.Value)
            // Kubernetes rejects these keys, so no real Secret has them.
            .Where(word => word != "." && !word.StartsWith("..", StringComparison.Ordinal))
            .Append(ConfigurationFiles.ConfigurationKey)
            .Distinct()
            .ToDictionary(word => word, _ => "https://example.org/hook");

        public Task<IReadOnlyDictionary<string, string>?> ReadAsync(ReferencedObject reference, CancellationToken cancellationToken) =>
            Task.FromResult<IReadOnlyDictionary<string, string>?>(
                new Dictionary<string, string>(_entries)
                {
                    [ConfigurationFiles.ConfigurationKey] = "{route: {receiver: none}, receivers: [{name: none}]}",
                }
            );
    }
}
