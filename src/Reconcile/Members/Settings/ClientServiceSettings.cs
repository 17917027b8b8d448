using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Reconcile.Members.Settings;

/// <summary>The settings of the Service that clients connect to.</summary>
/// <param name="Type">The Service type: ClusterIP, NodePort or LoadBalancer.</param>
/// <param name="Annotations">The Service's annotations as a JSON object, for example to configure a cloud load balancer.</param>
public sealed partial record ClientServiceSettings(
    [property: JsonPropertyName("Type")] string Type,
    [property: JsonPropertyName("Annotations")] string Annotations
)
{
    public const string DefaultType = "ClusterIP";

    public static readonly ClientServiceSettings Default = new(DefaultType, PodSettings.EmptyJson);

    /// <summary>Kubernetes also allocates node ports for a LoadBalancer Service.</summary>
    [JsonIgnore]
    public bool HasNodePorts => Type != DefaultType;

    private bool HasLoadBalancer => Type == "LoadBalancer";

    /// <summary>Each cloud provider has its own annotations, but they name this setting and the next one alike.</summary>
    internal bool IsInternal => InternalAnnotation().IsMatch(Annotations);

    internal bool HasSourceRanges => SourceRangesAnnotation().IsMatch(Annotations);

    /// <summary>Reads <c>spec.clientService</c>. Returns null for the default settings.</summary>
    public static ClientServiceSettings? Read(SpecSection spec)
    {
        if (spec.GetSection("clientService") is not { } clientService)
        {
            return null;
        }

        var settings = new ClientServiceSettings(
            clientService["type"].Text ?? DefaultType,
            PodSettingsReader.ReadAndValidateMetadata(clientService, "annotations", isLabel: false)
        );
        return settings == Default ? null : settings;
    }

    /// <summary>Returns the field that exposes the Service outside Kubernetes, or null.</summary>
    public (string Field, string Type)? FindExposure() => HasNodePorts ? ("spec.clientService.type", Type) : null;

    internal bool ReachesFurtherThan(ClientServiceSettings previous) => HasNodePorts && Type != previous.Type && !previous.HasLoadBalancer;

    internal IEnumerable<string> ListLiftedRestrictions(ClientServiceSettings previous)
    {
        var isLifted = (previous.IsInternal && !IsInternal) || (previous.HasSourceRanges && !HasSourceRanges);
        return isLifted && previous.HasLoadBalancer && HasLoadBalancer ? ["the load balancer admits clients from other networks"] : [];
    }

    /// <summary>Returns null if all clients keep their access when these settings replace the previous ones.</summary>
    public string? DescribeLostAccess(ClientServiceSettings previous)
    {
        if (previous.HasLoadBalancer && !HasLoadBalancer)
        {
            return "the load balancer is removed, so clients that use it lose access";
        }

        if (previous.HasNodePorts && !HasNodePorts)
        {
            return "clients that connect through a node port lose access";
        }

        return previous.HasLoadBalancer && previous.Annotations != Annotations
            ? "clients that use the load balancer may lose access if the provider recreates it with a new address"
            : null;
    }

    [GeneratedRegex("""internal": *"(?!false)|: *"[iI]nternal["]""")]
    private static partial Regex InternalAnnotation();

    [GeneratedRegex("""(?:source|allowed-ip)-ranges": *"(?![^"]*/0)[^"]""")]
    private static partial Regex SourceRangesAnnotation();
}
