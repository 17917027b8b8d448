using GitOpsOperator.Monitoring.Live.Access;
using GitOpsOperator.Reconcile.Objects.Pods;
using GitOpsOperator.Reconcile.Status.Text;
using GitOpsOperator.Specs.Text;
using GitOpsOperator.TestKit.Runs;

namespace GitOpsOperator.Reconcile.Tests.Reviews;

/// <summary>Tests output from pods, servers and tools that is crafted to slow down the operator.</summary>
[Tier(Tier.Long)]
public sealed class HostileTextTests
{
    private static readonly string[] Pieces =
    [
        "level=error ",
        "msg=",
        "err=",
        "\"",
        "'",
        "`",
        "\\",
        "\\\"",
        "2026-01-01T00:00:00Z ",
        "2026/01/01 ",
        "panic:",
        "--",
        " ",
        "\n",
        "a",
        "1",
        ".",
        "/",
        "hunter2",
        "cannot unmarshal !!str `",
        "#1",
        "@",
        "é",
    ];

    private static readonly Dictionary<string, Action<string>> Readers = new()
    {
        ["the last words of a process"] = text => Assert.InRange(PodMessages.ExtractError(text).Length, 0, 400),
        ["what a tool says"] = text =>
            Assert.DoesNotContain("hunter2", SecretMask.Redact(SecretMask.Shorten(text, 1000), ["hunter2"]), StringComparison.Ordinal),
        ["a comment"] = text => MarkdownText.Escape(text),
        ["a line for a terminal"] = text => Assert.DoesNotContain(MarkdownText.ToPrintable(text), char.IsControl),
        ["two reasons"] = text => VolatileText.EqualIgnoringVolatileParts(text, $"{text}a"),
        ["a path in a container"] = text => MountedEntry.FindCertificateEntry($"/etc/prometheus/{text}"),
        ["metrics"] = text =>
            ScrapedValues
                .ReadAsync(new MemoryStream(Encoding.UTF8.GetBytes(text)), ["a", "err="], long.MaxValue, CancellationToken.None)
                .GetAwaiter()
                .GetResult(),
    };

    public static TheoryData<string> All => [.. Readers.Keys];

    [Theory]
    [MemberData(nameof(All))]
    public void Reader_scales_linearly_on_hostile_text(string reader) => HostileText.Read(Readers[reader], Pieces, thorough: false);

    [Theory]
    [Tier(Tier.Storm)]
    [MemberData(nameof(All))]
    public void Reader_scales_linearly_on_many_hostile_texts(string reader) => HostileText.Read(Readers[reader], Pieces, thorough: true);
}
