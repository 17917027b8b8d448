using GitOpsOperator.Domains.Etcd.Faults;
using GitOpsOperator.Domains.Etcd.Tests.Planning.Rollout;
using GitOpsOperator.Reconcile.Plans.Text;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Forecasting;

/// <summary>
/// Tests the plan output that reviewers read. To accept new wording, run the tests with <c>UPDATE_GOLDEN=1</c> and review the diff.
/// </summary>
public sealed class PlanGoldenTests
{
    public static TheoryData<string> Cases => [.. Plans.Keys.Order()];

    private static readonly Dictionary<string, Func<(EtcdDesired Desired, EtcdLive Live)>> Plans = new()
    {
        ["create-3"] = () => (EtcdTestStates.Desired(3), EtcdTestStates.Nothing),
        ["nothing-to-do"] = () => (EtcdTestStates.Desired(3), EtcdTestStates.Running(3)),
        ["grow-3-to-5"] = () => (EtcdTestStates.Desired(5), EtcdTestStates.Running(3)),
        ["shrink-5-to-3-highest-leads"] = () => (EtcdTestStates.Desired(3), Led(EtcdTestStates.Running(5), 4)),
        ["shrink-2-to-1"] = () => (EtcdTestStates.Desired(1), EtcdTestStates.Running(2)),
        ["replace-wiped"] = () => (EtcdTestStates.Desired(3), EtcdTestStates.Running(3).With(1, m => m.Wiped())),
        ["restore-statefulset"] = () =>
            (EtcdTestStates.Desired(3), EtcdTestStates.Running(3).With(1, m => m.AsUnresponsive() with { StatefulSet = null, Pod = null })),
        ["resume-half-added"] = () =>
            (
                EtcdTestStates.Desired(4),
                EtcdTestStates.Until(EtcdTestStates.Desired(4), EtcdTestStates.Running(3), l =>
                    l.Members.Any(m => m.Entry is { IsLearner: true })
                )
            ),
        ["version-and-size-at-once"] = () => (EtcdTestStates.Desired(5, version: "3.5.30"), EtcdTestStates.Running(3)),
        ["upgrade-patch"] = () => (EtcdTestStates.Desired(3, version: "3.5.30"), EtcdTestStates.Running(3)),
        ["upgrade-minor"] = () => (EtcdTestStates.Desired(3, version: "3.5.16"), Led(EtcdTestStates.Running(3, version: "3.4.23"), 1)),
        ["upgrade-single-member"] = () => (EtcdTestStates.Desired(1, version: "3.5.16"), EtcdTestStates.Running(1, version: "3.4.23")),
        ["upgrade-with-a-way-back"] = () => (EtcdTestStates.Desired(3, version: "3.6.12"), EtcdTestStates.Running(3, version: "3.5.33")),
        ["downgrade"] = () => (EtcdTestStates.Desired(3, version: "3.5.33"), EtcdTestStates.Running(3, version: "3.6.12")),
        ["downgrade-single-member"] = () => (EtcdTestStates.Desired(1, version: "3.5.33"), EtcdTestStates.Running(1, version: "3.6.12")),
        ["downgrade-taken-back"] = () => (EtcdTestStates.Desired(3, version: "3.6.12"), DowngradeTests.HalfWay),
        ["upgrade-ephemeral"] = () =>
            (EtcdTestStates.Desired(3, ephemeral: true, version: "3.5.30"), EtcdTestStates.Running(3, ephemeral: true)),
        ["upgrade-jump"] = () => (EtcdTestStates.Desired(3, version: "3.6.12"), EtcdTestStates.Running(3, version: "3.4.23")),
        ["upgrade-of-pinned-images"] = () =>
            (
                Pinned(EtcdTestStates.Desired(3, version: "3.5.30"), 'b'),
                EtcdTestStates.AtRest(Pinned(EtcdTestStates.Desired(3), 'a'), EtcdTestStates.Nothing)
            ),
        ["upgrade-with-a-wiped-member"] = () =>
            (EtcdTestStates.Desired(3, version: "3.5.30"), EtcdTestStates.Running(3).With(1, m => m.Wiped())),
        ["suspended"] = () => (EtcdTestStates.Desired(5, suspend: true), EtcdTestStates.Running(3)),
        ["authentication"] = () =>
            (Encrypted(Users), EtcdTestStates.AtRest(Encrypted(null), EtcdTestStates.Nothing with { Certificates = new() })),
        ["authentication-with-fewer-rights"] = () =>
            (Encrypted(FewerUsers), EtcdTestStates.AtRest(Encrypted(Users), EtcdTestStates.Nothing with { Certificates = new() })),
        ["authentication-off"] = () =>
            (Encrypted(null), EtcdTestStates.AtRest(Encrypted(Users), EtcdTestStates.Nothing with { Certificates = new() })),
        ["import-1-to-3"] = () => (EtcdTestStates.Desired(3).Importing(), EtcdTestStates.Foreign(1)),
        ["import-of-another-version"] = () => (EtcdTestStates.Desired(3).Importing(), EtcdTestStates.Foreign(3, "3.5.15")),
        ["two-silent"] = () =>
            (
                EtcdTestStates.Desired(5),
                EtcdTestStates.Running(5).With(1, m => m.AsUnresponsive(true)).With(2, m => m.AsUnresponsive(true))
            ),
    };

    private static EtcdAuth Users =>
        new(
            [new("billing", ["billing"]), new("client", ["root"])],
            [
                new(
                    "billing",
                    [new(PermissionType.ReadWrite, KeyRange.FromPrefix("/billing/")), new(PermissionType.Read, KeyRange.FromKey("/rates"))]
                ),
            ]
        );

    private static EtcdAuth FewerUsers =>
        new([new("billing", ["billing"])], [new("billing", [new(PermissionType.ReadWrite, KeyRange.FromPrefix("/billing/"))])]);

    private static EtcdDesired Encrypted(EtcdAuth? auth)
    {
        var desired = EtcdTestStates.Desired(3, version: "3.5.33");
        return desired with
        {
            Source = desired.Source with { BlobId = $"{auth?.Users.Count}", Spec = desired.Spec with { Tls = new(), Auth = auth } },
        };
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public void Plan_output_matches_the_golden_file(string name)
    {
        var (desired, live) = Plans[name]();
        var plan = EtcdForecast.ComputePlan(desired, live, EtcdTestStates.Hashes);

        if (name.StartsWith("upgrade-patch", StringComparison.Ordinal))
        {
            plan = new FaultChecks(new FakeTimeProvider()).AddFaultAnalysis(desired, live, plan, EtcdTestStates.Hashes);
        }

        Golden.Matches($"{name}.txt", PlanText.Render(plan, verbose: true));
        if (name == "replace-wiped")
        {
            Golden.Matches($"{name}.md", PlanMarkdown.Render(plan));
            Golden.Matches($"{name}.json", PlanJson.Render(plan));
        }
    }

    [Fact]
    public void Manifest_path_is_escaped_in_the_Markdown_comment()
    {
        var desired = EtcdTestStates.Desired(3);
        var hostile = desired with { Source = desired.Source with { Path = "etcd/@root`|<!-- x.yaml" } };

        var comment = PlanMarkdown.Render(EtcdForecast.ComputePlan(hostile, EtcdTestStates.Running(3), EtcdTestStates.Hashes));

        Assert.DoesNotContain("@root", comment, StringComparison.Ordinal);
        Assert.DoesNotContain("<!--", comment, StringComparison.Ordinal);
        Assert.Contains("\\`\\|", comment, StringComparison.Ordinal);
    }

    private static EtcdDesired Pinned(EtcdDesired desired, char digest) =>
        desired with
        {
            Source = desired.Source with
            {
                Spec = desired.Spec with { ImageDetails = new(Tag: null, $"sha256:{new string(digest, 64)}", Path: null) },
            },
        };

    private static EtcdLive Led(EtcdLive live, int index) =>
        new EtcdModel(EtcdTestStates.Desired(live.Members.Length), EtcdTestStates.Hashes).ApplyTo(
            live,
            new EtcdStep.MoveLeader(0, 0, index, live.Members.Single(m => m.Index == index).Entry!.Id)
        ) with
        {
            IsSettled = true,
        };
}
