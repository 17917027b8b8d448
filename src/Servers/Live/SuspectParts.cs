using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace GitOpsOperator.Servers.Live;

/// <summary>
/// Parts that stay as they were last at work since a server has refused files with them. A part is what one document gives to the files,
/// such as a monitor, a rule or an AlertmanagerConfig.
/// </summary>
public sealed record SuspectParts(ImmutableSortedDictionary<string, SuspectPart> ByName)
{
    /// <summary>Name of the entry in the Secret that keeps them.</summary>
    public const string Entry = "suspects.json";

    /// <summary>What the document of the servers itself gives to the files.</summary>
    public const string Own = "";

    public static readonly SuspectParts None = new(ImmutableSortedDictionary.Create<string, SuspectPart>(StringComparer.Ordinal));

    /// <summary>
    /// What was refused is tried again after this time. The cause may have been a full disk, or a file that the kubelet had not brought
    /// yet.
    /// </summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(30);

    /// <summary>Some were refused with others, and have not been tried without these.</summary>
    public bool IsAnyUntried => ByName.Values.Any(part => part.IsUntried);

    /// <summary>Returns the same with further parts, or with another verdict on them.</summary>
    public SuspectParts With(IEnumerable<KeyValuePair<string, SuspectPart>> parts) => new(ByName.SetItems(parts));

    /// <summary>Returns the same with each part tried that was not.</summary>
    public SuspectParts Released() =>
        With(
            ByName.Where(part => part.Value.IsUntried).Select(part => KeyValuePair.Create(part.Key, part.Value with { IsReleased = true }))
        );

    /// <summary>Returns those that still count at a moment.</summary>
    public SuspectParts AsOf(DateTimeOffset now) =>
        new(ByName.RemoveRange(ByName.Where(part => now - part.Value.At >= Pause).Select(part => part.Key)));

    /// <summary>Nothing readable is nothing suspected.</summary>
    public static SuspectParts Read(byte[]? content)
    {
        try
        {
            return content is not null && JsonSerializer.Deserialize<Dictionary<string, SuspectPart>>(content) is { } parts
                ? None.With(parts)
                : None;
        }
        catch (JsonException)
        {
            return None;
        }
    }

    /// <summary>Returns null if there is none.</summary>
    public byte[]? Write() => ByName.IsEmpty ? null : JsonSerializer.SerializeToUtf8Bytes(ByName);
}

/// <param name="Digest">Digest of what the part was when it was refused. Once its author changes it, it is another one.</param>
/// <param name="Template">Hash of the pods' template. Pods of another version, image or argument may take the same.</param>
/// <param name="Error">In the server's words. Null if the part was refused together with others.</param>
public sealed record SuspectPart(string Digest, string Template, string? Error)
{
    public DateTimeOffset At { get; init; }

    /// <summary>
    /// Digest of the same part with the servers' document as git has it. Null unless it was refused with that document as it was before.
    /// </summary>
    public string? DigestInGit { get; init; }

    /// <summary>It is part of the files again, to see whether a server takes it now.</summary>
    public bool IsReleased { get; init; }

    public bool IsOf(string digest) => digest == Digest || digest == DigestInGit;

    [JsonIgnore]
    public bool IsUntried => Error is null && !IsReleased;

    [JsonIgnore]
    public string Why =>
        Error is null
            ? "a running server has refused files with changes of this and of others; each is tried by itself"
            : $"a running server refuses it: {Error}";
}
