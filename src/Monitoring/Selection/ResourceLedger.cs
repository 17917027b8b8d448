using GitOpsOperator.Monitoring.References;

namespace GitOpsOperator.Monitoring.Selection;

public enum ResourceForm
{
    NotSelected,
    Current,
    LastKnownGood,
    Skipped,
}

/// <summary>Describes an unavailable Secret or ConfigMap value that a resource refers to.</summary>
/// <param name="IsMissing">True if the value does not exist. False if the operator cannot determine whether the value exists.</param>
public sealed record MissingReference(string Reason, bool IsMissing);

/// <summary>
/// Records, for one rendering, which form of each monitor, rule or AlertmanagerConfig the configuration uses, and why. A selected resource
/// starts in its current form. The first error moves the resource to its last known good form, and the next error skips it. A resource
/// never moves back, so a loop that renders until no resource is rejected always terminates.
/// </summary>
/// <remarks>Subclasses read the last known good forms from the stored configuration, so those forms survive an operator restart.</remarks>
public abstract class ResourceLedger(ClusterKey server, IncompleteResources incompleteResources)
{
    private readonly OrderedDictionary<string, Entry> _entriesByResourceName = [];
    private readonly List<string> _warnings = [];

    public ImmutableArray<SelectedObject> Selection => [.. _entriesByResourceName.Values.Select(entry => entry.ToSelectedObject())];

    /// <summary>True if the same inputs may lead to another result later, because a grace period runs or a check has timed out.</summary>
    public bool IsProvisional { get; set; }

    public ImmutableArray<string> Notes => [.. Selection.Select(item => item.Skipped?.Message).OfType<string>(), .. _warnings];

    /// <summary>Lists the resources that have one of the given forms. The result is a snapshot.</summary>
    public IReadOnlyList<Candidate> ListResources(params ResourceForm[] forms) =>
        [.. _entriesByResourceName.Values.Where(entry => forms.Contains(entry.Form)).Select(entry => entry.Candidate)];

    public ResourceForm GetForm(string resourceName) =>
        _entriesByResourceName.GetValueOrDefault(resourceName)?.Form ?? ResourceForm.NotSelected;

    public void AddWarnings(IEnumerable<string> warnings) => _warnings.AddRange(warnings);

    public void AddAndRejectIfUnreadable(Candidate candidate, SelectionResult selection)
    {
        _entriesByResourceName[candidate.Name] = selection.IsSelected
            ? new(candidate, ResourceForm.Current, selection.Reason) { Error = candidate.Error }
            : new(candidate, ResourceForm.NotSelected, selection.Reason);
        if (candidate is { Manifest: null, Error: { } error })
        {
            TryReject(candidate.Name, error);
        }
    }

    /// <summary>Replaces the form that is in use. Returns false if the configuration does not include such a resource.</summary>
    /// <param name="error">The reason for users. If the last known good form fails too, the error of the current form is reported.</param>
    public bool TryReject(string resourceName, string error)
    {
        if (_entriesByResourceName.GetValueOrDefault(resourceName) is not { IsIncluded: true } entry)
        {
            return false;
        }

        if (entry.Form == ResourceForm.LastKnownGood)
        {
            _entriesByResourceName[resourceName] = entry with { Form = ResourceForm.Skipped };
            return true;
        }

        var nextForm = HasLastKnownGood(entry.Candidate) ? ResourceForm.LastKnownGood : ResourceForm.Skipped;
        _entriesByResourceName[resourceName] = entry with { Form = nextForm, Error = error };
        return true;
    }

    /// <summary>Calls <see cref="TryReject"/> with each name and error. Returns false if no resource changed its form.</summary>
    public bool RejectAll(IEnumerable<KeyValuePair<string, string>> errors)
    {
        var hasChanged = false;
        foreach (var (resourceName, error) in errors.ToList())
        {
            hasChanged |= TryReject(resourceName, error);
        }

        return hasChanged;
    }

    /// <summary>Removes a resource from the configuration without trying its last known good form.</summary>
    public void Skip(string resourceName, string error) =>
        _entriesByResourceName[resourceName] = _entriesByResourceName[resourceName] with { Form = ResourceForm.Skipped, Error = error };

    /// <summary>
    /// Records whether the values that a resource refers to are available. If a value is missing, the resource keeps its last known good
    /// form for a grace period. If the API server denies access, the resource keeps that form until access is granted.
    /// </summary>
    public void TrackReferencesAndRejectIfMissing(string resourceName, MissingReference? missingReference)
    {
        IsProvisional |= missingReference is not null;
        var isOverdue = incompleteResources.RecordAndCheckOverdue(
            server,
            resourceName,
            isIncomplete: missingReference is { IsMissing: true }
        );
        if (missingReference is null || GetForm(resourceName) != ResourceForm.Current)
        {
            return;
        }

        if (isOverdue || !HasLastKnownGood(_entriesByResourceName[resourceName].Candidate))
        {
            Skip(resourceName, missingReference.Reason);
            return;
        }

        var deadlineNotice = missingReference.IsMissing ? $". The resource will be skipped {IncompleteResources.Deadline}" : "";
        TryReject(resourceName, missingReference.Reason + deadlineNotice);
    }

    protected abstract bool HasLastKnownGood(Candidate resource);

    /// <param name="evaluateSelectors">Evaluates the selectors for a candidate whose labels are known.</param>
    protected void AddCandidates(
        CandidateSources sources,
        IEnumerable<Candidate> candidates,
        IEnumerable<ResourceSelector> selectors,
        Func<Candidate, IReadOnlyDictionary<string, string>?, SelectionResult> evaluateSelectors
    )
    {
        foreach (var candidate in candidates)
        {
            // A candidate without labels is a loaded resource with an unreadable manifest, so it was selected before.
            var selection = candidate.Labels is null
                ? new SelectionResult(IsSelected: true, Reason: "")
                : evaluateSelectors(candidate, sources.GetNamespaceLabels(candidate.Key.Namespace));
            AddAndRejectIfUnreadable(candidate, selection);
        }

        if (!sources.KnowsNamespaces)
        {
            AddWarnings(selectors.Select(selector => selector.NamespaceScopeWarning).OfType<string>());
        }

        AddWarnings(ListInClusterWarnings(sources));
    }

    private IEnumerable<string> ListInClusterWarnings(CandidateSources sources)
    {
        var inClusterResources = ListResources(ResourceForm.Current).Where(resource => resource.Location == SelectableObjects.LocationText);
        return from finding in sources.ClusterFindings
            join resource in inClusterResources on finding.Subject equals resource.Key
            select $"in-cluster resource {resource.Name}: {CandidateSources.DescribeFinding(finding)}";
    }

    private sealed record Entry(Candidate Candidate, ResourceForm Form, string SelectionReason)
    {
        public string? Error { get; init; }

        public bool IsIncluded => Form is ResourceForm.Current or ResourceForm.LastKnownGood;

        public SelectedObject ToSelectedObject()
        {
            var usesLastKnownGood = IsIncluded && Error is not null;
            var reason = usesLastKnownGood ? $"using the last known good version: {Error}" : Error ?? SelectionReason;
            return new(Candidate.Name, Candidate.Location, IsIncluded, reason)
            {
                Error = Error,
                HasOptionalTargets = Candidate.HasOptionalTargets,
            };
        }
    }
}
