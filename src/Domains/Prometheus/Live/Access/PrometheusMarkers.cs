namespace GitOpsOperator.Domains.Prometheus.Live.Access;

/// <summary>
/// Defines the markers that the operator embeds in files to determine which files a Prometheus process has loaded. A digest marker
/// identifies the content that the operator wrote, but a manual edit leaves that marker unchanged. The operator therefore adds a new
/// generation marker each time it rewrites a file. If a process reports the new generation marker, the process has loaded the rewritten
/// file.
/// </summary>
/// <remarks>
/// A reload can return HTTP 200 before the kubelet has delivered the new files, so only the markers prove which files were loaded.
/// </remarks>
public static class PrometheusMarkers
{
    /// <summary>The prefix of a dummy folder name in <c>rule_files</c>. That name contains the configuration's digest.</summary>
    public const string ConfigurationPrefix = "gitops-operator-configuration-";

    /// <summary>The prefix of a dummy folder name in <c>rule_files</c>. That name contains the configuration's generation marker.</summary>
    public const string GenerationPrefix = "gitops-operator-generation-";

    /// <summary>
    /// The name of the rule group that serves as a digest marker. The group has one rule, which produces no samples and has the digest as a
    /// label. The group name is constant, so that a rule change does not create new series in Prometheus' own metrics.
    /// </summary>
    public const string RuleGroup = "gitops-operator-rules";

    /// <summary>The name of the file that contains the marker rule group.</summary>
    public const string RuleFile = "gitops-operator-digest.yaml";

    /// <summary>The name prefix of the dummy job that marks a scrape job file with its digest. The dummy job has no targets.</summary>
    public const string JobPrefix = "gitops-operator-jobs-";

    /// <summary>
    /// The name of the dummy job that holds the digest marker for agents, because agents do not accept <c>rule_files</c>. The name is
    /// constant, so that a configuration change does not create new series in Prometheus' own metrics.
    /// </summary>
    public const string AgentJob = "gitops-operator-files";

    public const string RuleLabel = "gitops_operator_digest";

    public const string GenerationLabel = "gitops_operator_generation";

    /// <summary>
    /// Returns the dummy folder name that marks a configuration. The name contains the configuration's digest and the number of shards that
    /// share the targets. The number is 0 for a shard that scrapes no targets.
    /// </summary>
    public static string FormatConfiguration(string digest, int scrapingShards) =>
        string.Create(CultureInfo.InvariantCulture, $"{ConfigurationPrefix}{digest}-of-{scrapingShards}");

    /// <summary>Returns the shard count from the <see cref="FormatConfiguration"/> marker in a text, or 0 if it has no marker.</summary>
    public static int ParseShardCount(string text, string digest)
    {
        var marker = $"{ConfigurationPrefix}{digest}-of-";
        var position = text.IndexOf(marker, StringComparison.Ordinal);
        if (position < 0)
        {
            return 0;
        }

        var textAfterMarker = text.AsSpan(position + marker.Length);
        var digitCount = textAfterMarker.IndexOfAnyExceptInRange('0', '9');
        return int.Parse(digitCount < 0 ? textAfterMarker : textAfterMarker[..digitCount], NumberStyles.None, CultureInfo.InvariantCulture);
    }

    /// <summary>Returns the name of the dummy job that marks a scrape job file. The name contains the file's digest.</summary>
    public static string FormatJobName(int index, string digest, string? generation) =>
        string.Create(CultureInfo.InvariantCulture, $"{JobPrefix}{index}-{digest}{(generation is null ? "" : "-")}{generation}");

    /// <summary>Combines a digest and a generation into one marker. Returns null if the digest is null.</summary>
    public static string? Combine(string? digest, string? generation) =>
        digest is null || generation is null ? digest : $"{digest} {generation}";

    /// <summary>Adds a generation marker to a file, on the line after the digest marker.</summary>
    /// <param name="generation">The generation, or null for the first write, which has no generation marker.</param>
    public static string WithGeneration(string text, string digest, string? generation)
    {
        if (generation is null)
        {
            return text;
        }

        var position = text.IndexOf(digest, StringComparison.Ordinal);
        if (position < 0)
        {
            throw new ArgumentException($"The file does not contain its digest {digest}", nameof(text));
        }

        var lineStart = text.LastIndexOf('\n', position) + 1;
        var lineEnd = text.IndexOf('\n', position) + 1;
        return text.Insert(lineEnd, CreateGenerationLine(text[lineStart..lineEnd], digest, generation));
    }

    private static string CreateGenerationLine(string digestLine, string digest, string generation)
    {
        var folderStart = digestLine.IndexOf(ConfigurationPrefix, StringComparison.Ordinal);
        var isRuleFile = folderStart < 0;
        if (isRuleFile)
        {
            var labelLine = digestLine.Replace(RuleLabel, GenerationLabel, StringComparison.Ordinal);
            return labelLine.Replace(digest, generation, StringComparison.Ordinal);
        }

        var folderEnd = digestLine.IndexOf('/', folderStart);
        return $"{digestLine[..folderStart]}{GenerationPrefix}{generation}{digestLine[folderEnd..]}";
    }
}
