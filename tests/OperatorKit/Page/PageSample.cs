using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Decisions.Steps;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Reconcile.Reviews.Text;
using GitOpsOperator.Reconcile.Status;
using GitOpsOperator.Reconcile.Status.Health;
using GitOpsOperator.Reconcile.Status.Text;
using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Sync.Forges;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.OperatorKit.Page;

/// <summary>A sample operator state with a few clusters that need attention and many healthy clusters.</summary>
internal sealed class PageSample
{
    public const string Commit = "3f2a1bc9d8e7f60514233241506f7e8d9cab1f23";
    private const string PullHead = "9d8c7b6a5f4e3d2c1b0a9f8e7d6c5b4a39281706";
    private static readonly DateTimeOffset Day = new(2026, 3, 14, 9, 0, 0, TimeSpan.Zero);

    public PageSample(int healthy)
    {
        Time = new(Day);
        State = new(
            LeadershipState.CreateAlwaysActive(Time),
            new([Repository("platform", "https://github.com/example/platform.git"), Repository("teams", "/srv/git/teams.git")])
        );
        Add("platform", Blocked());
        Add("platform", Progressing(Commit));
        for (var i = 0; i < healthy; i++)
        {
            Add(i % 5 == 0 ? "teams" : "platform", Converged($"team-{i:000}", i));
        }
    }

    public FakeTimeProvider Time { get; }

    public OperatorState State { get; }

    public DateTimeOffset Now => Time.GetUtcNow();

    public void Add(string repository, ClusterReport report) => State.Clusters.StoreReport(repository, report);

    /// <summary>Adds errors in repositories, manifests and the status branch, and two pull requests.</summary>
    /// <param name="unchangedTitle">The title of the pull request that changes no cluster.</param>
    /// <param name="invalidTitle">The title of the invalid pull request. The default contains HTML, which the web UI must escape.</param>
    public PageSample WithTroubles(string unchangedTitle = "Five members for orders", string invalidTitle = "Upgrade <b>billing</b> to 3.6")
    {
        State.StatusWriteErrors["platform"] =
            "Cannot write the status to branch gitops-status/default of https://github.com/example/platform.git: "
            + "the server rejected the request. If a push was rejected, check the branch protection rules and server hooks.";
        State.Repositories.PublishPollResult(
            State.Repositories["platform"] with
            {
                IsPolled = true,
                LastPolled = Time.GetTimestamp(),
                Report = new(
                    "platform",
                    Commit,
                    null,
                    [
                        new(
                            FindingSeverity.Error,
                            new("clusters/ledger.yaml", 9, 12),
                            "spec.version",
                            "\"3.5\" is not a valid etcd version. Specify a full etcd version, such as 3.6.17",
                            "etcd-version",
                            new("etcd", "default", "ledger")
                        ),
                    ]
                ),
            }
        );
        State.Repositories.PublishPollResult(
            State.Repositories["teams"] with
            {
                IsPolled = true,
                Report = new(
                    "teams",
                    null,
                    "Cannot read /srv/git/teams.git: repository not found. "
                        + "Check that the URL is correct and that the credentials have access to the repository.",
                    []
                ),
            }
        );
        State.PullRequests.SetOpen(
            "platform",
            [
                Open(128, unchangedTitle, "alice", Review([])),
                Open(
                    131,
                    invalidTitle,
                    "bob",
                    Review([
                        new(
                            FindingSeverity.Error,
                            new("clusters/billing.yaml", 7, 3),
                            "spec.version",
                            "cannot upgrade from 3.5.16 to 3.6: all members must first run 3.5.32 or later",
                            "version-floor"
                        ),
                    ])
                ),
            ]
        );
        return this;
    }

    /// <summary>Leaves only healthy clusters and one change in progress, and adds a pull request that scales a cluster.</summary>
    public PageSample WithRoutineChanges()
    {
        Add("platform", Progressing(Commit) with { Drifts = [] });
        foreach (var (number, name) in ((string[])["billing", "ledger", "search", "main"]).Index())
        {
            Add("platform", Converged(name, number));
        }

        foreach (var repository in State.Repositories.All.ToArray())
        {
            State.Repositories.PublishPollResult(
                repository with
                {
                    IsPolled = true,
                    LastPolled = Time.GetTimestamp(),
                    Report = new(repository.Name, Commit, null, []),
                }
            );
        }

        var review = Review([]) with { TotalClusterCount = 5, Clusters = [ReviewScaleUp()] };
        State.PullRequests.SetOpen("platform", [Open(128, "Scale billing to five members", "billing-team", review)]);
        return this;
    }

    /// <summary>Adds 200 clusters in the middle of a rollout that one degraded cluster has stopped.</summary>
    public PageSample WithWaves()
    {
        foreach (var number in Enumerable.Range(0, 200))
        {
            var report = Converged($"store-{number:000}", 0);
            Add(
                "platform",
                number switch
                {
                    0 => Degrade(report),
                    < 20 => report with { Desired = "3 members, etcd 3.6.17" },
                    < 24 => report with { Phase = ClusterPhase.Progressing, CurrentStep = $"restart store-{number:000}-1" },
                    _ => report.WithPendingCommit(
                        new(new("waits-for-wave"), "wave eu has not finished", "The operator continues automatically")
                    ),
                }
            );
        }

        RolloutReport rollout = new(
            Commit,
            [new("canary", 4, 4, 4, 0, true), new("eu", 76, 20, 15, 1, false), new("us", 120, 0, 0, 0, false)]
        )
        {
            Stopped = "etcd/store-000 is degraded after the change. Correct or revert the commit",
        };
        SetRepository(new("platform", Commit, null, []) { Rollout = rollout });
        return this;
    }

    public void SetRepository(RepositoryReport report) =>
        State.Repositories.PublishPollResult(
            State.Repositories[report.Repository] with
            {
                IsPolled = true,
                LastPolled = Time.GetTimestamp(),
                Report = report,
            }
        );

    /// <summary>Merges the pull request of <see cref="WithRoutineChanges"/>.</summary>
    public void Merge(ProgressStage stage)
    {
        var reviewed = State.PullRequests.List("platform").Single();
        var progress = new MergeProgress(Commit, [new(reviewed.Clusters[0], stage, "3/3 healthy, scaling 3→5")]);
        var text = ProgressMarkdown.Render(progress, "production/platform", ProgressMarkdown.ExtractReviewedPlan(reviewed.Text), 65_000);
        State.PullRequests.SetOpen("platform", []);
        State.PullRequests.SetMerged(PullReport.FromProgress("platform", reviewed.Pull, progress, text));
    }

    public static PullReport Open(int number, string title, string author, Review review, string head = PullHead)
    {
        var pull = new PullRequest(number, PullRequestState.Open, head, "main", author, false, null, false) { Title = title };
        return PullReport.FromReview("platform", pull, review, ReviewMarkdown.Render(review, 65_000));
    }

    public static ClusterReport Degrade(ClusterReport report) =>
        report with
        {
            Conditions = [new(HealthCheck.Rules.Type, false, "RulesFail", "1 recording rule fails at evaluation")],
        };

    private static ClusterReview ReviewScaleUp()
    {
        var cluster = new ClusterKey("etcd", "default", "billing");
        ImmutableArray<PlannedStep> steps = [.. PlanJoin("billing-3"), .. PlanJoin("billing-4")];
        var plan = new PlanForecast(
            cluster,
            "clusters/billing.yaml:1",
            Commit,
            ["size 3 -> 5"],
            steps,
            new(2, 0, 0, 0),
            [],
            PlanVerdict.Changes,
            null
        )
        {
            Noun = "member",
        };
        return new(cluster, ManifestChangeKind.Changed, [new("spec.size", "3", "5")], plan);

        static PlannedStep[] PlanJoin(string member) =>
            [
                new('+', "AddLearner", member, $"add member {member} as a learner", [], "none", RiskClass.None, "scale down", false),
                new('~', "Promote", member, $"promote {member} to a voting member", [], "none", RiskClass.None, "scale down", false),
            ];
    }

    public static ClusterReport Converged(string name, int number) =>
        new()
        {
            Cluster = new(number % 7 == 3 ? "prometheus" : "etcd", "default", name),
            Revision = Commit,
            Path = $"clusters/{name}.yaml",
            Desired = number % 7 == 3 ? "2 replicas, version 3.5.3" : "3 members, etcd 3.5.16",
            Phase = ClusterPhase.Converged,
            Since = Day.AddHours(-number - 2),
            Summary = number % 7 == 3 ? "2/2 healthy" : "3/3 healthy",
        };

    public ClusterReport Progressing(string revision) =>
        new()
        {
            Cluster = new("etcd", "default", "orders"),
            Revision = revision,
            Path = "clusters/orders.yaml",
            Desired = "5 members, etcd 3.5.16",
            Phase = ClusterPhase.Progressing,
            Since = Now.AddMinutes(-7),
            Summary = "3/3 healthy, scaling 3→5",
            CurrentStep = "waiting for orders-3 to catch up with the leader",
            StepSince = Now.AddSeconds(-42),
            Progress = new(1, 4),
            Remaining = ["promote orders-3 to a voting member", "add member orders-4 as a learner", "promote orders-4 to a voting member"],
            Members =
            [
                Member("orders-0", "leader", 1.21, 7, 0),
                Member("orders-1", "follower", 1.20, 7, 2),
                Member("orders-2", "follower", 1.21, 7, 0),
                Member("orders-3", "learner", 0.34, 7, 81_204),
            ],
            Conditions =
            [
                new("Ready", true, "Quorum", "3 of 3 voting members are healthy. Quorum requires 2") { Since = Now.AddDays(-12) },
                new("Progressing", true, "Progressing", "A change is in progress") { Since = Now.AddMinutes(-7) },
            ],
            LastIncident = new("orders-1", Now.AddHours(-4), "node n7 is not ready", Now.AddHours(-4).AddMinutes(3), "healthy again"),
            Backup = new(Now.AddHours(-3), Now.AddHours(3)),
            History =
            [
                new(Now.AddHours(-4), true, "MemberLost", "orders-1 is lost: node n7 is not ready"),
                new(Now.AddHours(-4).AddMinutes(3), false, "MemberRecovered", "orders-1: healthy again"),
                new(Now.AddMinutes(-7), false, "AddLearner", "add member orders-3 as a learner"),
            ],
            Drifts =
            [
                new(
                    new(
                        "StatefulSet/orders-0",
                        "spec.template.spec.containers[etcd].resources.limits.memory",
                        DriftClass.Drift,
                        "2Gi",
                        "4Gi",
                        new("kubectl-edit", "Update", Now.AddMinutes(-18)),
                        Reverts: true,
                        "reverted"
                    )
                    {
                        LinesToKeep = [new("spec.resources.limits", "{memory: 4Gi}")],
                    },
                    Now.AddMinutes(-18),
                    null,
                    "reverted",
                    "at the next reconcile"
                ),
            ],
        };

    /// <summary>
    /// Returns the report of the scaling cluster at the given minute. Over time, its data grows and is compacted, and its leader changes
    /// once.
    /// </summary>
    public ClusterReport Grown(int minute)
    {
        var report = Progressing(Commit);
        var data = 0.8 + (minute % 90 * 0.006);
        var term = minute < 150 ? 6 : 7;
        return report with
        {
            Members =
            [
                .. report.Members.Select(
                    (member, index) =>
                        Member(member.Name, member.Role, data - (index * 0.01), term, index == 3 ? 24_000 - (minute * 90) : 0)
                ),
            ],
        };
    }

    private ClusterReport Blocked() =>
        new()
        {
            Cluster = new("etcd", "default", "billing"),
            Revision = Commit,
            Path = "clusters/billing.yaml",
            Desired = "3 members, etcd 3.5.16",
            Phase = ClusterPhase.Blocked,
            Since = Now.AddMinutes(-31),
            Summary = "1/3 healthy, no quorum",
            Blocker = new(
                new("quorum-lost"),
                "cannot read the member list: billing-1, billing-2 have not responded within the grace period",
                "Recover enough members to form a quorum. The operator then resumes automatically"
            ),
            BlockedSince = Now.AddMinutes(-31),
        };

    private MemberReport Member(string name, string role, double gibibytes, int term, int behind) =>
        new(name, role, "3.5.16", true, "healthy")
        {
            Since = Now.AddHours(-4),
            Figures =
            [
                new("data", gibibytes * (1L << 30), 2L << 30, $"{ByteSize.Format((long)(gibibytes * (1L << 30)))} of 2Gi"),
                new("term", term, null, $"{term}"),
                new("behind", behind, null, $"{behind}"),
            ],
        };

    public static Review Review(ImmutableArray<Finding> findings) =>
        new()
        {
            Head = PullHead,
            TotalClusterCount = 3,
            Clusters = [],
            Findings = findings,
        };

    private static RepositorySnapshot Repository(string name, string url) => new(name, url) { Links = ForgeLinks.FromUrl(url, null) };
}
