using System.Text.Json.Nodes;

namespace GitOpsOperator.Monitoring.Migration;

/// <summary>Generates the Helm values with which this operator takes over a kube-prometheus-stack release.</summary>
internal sealed class OperatorValues(StackRelease release)
{
    /// <summary>The pod privileges that the repository must allow.</summary>
    public ImmutableArray<string> Privileges { get; } =
    [.. release.Servers.SelectMany(FindPrivileges).Select(privilege => privilege.Name).Distinct().Order(StringComparer.Ordinal)];

    /// <summary>The namespaces to which prometheus-operator was restricted. Empty if it selected resources from all namespaces.</summary>
    public ImmutableArray<string> Namespaces { get; } =
        release.FindOperatorFlagValue("namespaces") is { Length: > 0 } namespaceList
            ? [.. namespaceList.Split(',').Union(release.Servers.Select(server => server.Namespace))]
            : [];

    /// <param name="repository">The repository to configure, or null to keep the installed operator's repositories.</param>
    public string RenderYaml(TargetRepository? repository, SelfMonitoring monitoring)
    {
        var config = new JsonObject();
        foreach (var server in release.Servers)
        {
            config[server.Section] = new JsonObject { ["enabled"] = true, ["objectsFromCluster"] = true };
        }

        // The kubelet Service has no owner, so it outlives prometheus-operator. Using another name would scrape each kubelet twice.
        if (release.RemovesOperator && release.FindOperatorFlagValue("kubelet-service") is { Length: > 0 } service)
        {
            config["prometheus"] ??= new JsonObject { ["enabled"] = true };
            config["prometheus"]!["kubeletService"] = service;
        }

        if (repository is not null)
        {
            config["repositories"] = new JsonArray(RenderRepository(repository));
        }

        return YamlOutput.Serialize(
            "Values for the GitOps Operator chart. With objectsFromCluster, the servers keep the monitors, rules and\n"
                + "AlertmanagerConfigs that are in Kubernetes instead of Git.",
            new() { ["config"] = config, ["monitoring"] = monitoring.CreateValues() }
        );
    }

    private static IEnumerable<PodPrivilege> FindPrivileges(ReleaseObject server) =>
        [
            .. PodPrivileges.Find(server.Spec, "spec"),
            .. PodPrivileges.FindInAnnotations(server.Spec["podMetadata"]["annotations"], "spec.podMetadata.annotations"),
        ];

    private JsonObject RenderRepository(TargetRepository repository)
    {
        var repositoryConfig = new JsonObject
        {
            ["name"] = "platform",
            ["url"] = repository.Url,
            ["ref"] = repository.Ref,
            ["path"] = repository.Folder,
        };
        var allowLists = RenderAllowLists();
        if (allowLists.Count > 0)
        {
            repositoryConfig["allow"] = allowLists;
        }

        return repositoryConfig;
    }

    private JsonObject RenderAllowLists()
    {
        static JsonArray ToJsonArray(ImmutableArray<string> names) => new([.. names.Select(name => JsonValue.Create(name))]);

        var allowLists = new JsonObject();
        if (!Namespaces.IsEmpty)
        {
            allowLists["namespaces"] = ToJsonArray(Namespaces);
        }

        if (!Privileges.IsEmpty)
        {
            allowLists["privileges"] = ToJsonArray(Privileges);
        }

        return allowLists;
    }
}
