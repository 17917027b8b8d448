using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Drift.Comparison;

/// <summary>
/// Compares typed objects quickly, without converting them to JSON. This check is sufficient for most objects. If the check finds a
/// difference, <see cref="ObjectComparison"/> determines whether the difference is real.
/// </summary>
internal static class TypedComparison
{
    private static readonly string[] NotDeclared =
    [
        nameof(IKubernetesObject.ApiVersion),
        nameof(IKubernetesObject.Kind),
        nameof(IMetadata<>.Metadata),
        nameof(V1Pod.Status),
    ];

    private static readonly ConcurrentDictionary<Type, PropertyInfo[]> Properties = new();

    /// <returns>
    /// True if every field that the rendered object sets has an identical value in the live object. Equivalent values with different
    /// spellings count as different.
    /// </returns>
    public static bool IsSame<T>(T rendered, T live)
        where T : IKubernetesObject<V1ObjectMeta> =>
        IsSame("labels", rendered.Metadata.Labels, live.Metadata.Labels)
        && IsSame("annotations", rendered.Metadata.Annotations, live.Metadata.Annotations)
        && Array.TrueForAll(
            GetProperties(rendered.GetType()),
            property => NotDeclared.Contains(property.Name) || HasSameProperty(property, rendered, live)
        );

    /// <summary>
    /// Compares a property only if the rendered object sets it. Most properties are unset, so their live values do not have to be read.
    /// </summary>
    private static bool HasSameProperty(PropertyInfo property, object git, object live) =>
        property.GetValue(git) is not { } value || IsSame(property.Name, value, property.GetValue(live));

    private static bool IsSame(string field, object? git, object? live) =>
        (git, live) switch
        {
            (null, _) => true,
            (_, null) => false,
            (string or bool or int or long or double or DateTime, _) => git.Equals(live),
            (IntOrString left, IntOrString right) => left.Value == right.Value,
            (ResourceQuantity left, ResourceQuantity right) => left.ToString() == right.ToString(),
            (byte[] left, byte[] right) => left.AsSpan().SequenceEqual(right),
            (IDictionary left, IDictionary right) => HasAllEntries(field, left, right),
            (IList left, IList right) => HasSameItems(field, left, right),
            _ => IsSameKubernetesModel(git, live),
        };

    private static bool IsSameKubernetesModel(object git, object live) =>
        git.GetType() == live.GetType()
        && git.GetType().Namespace == typeof(V1Pod).Namespace
        && Array.TrueForAll(GetProperties(git.GetType()), property => HasSameProperty(property, git, live));

    private static bool HasAllEntries(string field, IDictionary git, IDictionary live)
    {
        if (git.Count != live.Count && ObjectComparison.IsSelector(JsonNamingPolicy.CamelCase.ConvertName(field)))
        {
            return false;
        }

        foreach (DictionaryEntry entry in git)
        {
            if (!live.Contains(entry.Key) || !IsSame("", entry.Value, live[entry.Key]))
            {
                return false;
            }
        }

        return true;
    }

    private static bool HasSameItems(string field, IList git, IList live)
    {
        if (git.Count != live.Count)
        {
            return false;
        }

        for (var index = 0; index < git.Count; index++)
        {
            if (!IsSame(field, git[index], live[index]))
            {
                return false;
            }
        }

        return true;
    }

    private static PropertyInfo[] GetProperties(Type type) => Properties.GetOrAdd(type, key => key.GetProperties());
}
