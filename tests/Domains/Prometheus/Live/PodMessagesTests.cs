using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Reconcile.Objects.Pods;

namespace GitOpsOperator.Domains.Prometheus.Tests.Live;

/// <summary>Verifies that a status message changes only if the cause changes, and not with each restart attempt.</summary>
public sealed class PodMessagesTests
{
    // These log lines come from Prometheus 2.42.0 and 3.5.3.
    private const string Older =
        "ts=2026-12-21T14:59:14.113Z caller=main.go:469 level=error msg=\"Error loading config (--config.file=/a.yml)\" file=/a.yml "
        + "err=\"parsing YAML file /a.yml: yaml: unmarshal errors:\\n  line 1: field x not found in type config.plain\"";

    private const string Newer =
        "time=2026-12-21T14:59:15.467Z level=ERROR source=main.go:580 msg=\"Error loading config (--config.file=/a.yml)\" file=/a.yml "
        + "err=\"parsing YAML file /a.yml: yaml: unmarshal errors:\\n  line 1: field x not found in type config.plain\"";

    private const string ErrorOutput =
        "Error loading config (--config.file=/a.yml): parsing YAML file /a.yml: yaml: unmarshal errors:   line 1: field x "
        + "not found in type config.plain";

    [Theory]
    [InlineData(Older, ErrorOutput)]
    [InlineData(
        "time=2026-12-21T14:59:15.1Z level=INFO msg=\"Starting\"\n" + Newer + "\ntime=2026-12-21T14:59:15.9Z level=INFO msg=bye",
        ErrorOutput
    )]
    [InlineData(
        "Error parsing command line arguments: unknown long flag '--nope'\nprometheus: error: unknown long flag '--nope'",
        "Error parsing command line arguments: unknown long flag '--nope'"
    )]
    [InlineData(
        "--log.level=info  Only log messages with the given severity.\n   One of: [debug, info, warn, error]",
        "invalid command-line arguments. See the start of the log for the reason (kubectl logs)"
    )]
    [InlineData("--- Summary ---\nerror: the disk is full", "error: the disk is full")]
    [InlineData("2026/12/21 14:59:15 killed", "killed")]
    public void First_error_is_extracted_from_the_termination_message_without_its_timestamp(string words, string expected) =>
        Assert.Equal(expected, PodMessages.ExtractError(words));

    private const string WhenAllIsWell =
        "time=2026-12-21T14:59:15.1Z level=INFO source=main.go:1500 msg=\"Loading configuration file\" filename=/a.yml\n"
        + "time=2026-12-21T14:59:19.1Z level=WARN msg=\"Error on ingesting out-of-order samples\" num_dropped=1\n";

    /// <summary>
    /// The cases are the log format up to 0.32, the format since 0.33, the JSON format, and an unrelated exit after a successful load.
    /// </summary>
    [Theory]
    [InlineData("level=error component=configuration msg=\"Loading configuration file failed\" err=\"no such file\"", true)]
    [InlineData("level=ERROR source=main.go:274 msg=\"error loading configuration file\" err=\"bad matcher\"", true)]
    [InlineData("""{"level":"ERROR","msg":"Loading configuration file failed","component":"configuration","err":"no such file"}""", true)]
    [InlineData(
        "level=info component=configuration msg=\"Completed loading of configuration file\"\n"
            + "level=error msg=\"Listen error\" err=\"in use\"",
        false
    )]
    public void Alertmanager_exit_is_a_rejection_only_if_the_configuration_caused_it(string words, bool isRefusal) =>
        Assert.Equal(
            isRefusal,
            PodMessages.FindConfigurationError(
                new()
                {
                    State = new()
                    {
                        Terminated = new() { ExitCode = 1, Message = words },
                    },
                }
            )
                is not null
        );

    [Theory]
    [InlineData(2, Newer, ErrorOutput)]
    [InlineData(137, WhenAllIsWell, null)]
    [InlineData(137, Newer, null)]
    [InlineData(1, WhenAllIsWell + "time=2026-12-21T14:59:20.1Z level=ERROR msg=\"Unable to start web listener\" err=\"in use\"", null)]
    public void Process_exit_is_a_rejection_only_if_the_configuration_caused_it(int exitCode, string words, string? expected) =>
        Assert.Equal(
            expected,
            PodMessages.FindConfigurationError(
                new()
                {
                    State = new()
                    {
                        Terminated = new() { ExitCode = exitCode, Message = words },
                    },
                }
            )
        );

    [Fact]
    public void Not_ready_reason_stays_stable_across_backoff_cycles()
    {
        var end = new V1ContainerStateTerminated { ExitCode = 1, Message = Newer };
        string?[] crashing =
        [
            Reason(new() { Terminated = end }, null),
            Reason(
                new()
                {
                    Waiting = new() { Reason = "CrashLoopBackOff", Message = "back-off 10s" },
                },
                end
            ),
            Reason(
                new()
                {
                    Waiting = new() { Reason = "CrashLoopBackOff", Message = "back-off 20s" },
                },
                end
            ),
            Reason(new() { Running = new() }, end),
        ];
        Assert.Equal($"the process exited with code 1: {ErrorOutput}", Assert.Single(crashing.Distinct()));

        string?[] pulling =
        [
            Reason(
                new()
                {
                    Waiting = new() { Reason = "ErrImagePull", Message = "rpc error: not found" },
                },
                null
            ),
            Reason(
                new()
                {
                    Waiting = new() { Reason = "ImagePullBackOff", Message = "Back-off pulling image" },
                },
                null
            ),
        ];
        Assert.Equal("ErrImagePull: cannot pull image prometheus:v9", Assert.Single(pulling.Distinct()));
    }

    /// <summary>
    /// A status includes only the beginning of a long message. Secrets must be masked regardless of where the message is truncated.
    /// </summary>
    [Theory]
    [InlineData("https://user:swordfish@example.org/write", "remote_write: [{url: 'https://user:swordfish@example.org/write'}]")]
    [InlineData("swordfish", "scrape_configs: [{basic_auth: {password: swordfish}}]")]
    public void Truncated_message_never_exposes_part_of_a_secret(string quoted, string configuration)
    {
        for (var before = 200; before < 320; before++)
        {
            var words = $"level=error msg=\"{new string('a', before - 1)} {quoted} is refused by this process, {new string('b', 100)}\"";
            var end = new V1ContainerStateTerminated { ExitCode = 1, Message = words };
            var masked = ConfigurationSecrets.MaskMessage(Reason(new() { Terminated = end }, null)!, configuration);

            Assert.EndsWith("…", masked, StringComparison.Ordinal);
            Assert.DoesNotContain("swo", masked, StringComparison.Ordinal);
        }
    }

    private static string? Reason(V1ContainerState state, V1ContainerStateTerminated? last)
    {
        var container = new V1ContainerStatus
        {
            Name = "prometheus",
            State = state,
            LastState = new() { Terminated = last },
        };
        return PodMessages.FindNotReadyReason(
            new()
            {
                Spec = new() { Containers = [new() { Name = "prometheus", Image = "prometheus:v9" }] },
                Status = new() { ContainerStatuses = [container] },
            },
            container
        );
    }
}
