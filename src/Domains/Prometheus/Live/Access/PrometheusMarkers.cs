using System.Globalization;

namespace GitOpsOperator.Domains.Prometheus.Live.Access;

/// <summary>
/// How files say where they are from, so that a process that has read them says so. The digest tells one content from another. It does not
/// tell a content from somebody's edit of it, which leaves the digest where it stands; so what is written again bears a generation, too.
/// What was written and the edits of it have one generation; the next writing has another, and a process that shows it has read what was
/// written then.
/// </summary>
public static class PrometheusMarkers
{
    /// <summary>Before the digest, in a folder's name of <c>rule_files</c>.</summary>
    public const string ConfigurationPrefix = "gitops-operator-configuration-";

    /// <summary>Before the generation, in another folder's name of <c>rule_files</c>.</summary>
    public const string GenerationPrefix = "gitops-operator-generation-";

    /// <summary>
    /// A group whose one rule yields nothing and is labelled with the digest. The name stays as it is, so that a change of rules begins no
    /// new series of Prometheus' own.
    /// </summary>
    public const string RuleGroup = "gitops-operator-rules";

    /// <summary>The file with that group.</summary>
    public const string RuleFile = "gitops-operator-digest.yaml";

    /// <summary>Before what a file of jobs bears, in the name of a job that has no targets.</summary>
    public const string JobPrefix = "gitops-operator-jobs-";

    /// <summary>
    /// The job by which agents name their configuration, since they take no <c>rule_files</c>. The name stays as it is, so that a change
    /// begins no new series of Prometheus' own.
    /// </summary>
    public const string AgentJob = "gitops-operator-files";

    public const string RuleLabel = "gitops_operator_digest";

    public const string GenerationLabel = "gitops_operator_generation";

    /// <summary>
    /// The folder by which a configuration names its own digest, and among how many shards it divides targets; 0 where it has none.
    /// </summary>
    public static string Configuration(string digest, int scrapingShards) =>
        string.Create(CultureInfo.InvariantCulture, $"{ConfigurationPrefix}{digest}-of-{scrapingShards}");

    /// <summary>Returns the number of shards that <see cref="Configuration"/> names in a text; 0 where there is none.</summary>
    public static int ScrapingShardsIn(string text, string digest)
    {
        var marker = $"{ConfigurationPrefix}{digest}-of-";
        var at = text.IndexOf(marker, StringComparison.Ordinal);
        if (at < 0)
        {
            return 0;
        }

        var number = text.AsSpan(at + marker.Length);
        var end = number.IndexOfAnyExceptInRange('0', '9');
        return int.Parse(end < 0 ? number : number[..end], NumberStyles.None, CultureInfo.InvariantCulture);
    }

    /// <summary>The job by which a file of jobs names its own digest.</summary>
    public static string Jobs(int index, string digest, string? generation) =>
        string.Create(CultureInfo.InvariantCulture, $"{JobPrefix}{index}-{digest}{(generation is null ? "" : "-")}{generation}");

    /// <summary>Digest and generation together; null where there is no digest.</summary>
    public static string? Combine(string? digest, string? generation) =>
        digest is null || generation is null ? digest : $"{digest} {generation}";

    /// <summary>
    /// A file that bears its digest, as it is written in a generation: the line with the digest is followed by one with the generation.
    /// </summary>
    /// <param name="generation">Null for the first one, which has none.</param>
    public static string Write(string text, string digest, string? generation)
    {
        if (generation is null)
        {
            return text;
        }

        var at = text.IndexOf(digest, StringComparison.Ordinal);
        if (at < 0)
        {
            throw new ArgumentException($"The file does not bear its digest {digest}", nameof(text));
        }

        var start = text.LastIndexOf('\n', at) + 1;
        var end = text.IndexOf('\n', at) + 1;
        var line = text[start..end];
        var folder = line.IndexOf(ConfigurationPrefix, StringComparison.Ordinal);
        return text.Insert(
            end,
            folder < 0
                ? line.Replace(RuleLabel, GenerationLabel, StringComparison.Ordinal).Replace(digest, generation, StringComparison.Ordinal)
                : $"{line[..folder]}{GenerationPrefix}{generation}{line[line.IndexOf('/', folder)..]}"
        );
    }
}
