using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;

namespace GitOpsOperator.Drift.Comparison;

/// <summary>
/// Compares typed objects quickly, without converting them to JSON. This check is sufficient for most objects. If the check finds a
/// difference, <see cref="ObjectComparison"/> determines whether the difference is real.
/// </summary>
internal static class TypedComparison
{
    private static readonly string[] SkippedPropertyNames =
    [
        nameof(IKubernetesObject.ApiVersion),
        nameof(IKubernetesObject.Kind),
        nameof(IMetadata<>.Metadata),
        nameof(V1Pod.Status),
    ];

    private static readonly ConcurrentDictionary<Type, PropertyInfo[]> PropertiesByType = new();

    /// <returns>
    /// True if every field that the rendered object sets has an identical value in the live object. Equivalent values with different
    /// spellings count as different.
    /// </returns>
    public static bool IsSame<T>(T rendered, T live)
        where T : IKubernetesObject<V1ObjectMeta>
    {
        var hasSameMetadata =
            IsSameValue("labels", rendered.Metadata.Labels, live.Metadata.Labels)
            && IsSameValue("annotations", rendered.Metadata.Annotations, live.Metadata.Annotations);
        if (!hasSameMetadata)
        {
            return false;
        }

        var comparedProperties = GetProperties(rendered.GetType()).Where(property => !SkippedPropertyNames.Contains(property.Name));
        return comparedProperties.All(property => HasSameProperty(property, rendered, live));
    }

    /// <summary>
    /// Compares a property only if the rendered object sets it. Most properties are unset, so their live values do not have to be read.
    /// </summary>
    private static bool HasSameProperty(PropertyInfo property, object git, object live)
    {
        var gitValue = property.GetValue(git);
        return gitValue is null || IsSameValue(property.Name, gitValue, property.GetValue(live));
    }

    private static bool IsSameValue(string fieldName, object? git, object? live) =>
        (git, live) switch
        {
            (null, _) => true,
            (_, null) => false,
            (string or bool or int or long or double or DateTime, _) => git.Equals(live),
            (IntOrString gitValue, IntOrString liveValue) => gitValue.Value == liveValue.Value,
            (ResourceQuantity gitQuantity, ResourceQuantity liveQuantity) => gitQuantity.ToString() == liveQuantity.ToString(),
            (byte[] gitBytes, byte[] liveBytes) => gitBytes.AsSpan().SequenceEqual(liveBytes),
            (IDictionary gitMap, IDictionary liveMap) => IsSameMap(fieldName, gitMap, liveMap),
            (IList gitItems, IList liveItems) => HasSameItems(fieldName, gitItems, liveItems),
            _ => IsSameKubernetesModel(git, live),
        };

    private static bool IsSameKubernetesModel(object git, object live) =>
        git.GetType() == live.GetType()
        && git.GetType().Namespace == typeof(V1Pod).Namespace
        && Array.TrueForAll(GetProperties(git.GetType()), property => HasSameProperty(property, git, live));

    private static bool IsSameMap(string field, IDictionary git, IDictionary live)
    {
        var isSelectorOfDifferentSize =
            git.Count != live.Count && ObjectComparison.IsSelector(JsonNamingPolicy.CamelCase.ConvertName(field));
        if (isSelectorOfDifferentSize)
        {
            return false;
        }

        foreach (DictionaryEntry entry in git)
        {
            if (!live.Contains(entry.Key) || !IsSameValue(fieldName: "", entry.Value, live[entry.Key]))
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
            if (!IsSameValue(field, git[index], live[index]))
            {
                return false;
            }
        }

        return true;
    }

    private static PropertyInfo[] GetProperties(Type type) => PropertiesByType.GetOrAdd(type, key => key.GetProperties());
}
