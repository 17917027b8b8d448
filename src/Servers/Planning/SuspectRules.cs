using GitOpsOperator.Servers.Live;
using GitOpsOperator.Servers.Steps;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Servers.Steps.ServerStep>;

namespace GitOpsOperator.Servers.Planning;

/// <summary>
/// Files are made of what several people have written, and a server that refuses them rarely says whose part it is for. Parts that have
/// changed are held back, half by half, until that is known. All others go on.
/// </summary>
internal static class SuspectRules
{
    public static Act? HoldBack(ServerComparison context)
    {
        if (FileRules.RefusedFiles(context) is not ({ } files, { } rejected) || IsAtWorkUnknown(context))
        {
            return null;
        }

        // Whether the document itself is to blame shows with its fallback, which keeps nobody's change back.
        if (context.Fallback is { } fallback && fallback.Digest != files.Digest)
        {
            return null;
        }

        var changed = ChangedParts(context, files);
        var parts = changed.Where(part => part.Key != SuspectParts.Own).ToList();
        if (parts.Count == 0)
        {
            return null;
        }

        // Without a fallback the document itself is tried without any of them first. That is known once they were held back for it.
        var known = context.Live.Suspects;
        var isOwnTried = parts.Exists(part =>
            known.ByName.GetValueOrDefault(part.Key) is { IsReleased: true } one && one.Digest == part.Value
        );
        var isOwnSuspect = parts.Count < changed.Count && !isOwnTried;
        var held = isOwnSuspect || parts.Count == 1 ? parts : parts.Skip(parts.Count / 2).ToList();
        var error = !isOwnSuspect && parts.Count == 1 ? rejected.Error : null;
        var inGit = context.FilesOfGit.FirstOrDefault(context.IsKnownAsRefused) is { } refused ? context.PartsOf(refused) : null;
        var suspects = held.ToDictionary(
            part => part.Key,
            part => new SuspectPart(part.Value, context.PodsTemplate, error) { DigestInGit = inGit?.GetValueOrDefault(part.Key) }
        );
        return new(
            new ServerStep.Suspect(
                known.With(suspects),
                error is null
                    ? $"hold back {held.Count} changed documents, to find out which of them are refused: {rejected.Error}"
                    : $"note that {held[0].Key} is refused: {error}"
            )
        );
    }

    /// <summary>Once everything else is at work, parts that were only held back with others are tried.</summary>
    public static Act? TryAgain(ServerComparison context) =>
        context.Live.Suspects.IsAnyUntried
        && (context.FilesToPublish ?? context.Files) is { } files
        && context.Live.Confirmed?.Digest == files.Digest
            ? new(new ServerStep.Suspect(context.Live.Suspects.Released(), "try what was held back together with others"))
            : null;

    /// <summary>
    /// Somebody has deleted what was written down of it. Then nothing is held back: servers that run would lose all that they have.
    /// </summary>
    private static bool IsAtWorkUnknown(ServerComparison context) =>
        context.Live.Confirmed is null && context.Readers.Any(entry => ServerComparison.Serves(entry.Replica));

    private static List<KeyValuePair<string, string>> ChangedParts(ServerComparison context, ServerFiles files)
    {
        var before = context.Live.Confirmed is { } confirmed ? context.PartsOf(confirmed) : null;
        return
        [
            .. context
                .PartsOf(files)
                .Where(part =>
                    before?.GetValueOrDefault(part.Key) != part.Value && context.Live.GetPostponementReason(part.Key, part.Value) is null
                ),
        ];
    }
}
