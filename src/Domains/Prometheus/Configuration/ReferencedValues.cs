using System.Collections.Immutable;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>The values of Secrets and ConfigMaps that documents refer to, as read from the cluster. Never printed.</summary>
public sealed class ReferencedValues
{
    public static readonly ReferencedValues None = new(_ => null);

    /// <summary>As if all were there: where one that is missing ends the question for others, this is how all of them are found.</summary>
    public static readonly ReferencedValues Assumed = new(_ => ConfigurationSecrets.Mark);

    private readonly Func<ValueReference, string?> _find;

    /// <summary>Names of files by their content; null where it is not known.</summary>
    private readonly Dictionary<string, string>? _files;

    public ReferencedValues(ImmutableDictionary<ValueReference, string> values)
        : this(reference => values.GetValueOrDefault(reference), new(StringComparer.Ordinal)) { }

    private ReferencedValues(Func<ValueReference, string?> find, Dictionary<string, string>? files = null) =>
        (_find, _files) = (find, files);

    public string? Find(ValueReference reference) => _find(reference);

    /// <summary>Returns the file that holds a value. What many namespaces name, such as a CA, is stored once.</summary>
    /// <param name="own">Its name where no other has the content.</param>
    public string FileOf(ValueReference reference, string own)
    {
        if (Original is not null)
        {
            return Original.FileOf(reference, own);
        }

        if (_files is null || _find(reference) is not { } content)
        {
            return own;
        }

        _files.TryAdd(content, own);
        return _files[content];
    }

    /// <summary>The same with a mark in place of each value that is of a Secret, for what people are shown.</summary>
    public ReferencedValues Masked() => new(Mask) { Original = this };

    /// <summary>Files have the names that they have with the values.</summary>
    private ReferencedValues? Original { get; init; }

    private string? Mask(ValueReference reference)
    {
        if (_find(reference) is { Length: > 0 } value)
        {
            return reference.IsSecret ? ConfigurationSecrets.Mark : value;
        }

        return _find(reference);
    }
}

/// <summary>One key of a Secret or ConfigMap.</summary>
/// <param name="IsSecret">Otherwise it is of a ConfigMap.</param>
public readonly record struct ValueReference(bool IsSecret, string Namespace, string Name, string Key)
{
    /// <summary>The name under which its value is stored with the files that were last at work.</summary>
    public string StoredName => $"{(IsSecret ? "secret" : "configmap")}/{Namespace}/{Name}/{Key}";

    public override string ToString() => $"{(IsSecret ? "Secret" : "ConfigMap")} {Namespace}/{Name}, key {Key}";
}

/// <summary>One use of a value by a job, whether or not the value exists.</summary>
/// <param name="Job">The job or section that needs it.</param>
/// <param name="File">File beside the configuration that is to hold it; null where it stands in the configuration.</param>
public sealed record ValueUse(string Job, ValueReference Reference, string? File);
