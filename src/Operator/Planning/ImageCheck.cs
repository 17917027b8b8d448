using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Sync.Charts;

namespace GitOpsOperator.Operator.Planning;

/// <summary>Checks that the new images of one review exist. All of the review's lookups share one time limit.</summary>
internal sealed class ImageCheck(PlanInput<ImageRegistries> registries, TimeProvider time)
{
    private readonly Dictionary<string, ImageLookup> _results = [];
    private TimeSpan _waited;

    /// <summary>True for a review that depends on the results, and that no later review can correct.</summary>
    public bool IsOnlyAttempt { get; init; }

    private TimeSpan TimeLimit => TimeSpan.FromSeconds(IsOnlyAttempt ? 20 : 2);

    private ImageLookup TimedOut =>
        new(Exists: null, $"the registry did not respond within {TimeLimit.TotalSeconds} s") { IsTemporary = true };

    /// <summary>Looks up the images of all drafts concurrently, so that a slow registry does not hide the other results.</summary>
    public async Task LookUpAsync(IEnumerable<PlanDraft> drafts, CancellationToken cancellationToken)
    {
        if (registries.Value is not { } source)
        {
            return;
        }

        var lookups = drafts.SelectMany(draft => draft.NewImages).Except(_results.Keys).ToDictionary(image => image, source.LookUpAsync);
        var started = time.GetTimestamp();
        await ((Task)Task.WhenAll(lookups.Values))
            .WaitAsync(_waited < TimeLimit ? TimeLimit - _waited : TimeSpan.Zero, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        _waited += time.GetElapsedTime(started);
        foreach (var (image, lookup) in lookups)
        {
            _results[image] = lookup.IsCompleted ? await lookup : TimedOut;
        }
    }

    public async Task<PlanFindings> CheckAsync(PlanDraft draft, CancellationToken cancellationToken)
    {
        await LookUpAsync([draft], cancellationToken);
        var results = draft
            .NewImages.Select(image => (Image: image, Lookup: _results.GetValueOrDefault(image) ?? new(null, registries.AbsenceReason!)))
            .ToList();
        var failures = (
            from result in results
            where result.Lookup.Exists is null
            select (Text: $"whether image {result.Image} exists: {result.Lookup.Reason}", result.Lookup.IsTemporary)
        ).ToList();
        return new()
        {
            Effects =
            [
                .. from result in results
                where result.Lookup.Exists == false
                select PlanEffect.AtRisk($"cannot pull image {result.Image}: {result.Lookup.Reason}. Correct the version or the image"),
            ],
            NotChecked = [.. failures.Select(failure => failure.Text)],
            NotCheckedYet = [.. failures.Where(failure => failure.IsTemporary).Select(failure => failure.Text)],
        };
    }
}
