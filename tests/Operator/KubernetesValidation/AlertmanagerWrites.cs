using System.Text.RegularExpressions;
using GitOpsOperator.Domains.Alertmanager.Assembling;
using GitOpsOperator.Domains.Alertmanager.Checking;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Live;
using GitOpsOperator.Domains.Alertmanager.Rendering;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Monitoring.References;
using GitOpsOperator.Reconcile.Objects.References;

namespace GitOpsOperator.Operator.Tests.KubernetesValidation;

/// <summary>Renders every object that the operator writes for an Alertmanager, both in the steady state and during a change.</summary>
internal static partial class AlertmanagerWrites
{
    /// <param name="text">The manifest as it is stored in Git.</param>
    /// <returns>The rendered objects. See <see cref="PrometheusWrites.OfAsync"/>.</returns>
    public static async Task<IReadOnlyList<IKubernetesObject<V1ObjectMeta>>> OfAsync(
        AlertmanagerManifest document,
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
            AlertmanagerRendering.RenderGoverningService(desired, liveHash: null),
            AlertmanagerRendering.RenderConfigSecret(desired, files),
            AlertmanagerRendering.RenderConfirmedSecret(desired, new() { Cluster = document.Key, Confirmed = files }),
            AlertmanagerRendering.RenderDisruptionBudget(desired),
            AlertmanagerRendering.RenderStatefulSet(desired, desired.Replicas),
        ];
    }

    /// <summary>Matches a word that is short enough to be a Secret key.</summary>
    [GeneratedRegex("[-A-Za-z0-9._]{1,248}")]
    private static partial Regex Word();

    /// <summary>Provides fake Secrets and ConfigMaps that contain every key that the manifest could reference.</summary>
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
