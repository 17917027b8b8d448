using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Monitoring.Spec;

/// <summary>A manifest whose spec other domains can compare with their own.</summary>
public interface IHasSpec
{
    SpecNode Spec { get; }
}

/// <summary>Compares the path, scheme and port in <c>spec.alerting</c> of a Prometheus with the Alertmanagers in its repository.</summary>
public static class AlertDestinationValidator
{
    private const string SharedService = "alertmanager-operated";

    /// <summary>Both manifests get a warning, because a plan shows only the warnings of the manifests that change.</summary>
    public static IEnumerable<Finding> Check(ClusterManifest manifest, IReadOnlyCollection<ClusterManifest> manifests) =>
        from other in manifests
        let pair = manifest.Key.Domain == "prometheus" ? (Sender: manifest, Receiver: other) : (Sender: other, Receiver: manifest)
        where pair.Sender.Key.Domain == "prometheus" && pair.Receiver is { Key.Domain: "alertmanager", AwaitsSpec: false }
        from mismatch in FindMismatches(pair.Sender, pair.Receiver)
        select new Finding(
            FindingSeverity.Warning,
            manifest.Location,
            manifest.Key == pair.Sender.Key ? mismatch.SenderField : mismatch.ReceiverField,
            $"{pair.Sender.Key} cannot send alerts to {pair.Receiver.Key}, because their settings differ. In the Prometheus, set "
                + $"{mismatch.SenderField} to {DisplayText.Quote(mismatch.Expected)}",
            ServerValidationRules.ConflictingSettings.Id,
            manifest.Key
        );

    /// <summary>One matching entry is enough, because a Prometheus lists both the old and the new address during a change.</summary>
    private static List<Mismatch> FindMismatches(ClusterManifest sender, ClusterManifest receiver)
    {
        var server = ((IHasSpec)receiver).Spec;

        // Services are not in the repository. These are the names that the chart and kube-prometheus give them.
        string?[] services = [SharedService, receiver.Key.Name, $"alertmanager-{receiver.Key.Name}", server["serviceName"].Text];
        var mismatchesByEntry =
            from entry in ((IHasSpec)sender).Spec["alerting"]["alertmanagers"].Items.Index()
            where (entry.Item["namespace"].NonEmptyText ?? sender.Key.Namespace) == receiver.Key.Namespace
            where services.Contains(entry.Item["name"].Text)
            select CompareEntry(entry.Item, $"spec.alerting.alertmanagers[{entry.Index}]", server).ToList();
        return mismatchesByEntry.MinBy(mismatches => mismatches.Count) ?? [];
    }

    private static IEnumerable<Mismatch> CompareEntry(SpecNode entry, string path, SpecNode server)
    {
        var portName = server["portName"].NonEmptyText ?? "web";
        var isWebPort = entry["port"].ScalarText is "web" or "9093" || entry["port"].Text == portName;
        var mayUseProxy = server["listenLocal"].Boolean == true || (!isWebPort && server["containers"].Count > 0);
        if (mayUseProxy || entry["relabelings"].Count > 0)
        {
            yield break;
        }

        var prefix = (server["routePrefix"].Text ?? "").Trim('/');
        if ((entry["pathPrefix"].Text ?? "").Trim('/') != prefix)
        {
            yield return new($"{path}.pathPrefix", "spec.routePrefix", $"/{prefix}");
        }

        // A service mesh terminates TLS in front of a plain server. Prometheus then reads the mesh's certificates from files.
        var scheme = server["web"]["tlsConfig"].IsBlank ? "http" : "https";
        var mayUseMesh = scheme == "http" && entry["tlsConfig"]["certFile"].Exists;
        if (!mayUseMesh && !scheme.Equals(entry["scheme"].NonEmptyText ?? "http", StringComparison.OrdinalIgnoreCase))
        {
            yield return new($"{path}.scheme", "spec.web.tlsConfig", scheme);
        }

        if (!isWebPort && entry["name"].Text == SharedService)
        {
            yield return new($"{path}.port", "spec.portName", portName);
        }
    }

    private sealed record Mismatch(string SenderField, string ReceiverField, string Expected);
}
