using System.Text;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Reconcile.Decisions.Approvals;

namespace GitOpsOperator.Reconcile.Objects.Drifts;

/// <summary>Compares a Secret or ConfigMap that holds files. For a Secret, only digests are displayed.</summary>
internal static class FileDrift
{
    public static ImmutableArray<DriftFact> Compare(IKubernetesObject<V1ObjectMeta> written, IKubernetesObject<V1ObjectMeta> live)
    {
        var facts = ObjectDrift
            .Compare(WithoutData(written), WithoutData(live))
            .RemoveAll(fact => fact is { Class: DriftClass.Foreign, Path: "data" });
        if (HasSameData(written, live))
        {
            return facts;
        }

        var fieldOwners = new FieldOwners(RestoredObject.ListManagersAsBeforeBackup(written, live));
        var changedBy = fieldOwners.FindOtherManager(FieldPath.Root.WithField("data"));
        var target = $"{written.Kind}/{written.Name()}";
        var (expected, actual) = written is V1ConfigMap writtenMap
            ? DescribeFirstDifference(writtenMap, (V1ConfigMap)live)
            : (ContentDigest.Compute(ListNamesAndContents(written)), ContentDigest.Compute(ListNamesAndContents(live)));
        return facts.Add(new(target, "data", DriftClass.Drift, expected, actual, changedBy, Reverts: true, DriftFact.RevertAction));
    }

    /// <summary>Returns the first line that differs, with its file and number. A line is null if its ConfigMap ends earlier.</summary>
    private static (string? Written, string? Live) DescribeFirstDifference(V1ConfigMap written, V1ConfigMap live)
    {
        const int MaxLineLength = 500;
        static List<(string File, int Index, string Text)> ListLines(V1ConfigMap map) =>
            [.. ListNamesAndContents(map).Chunk(2).SelectMany(file => file[1].Split('\n').Select((text, index) => (file[0], index, text)))];
        static string Describe((string File, int Index, string Text) line) =>
            $"{string.Concat(line.Text.Trim().EnumerateRunes().Take(MaxLineLength))} ({line.File}:{line.Index + 1})";

        var (writtenLines, liveLines) = (ListLines(written), ListLines(live));
        var equalCount = writtenLines.Zip(liveLines).TakeWhile(lines => lines.First == lines.Second).Count();
        return (
            writtenLines.Skip(equalCount).Select(Describe).FirstOrDefault(),
            liveLines.Skip(equalCount).Select(Describe).FirstOrDefault()
        );
    }

    /// <summary>Compares the bytes of a Secret, because decoding megabytes of scrape jobs is needed only to report a difference.</summary>
    private static bool HasSameData(IKubernetesObject<V1ObjectMeta> written, IKubernetesObject<V1ObjectMeta> live)
    {
        if (written is V1Secret { Data: { } writtenFiles } && live is V1Secret { Data: { } liveFiles })
        {
            return writtenFiles.Count == liveFiles.Count && writtenFiles.All(file => ContainsFile(liveFiles, file.Key, file.Value));
        }

        return ListNamesAndContents(written).SequenceEqual(ListNamesAndContents(live));
    }

    private static bool ContainsFile(IDictionary<string, byte[]> contentsByName, string name, byte[] expectedContent) =>
        contentsByName.TryGetValue(name, out var content) && expectedContent.AsSpan().SequenceEqual(content);

    private static List<string> ListNamesAndContents(IKubernetesObject<V1ObjectMeta> secretOrConfigMap)
    {
        var files = secretOrConfigMap is V1Secret secret
            ? secret.Data?.Select(file => KeyValuePair.Create(file.Key, Encoding.UTF8.GetString(file.Value)))
            : ((V1ConfigMap)secretOrConfigMap).Data;
        return [.. (files ?? []).OrderBy(file => file.Key, StringComparer.Ordinal).SelectMany(file => new[] { file.Key, file.Value })];
    }

    private static IKubernetesObject<V1ObjectMeta> WithoutData(IKubernetesObject<V1ObjectMeta> secretOrConfigMap) =>
        secretOrConfigMap is V1Secret secret
            ? new V1Secret { Metadata = secret.Metadata, Type = secret.Type }.Initialize()
            : new V1ConfigMap { Metadata = secretOrConfigMap.Metadata }.Initialize();
}
