using System.Collections.Immutable;
using System.Collections.ObjectModel;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Operator.Configuration;

/// <summary>What the documents of a repository may decide on; a document outside is a finding and changes nothing.</summary>
public sealed class AllowConfiguration
{
    /// <summary>Namespaces, <c>*</c> standing for any number of characters: <c>team-a</c>, <c>team-a-*</c>.</summary>
    public IList<string> Namespaces { get; set; } = ["*"];

    /// <summary>Kinds by name, such as <c>EtcdCluster</c>.</summary>
    public IList<string> Kinds { get; set; } = ["*"];

    /// <summary>
    /// Registries, or paths in them, that images may come from: <c>registry.example.com:5000</c>, <c>gcr.io/etcd-development</c>.
    /// </summary>
    public IList<string> Images { get; set; } = ["*"];

    /// <summary>
    /// Whether documents may ask for volumes to be deleted (<c>deleteVolumes: true</c>); if not, such a document is a finding.
    /// </summary>
    public bool VolumeDeletion { get; set; } = true;

    /// <summary>
    /// What pods may have that gives power over their nodes, by the names in docs/security.md, such as <c>hostPath</c>; <c>*</c> for all. A
    /// document that asks for another is a finding.
    /// </summary>
    public IList<string> Privileges { get; set; } = [];

    /// <summary>
    /// Service accounts that pods may run as, <c>*</c> standing for any number of characters. Pods that name none have <c>default</c>.
    /// </summary>
    public IList<string> ServiceAccounts { get; set; } = ["*"];

    /// <summary>
    /// Servers that <c>importFrom</c> of an EtcdCluster may name, and the addresses of their members, as <c>HOST</c> or <c>HOST:PORT</c>,
    /// <c>*</c> standing for any number of characters. The operator calls them, for pull requests, too. Left out: any once the document is
    /// merged, and none before.
    /// </summary>
    [ThereWhenEmpty]
    public Collection<string>? ImportFrom { get; set; }

    /// <summary>
    /// Types of Services by which clusters may be reached from outside of Kubernetes: <c>NodePort</c>, <c>LoadBalancer</c>. Left out: all.
    /// </summary>
    [ThereWhenEmpty]
    public Collection<string>? OpenServices { get; set; }

    internal DocumentPolicy Policy =>
        new()
        {
            Namespaces = [.. Namespaces],
            Kinds = [.. Kinds],
            Images = [.. Images],
            VolumeDeletion = VolumeDeletion,
            Privileges = [.. Privileges],
            ServiceAccounts = [.. ServiceAccounts],
            OpenServices = OpenServices is { } types ? [.. types] : ["*"],
            ImportFrom = ImportFrom is { } servers ? [.. servers] : null,
        };

    internal IEnumerable<string> Errors(string where, ImmutableArray<DocumentKind> kinds)
    {
        (string Name, IList<string>? Allowed)[] lists =
        [
            ("namespaces", Namespaces),
            ("kinds", Kinds),
            ("images", Images),
            ("serviceAccounts", ServiceAccounts),
        ];
        foreach (var (name, allowed) in lists)
        {
            if (allowed is not { Count: > 0 })
            {
                yield return $"{where}.{name}: names nothing, so nothing could be defined; leave it out to allow everything";
            }
            else if (allowed.Any(string.IsNullOrWhiteSpace))
            {
                yield return $"{where}.{name}: holds an empty entry";
            }
        }

        if (ImportFrom?.Any(string.IsNullOrWhiteSpace) == true)
        {
            yield return $"{where}.importFrom: holds an empty entry";
        }

        foreach (var server in (ImportFrom ?? []).Where(server => server?.Contains('/', StringComparison.Ordinal) == true))
        {
            yield return $"{where}.importFrom: '{server}' holds a /; name a host, with a port or without: old-client.shop.svc:2379";
        }

        foreach (
            var kind in (Kinds ?? []).Where(kind =>
                !kind.Contains('*', StringComparison.Ordinal) && !kinds.Any(known => known.Name == kind)
            )
        )
        {
            yield return $"{where}.kinds: '{kind}' is no kind; known are {string.Join(", ", kinds.Select(known => known.Name).Distinct())}";
        }

        foreach (var privilege in (Privileges ?? []).Where(name => name != "*" && !PodPrivileges.Names.ContainsKey(name)))
        {
            yield return $"{where}.privileges: '{privilege}' is none; known are {string.Join(", ", PodPrivileges.Names.Keys)}";
        }

        foreach (var image in (Images ?? []).Where(image => image != "*" && image.Contains('*', StringComparison.Ordinal)))
        {
            yield return $"{where}.images: '{image}' holds a *; name a registry or a path in it, and all that lies below is allowed";
        }
    }
}
