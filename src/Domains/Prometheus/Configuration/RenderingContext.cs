namespace GitOpsOperator.Domains.Prometheus.Configuration;

internal sealed class RenderingContext(RenderingInput input)
{
    private readonly List<RenderingNote> _notes = [];
    private readonly List<ValueUse> _uses = [];

    public RenderingInput Input => input;

    public SpecNode Spec => input.Spec;

    public PrometheusVersion Version => input.Version;

    /// <summary>
    /// The scrape job or configuration section that is being rendered. New warnings and errors are attributed to this job or section.
    /// </summary>
    public string CurrentJobName { get; set; } = "";

    /// <summary>The number of shards, which is at least 1.</summary>
    public long ShardCount => Math.Max(1, Spec["shards"].WholeNumber ?? 1);

    /// <summary>The settings for zone-aware sharding, or null if targets are sharded by address only.</summary>
    public ZoneShards? Zones { get; } = ZoneShards.FromSpec(input.Spec);

    public bool HasErrors => _notes.Exists(note => note.IsError);

    public ImmutableArray<RenderingNote> Notes => [.. _notes];

    public ImmutableArray<ValueUse> Uses => [.. _uses];

    /// <summary>The number of warnings and errors recorded so far.</summary>
    public int NoteCount => _notes.Count;

    /// <summary>The number of Secret and ConfigMap references recorded so far.</summary>
    public int UseCount => _uses.Count;

    public ImmutableArray<RenderingNote> GetNotesSince(int count) => [.. _notes.Skip(count)];

    public void AddNotes(IEnumerable<RenderingNote> notes) => _notes.AddRange(notes);

    public void Warn(string message) => _notes.Add(new(IsError: false, CurrentJobName, message));

    public void AddError(string message) => _notes.Add(new(IsError: true, CurrentJobName, message));

    /// <summary>Returns true if this Prometheus version supports a setting. Otherwise, records a warning and returns false.</summary>
    public bool IsSupportedOrWarn(VersionGate gate)
    {
        if (input.Options.IgnoreVersions || gate.Supports(Version))
        {
            return true;
        }

        Warn($"{gate.Name} is ignored, because it requires Prometheus {gate.Range} (current version: {Version})");
        return false;
    }

    public string? ReadSecret(string namespaceName, SpecNode selector) => ReadValue(isSecret: true, namespaceName, selector);

    public string? ReadConfigMap(string namespaceName, SpecNode selector) => ReadValue(isSecret: false, namespaceName, selector);

    /// <summary>Returns the value of a field that has the form <c>{secret: …}</c> or <c>{configMap: …}</c>.</summary>
    public string? ReadSecretOrConfigMap(string namespaceName, SpecNode valueSource) =>
        valueSource["secret"].Exists
            ? ReadSecret(namespaceName, valueSource["secret"])
            : ReadConfigMap(namespaceName, valueSource["configMap"]);

    /// <summary>
    /// Returns the name of the file that stores a Secret or ConfigMap value. The name follows prometheus-operator's convention, so that a
    /// pod's mounts do not change during a migration from prometheus-operator.
    /// </summary>
    public string RegisterFile(bool isSecret, string namespaceName, SpecNode selector)
    {
        var reference = CreateReference(isSecret, namespaceName, selector);
        var kindPrefix = isSecret ? "0" : "1";
        var defaultFileName = $"{kindPrefix}_{namespaceName}_{reference.Name}_{reference.Key}";
        var fileName = input.Values.GetOrAddFileName(reference, defaultFileName);
        _uses.Add(new ValueUse(CurrentJobName, reference, fileName));
        return fileName;
    }

    private string? ReadValue(bool isSecret, string namespaceName, SpecNode selector)
    {
        var reference = CreateReference(isSecret, namespaceName, selector);
        _uses.Add(new ValueUse(CurrentJobName, reference, FileName: null));
        var value = input.Values.Find(reference);
        if (value is null)
        {
            Warn($"{reference} is missing");
        }

        return value;
    }

    private static ValueReference CreateReference(bool isSecret, string namespaceName, SpecNode selector) =>
        new(isSecret, namespaceName, selector["name"].Text ?? "", selector["key"].Text ?? "");
}
