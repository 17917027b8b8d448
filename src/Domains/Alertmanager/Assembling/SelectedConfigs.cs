using System.Collections.Immutable;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Spec;

namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>The AlertmanagerConfigs that one configuration is made of, and of each other one why it is not among them.</summary>
internal sealed class SelectedConfigs
{
    /// <summary>Why an AlertmanagerConfig stays as it was last at work, if its document has an error.</summary>
    public const string Unreadable = "its document cannot be read now; see the findings";

    private readonly SortedDictionary<string, SelectedConfig> _verdicts = new(StringComparer.Ordinal);
    private readonly List<ConfigRendering> _merged = [];
    private readonly List<string> _notes = [];

    /// <summary>Those that are merged into the base.</summary>
    public IReadOnlyList<ConfigRendering> Merged => _merged;

    public ImmutableArray<SelectedConfig> Verdicts => [.. _verdicts.Values];

    /// <summary>What an author should know.</summary>
    public IReadOnlyList<string> Notes => _notes;

    public void Note(string note) => _notes.Add(note);

    /// <param name="subject">What the notes are about.</param>
    public void Note(string subject, IEnumerable<string> notes) => _notes.AddRange(notes.Select(note => $"{subject}: {note}"));

    public void Judge(AlertmanagerConfigDocument config, string place, bool isIn, string reason) =>
        _verdicts[config.Name] = new($"AlertmanagerConfig {config.Name}", place, isIn, reason);

    public string PlaceOf(ConfigRendering config) => _verdicts[config.Config.Name].Place;

    public void Merge(ConfigRendering config) => _merged.Add(config);

    /// <summary>Merges it no longer, until something else is said of it.</summary>
    public void Postpone(ConfigRendering config) => Remove(config);

    public void LeaveOut(ConfigRendering config, string why)
    {
        Remove(config);
        var verdict = _verdicts[config.Config.Name];
        var note = $"{verdict.Place}: {verdict.Name} is left out: {why}";
        _verdicts[config.Config.Name] = verdict with { IsIn = false, Reason = why, LeftOut = note };
        _notes.Add(note);
    }

    /// <summary>Merges what an AlertmanagerConfig was when it was last at work, instead of what it is now.</summary>
    public void KeepAsItWas(ConfigRendering atWork, string why)
    {
        Remove(atWork);
        _merged.Add(atWork);
        MarkKeptAsBefore(atWork.Config.Name, why);
    }

    /// <summary>Says that an AlertmanagerConfig is used as it was before its document changed.</summary>
    public void MarkKeptAsBefore(string name, string why)
    {
        var verdict = _verdicts[name];
        var note = $"{verdict.Place}: {verdict.Name} stays as it was last at work: {why}";
        _verdicts[name] = verdict with { Reason = $"as it was last at work: {why}", LeftOut = note };
        _notes.Add(note);
    }

    private void Remove(ConfigRendering config) => _merged.RemoveAll(merged => merged.Config.Name == config.Config.Name);
}
