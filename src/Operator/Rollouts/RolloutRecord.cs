namespace GitOpsOperator.Operator.Rollouts;

/// <summary>
/// Converts a rollout to the text that is stored in the ConfigMap. Clusters are grouped by revision and by their edits, so that the
/// rollouts of 20,000 clusters fit in one ConfigMap.
/// </summary>
/// <remarks>
/// The text has the following lines. Earlier releases wrote no <c>seen</c>, <c>change</c> or <c>part</c> lines, and ignore them.
/// <code>
/// base REVISION
/// seen REVISION
/// revision REVISION
/// CLUSTER FROM SPEC SECONDS [done] [settled] [failed] [origin=REVISION] [undone=REVISION] [skipped=RESOURCE,...] [problems=PROBLEM,...]
/// former CLUSTER SPEC
/// change ID
/// part WAVE COMMIT,... FIELD=VALUE=RESULT[=REPLACED],... CLUSTER...
/// </code>
/// <c>FROM</c> equals <c>SPEC</c> during a rollback, and is otherwise the newest former spec, or a dash if there is none.
/// </remarks>
internal static class RolloutRecord
{
    private const string NoSpec = "-";
    private const string OriginFlag = "origin=";
    private const string UndoneFlag = "undone=";
    private const string SkippedFlag = "skipped=";
    private const string ProblemsFlag = "problems=";
    private const int FormerLength = 10;

    public static string Write(Rollout rollout)
    {
        var entryLines = rollout
            .Entries.GroupBy(entry => entry.Value.Revision, entry => WriteEntry(rollout, entry.Key, entry.Value), StringComparer.Ordinal)
            .SelectMany(lines => lines.Prepend($"revision {lines.Key}"));
        var formerLines = WriteFormerSpecs(rollout);
        var changeLines = rollout.Changes.SelectMany(WriteChange);
        return string.Join('\n', [$"base {rollout.Base}", $"seen {rollout.SeenRevision}", .. entryLines, .. formerLines, .. changeLines]);
    }

    private static IEnumerable<string> WriteFormerSpecs(Rollout rollout)
    {
        foreach (var (cluster, formerSpecs) in rollout.PreviousSpecs)
        {
            var isNewestInEntry = FindFormerSpecForEntryLine(rollout, cluster) is not null;
            var unwrittenSpecs = isNewestInEntry ? formerSpecs.SkipLast(1) : formerSpecs;
            foreach (var spec in unwrittenSpecs)
            {
                yield return $"former {cluster} {Abbreviate(spec)}";
            }
        }
    }

    private static IEnumerable<string> WriteChange(RolloutChange change) =>
        change
            .Parts.GroupBy(part => WritePart(part.Value), part => part.Key)
            .Select(group => $"{group.Key} {string.Join(' ', group)}")
            .Prepend($"change {change.Id}");

    /// <summary>Parses the output of <see cref="Write"/>. Unrecognized lines are ignored.</summary>
    public static Rollout Read(string text)
    {
        var rollout = Rollout.None;
        var revision = "";
        var entries = rollout.Entries.ToBuilder();
        var formerSpecsByCluster = rollout.PreviousSpecs.ToBuilder();
        List<(ClusterKey Cluster, string Spec)> newestFormerSpecs = [];
        List<(string Id, ImmutableSortedDictionary<ClusterKey, ChangePart>.Builder Parts)> changes = [];
        foreach (var line in text.Split('\n'))
        {
            switch (line.Split(' '))
            {
                case ["base", { Length: > 0 } commit]:
                    rollout = rollout with { Base = commit };
                    break;
                case ["seen", { Length: > 0 } commit]:
                    rollout = rollout with { SeenRevision = commit };
                    break;
                case ["revision", var commit]:
                    revision = commit;
                    break;
                case ["former", var name, { Length: > 0 } spec] when ClusterKey.TryParse(name, out var cluster):
                    AddFormerSpec(formerSpecsByCluster, cluster, spec);
                    break;
                case ["change", var id]:
                    changes.Add((id, ImmutableSortedDictionary.CreateBuilder<ClusterKey, ChangePart>()));
                    break;
                case ["part", var waveText, var commits, var edits, .. var clusterNames]
                    when changes.Count > 0 && int.TryParse(waveText, NumberStyles.None, CultureInfo.InvariantCulture, out var waveIndex):
                    AddParts(
                        changes[^1].Parts,
                        clusterNames,
                        new(waveIndex, [.. commits.Split(',')], [.. edits.Split(',').Select(ReadEdit)])
                    );
                    break;
                case [var name, { Length: > 0 } fromSpec, var spec, var timestamp, .. var flags]
                    when ClusterKey.TryParse(name, out var cluster)
                        && long.TryParse(timestamp, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds):
                    entries[cluster] = ReadEntry(revision, fromSpec, spec, DateTimeOffset.FromUnixTimeSeconds(seconds), flags);
                    if (fromSpec != spec && fromSpec != NoSpec)
                    {
                        newestFormerSpecs.Add((cluster, fromSpec));
                    }

                    break;
            }
        }

        foreach (var (cluster, spec) in newestFormerSpecs)
        {
            AddFormerSpec(formerSpecsByCluster, cluster, spec);
        }
        return rollout with
        {
            Entries = entries.ToImmutable(),
            PreviousSpecs = formerSpecsByCluster.ToImmutable(),
            Changes = [.. changes.Select(change => new RolloutChange(change.Id, change.Parts.ToImmutable()))],
        };
    }

    private static void AddFormerSpec(
        ImmutableSortedDictionary<ClusterKey, ImmutableArray<string>>.Builder specsByCluster,
        ClusterKey cluster,
        string spec
    )
    {
        var olderSpecs = specsByCluster.GetValueOrDefault(cluster, []).Remove(spec);
        specsByCluster[cluster] = olderSpecs.Add(spec);
    }

    private static RolloutEntry ReadEntry(string revision, string fromSpec, string spec, DateTimeOffset changedAt, string[] flags) =>
        new(revision, spec, ReadKind(flags, isRollback: fromSpec == spec), changedAt)
        {
            HasFailed = flags.Contains("failed"),
            Origin = FindFlag(flags, OriginFlag),
            UndoneRevision = FindFlag(flags, UndoneFlag),
            Skipped = FindList(flags, SkippedFlag),
            Problems = FindList(flags, ProblemsFlag),
        };

    /// <summary>Returns the former spec that is written on the line of the cluster's entry, which saves repeating the name.</summary>
    private static string? FindFormerSpecForEntryLine(Rollout rollout, ClusterKey cluster)
    {
        var entry = rollout.Entries.GetValueOrDefault(cluster);
        var formerSpecs = rollout.PreviousSpecs.GetValueOrDefault(cluster, []);
        if (entry is null || entry.Kind == EntryKind.RollingBack || formerSpecs.IsEmpty)
        {
            return null;
        }

        var newestSpec = formerSpecs[^1];
        return newestSpec == entry.Spec ? null : Abbreviate(newestSpec);
    }

    /// <summary>Digests cannot be compressed, so they account for most of the size of a record.</summary>
    private static string Abbreviate(string spec) => spec[..Math.Min(spec.Length, FormerLength)];

    private static string WriteEntry(Rollout rollout, ClusterKey cluster, RolloutEntry entry)
    {
        var fromSpec = entry.Kind == EntryKind.RollingBack ? entry.Spec : FindFormerSpecForEntryLine(rollout, cluster) ?? NoSpec;
        var flags = entry.Kind switch
        {
            EntryKind.Settled => " done settled",
            EntryKind.Done => " done",
            _ => "",
        };
        flags += entry.HasFailed ? " failed" : "";
        flags += entry.Origin is { } origin ? $" {OriginFlag}{origin}" : "";
        flags += entry is { Kind: EntryKind.RollingBack, UndoneRevision: { } undone } ? $" {UndoneFlag}{undone}" : "";
        flags += entry is { Kind: EntryKind.Started, Skipped: { } skipped } ? $" {SkippedFlag}{string.Join(',', skipped)}" : "";
        flags += entry.Problems is { } problems ? $" {ProblemsFlag}{string.Join(',', problems)}" : "";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{cluster} {fromSpec} {entry.Spec} {entry.ChangedAt.ToUnixTimeSeconds()}{flags}"
        );
    }

    private static string? FindFlag(string[] flags, string prefix) =>
        Array.Find(flags, flag => flag.StartsWith(prefix, StringComparison.Ordinal))?[prefix.Length..];

    private static ImmutableArray<string>? FindList(string[] flags, string prefix) =>
        FindFlag(flags, prefix)?.Split(',', StringSplitOptions.RemoveEmptyEntries).ToImmutableArray();

    private static EntryKind ReadKind(string[] flags, bool isRollback) =>
        flags switch
        {
            ["done", "settled", ..] => EntryKind.Settled,
            ["done", ..] => EntryKind.Done,
            _ when isRollback => EntryKind.RollingBack,
            _ => EntryKind.Started,
        };

    private static string WritePart(ChangePart part)
    {
        var edits = string.Join(',', part.Edits.Select(edit => $"{edit.Field}={edit.Value}={edit.Result}={edit.Replaces}".TrimEnd('=')));
        return string.Create(CultureInfo.InvariantCulture, $"part {part.Wave} {string.Join(',', part.Commits)} {edits}");
    }

    /// <summary>A damaged edit counts as withdrawn, so that it never releases a later wave.</summary>
    private static FieldEdit ReadEdit(string text)
    {
        if (
            text.Split('=') is [var fieldDigest, var valueDigest, var resultName, .. var replacedValues]
            && Enum.TryParse<EditResult>(resultName, out var editResult)
        )
        {
            return new(fieldDigest, valueDigest, editResult) { Replaces = replacedValues.FirstOrDefault() };
        }

        return FieldEdit.Withdrawn;
    }

    private static void AddParts(ImmutableSortedDictionary<ClusterKey, ChangePart>.Builder parts, string[] clusterNames, ChangePart part)
    {
        foreach (var name in clusterNames)
        {
            if (ClusterKey.TryParse(name, out var cluster))
            {
                parts[cluster] = part;
            }
        }
    }
}
