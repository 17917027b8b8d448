namespace GitOpsOperator.Monitoring.Rendering.Containers;

/// <summary>
/// A server that listens only on the pod's loopback address (<c>spec.listenLocal</c>). As in prometheus-operator, the pod uses exec probes,
/// so the server's image must contain a shell and either curl or wget. The operator cannot reach the server. Instead, a sidecar that runs
/// the server's image triggers a reload when the configuration files change.
/// </summary>
public sealed record LocalServer(int Port)
{
    public const string Host = "127.0.0.1";

    public const string ReloaderName = "config-reloader";

    /// <summary>
    /// The maximum time that a pod needs to load changed files. The kubelet updates the files within two minutes
    /// (https://kubernetes.io/docs/concepts/configuration/secret/#mounted-secrets-are-updated-automatically), and the sidecar checks them
    /// every 5 s.
    /// </summary>
    private static readonly TimeSpan MaxLoadTime = TimeSpan.FromSeconds(150);

    public string Address { get; } = string.Create(CultureInfo.InvariantCulture, $"{Host}:{Port}");

    /// <summary>
    /// Returns whether a pod has had enough time to load its files. The operator relies on elapsed time because it cannot query the server.
    /// </summary>
    /// <param name="writtenAt">
    /// The time when the files were written, according to the API server's clock. Null if no change is known.
    /// </param>
    public static bool HasHadTimeToLoadFiles(V1Pod pod, DateTime? writtenAt, DateTimeOffset now) =>
        writtenAt is null || pod.Metadata.CreationTimestamp > writtenAt || now - writtenAt.Value >= MaxLoadTime;

    public V1ExecAction CreateProbe(string path) =>
        new() { Command = ["sh", "-c", BuildRequestCommand($"http://{Address}{path}", curlOptions: "", wgetOptions: "")] };

    /// <param name="files">The glob patterns of the files to watch.</param>
    /// <param name="prepareCommand">A command that generates the files before each check. Empty if the files are mounted directly.</param>
    public V1Container RenderReloader(
        V1Container server,
        string reloadPath,
        IEnumerable<string> files,
        IEnumerable<V1VolumeMount> mounts,
        string prepareCommand = ""
    )
    {
        var reloadCommand = BuildRequestCommand($"http://{Address}{reloadPath}", curlOptions: "-X POST ", wgetOptions: "--post-data= ");

        // A shell that runs as PID 1 ignores signals unless it traps them.
        var script = $$"""
            trap 'exit 0' TERM
            loaded=
            while true; do
              {{(prepareCommand.Length == 0 ? "" : $"{prepareCommand}; ")}}found=$(cat {{string.Join(' ', files)}} 2>/dev/null | cksum)
              if [ "$found" != "$loaded" ] && ( {{reloadCommand}} ); then loaded=$found; fi
              sleep 5 & wait $!
            done
            """;
        return new()
        {
            Name = ReloaderName,
            Image = server.Image,
            ImagePullPolicy = server.ImagePullPolicy,
            Command = ["sh", "-c", script.ReplaceLineEndings("\n")],
            SecurityContext = server.SecurityContext,
            TerminationMessagePolicy = server.TerminationMessagePolicy,
            VolumeMounts = [.. mounts],
        };
    }

    private static string BuildRequestCommand(string url, string curlOptions, string wgetOptions) =>
        $"if [ -x \"$(command -v curl)\" ]; then exec curl --fail --silent --show-error {curlOptions}{url}; "
        + $"elif [ -x \"$(command -v wget)\" ]; then exec wget -q -O /dev/null {wgetOptions}{url}; else exit 1; fi";
}
