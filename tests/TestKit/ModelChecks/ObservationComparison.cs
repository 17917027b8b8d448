using GitOpsOperator.Reconcile.Engine.Loop.Recording;

namespace GitOpsOperator.TestKit.ModelChecks;

/// <summary>
/// Compares each part of a real cluster's observation with the values that the model predicts. Parts are compared separately, because
/// changes can occur and be observed in any order.
/// </summary>
internal static class ObservationComparison
{
    /// <param name="known">Returns the values that the model allows for the named part.</param>
    /// <param name="mayBeUnseen">Returns whether the named part may be missing temporarily without a cause.</param>
    public static IEnumerable<string> Unknown(
        IReadOnlyDictionary<string, string> before,
        IReadOnlyDictionary<string, string> after,
        Func<string, IReadOnlySet<string>> known,
        Func<string, bool> mayBeUnseen
    )
    {
        foreach (var (part, seen) in after)
        {
            var values = known(part);

            // A part that the model deletes may be observed while it is terminating.
            if (
                !values.Contains(seen)
                && !(
                    seen.StartsWith(PassParts.DeletingPrefix, StringComparison.Ordinal)
                    && values.Contains(PassParts.Nothing)
                    && values.Any(value => value != PassParts.Nothing)
                )
            )
            {
                yield return $"{part} is '{seen}', where the model knows {string.Join(", ", values.Select(value => $"'{value}'"))}";
            }
        }

        foreach (var (part, was) in before)
        {
            // The model replaces a terminating pod in one step, but a real observation can fall between the deletion and the creation.
            var wasTerminating = was.StartsWith(PassParts.DeletingPrefix, StringComparison.Ordinal);
            if (!after.ContainsKey(part) && !wasTerminating && !mayBeUnseen(part) && !known(part).Contains(PassParts.Nothing))
            {
                yield return $"{part}, which was '{was}', is gone";
            }
        }
    }
}
