namespace GitOpsOperator.Sync.Files;

/// <summary>A view of a tree in which some files and folders do not exist.</summary>
/// <param name="isHidden">Receives the path from the root. The path of a folder ends with a slash.</param>
internal sealed class FilteredEntry(SourceEntry entry, Func<string, bool> isHidden, string path = "") : SourceEntry
{
    public override string Name => entry.Name;

    public override SourceEntryKind Kind => entry.Kind;

    public override IEnumerable<SourceEntry> Entries => entry.Entries.Select(Filter).OfType<SourceEntry>();

    public override long? Size => entry.Size;

    public override (string BlobId, byte[] Content) Read() => entry.Read();

    public override string ReadLink() => entry.ReadLink();

    public override SourceEntry? FindChild(string name) => entry.FindChild(name) is { } child ? Filter(child) : null;

    private FilteredEntry? Filter(SourceEntry child)
    {
        var childPath = child.Kind == SourceEntryKind.Folder ? $"{path}{child.Name}/" : $"{path}{child.Name}";
        return isHidden(childPath) ? null : new(child, isHidden, childPath);
    }
}
