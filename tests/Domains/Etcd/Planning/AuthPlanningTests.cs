using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning;

/// <summary>Users and roles of etcd's authentication, on the model.</summary>
public sealed class AuthPlanningTests
{
    private static readonly EtcdRole Billing = new("billing", [new(PermissionType.ReadWrite, KeyRange.Below("/billing/"))]);
    private static readonly EtcdAuth Alone = new([new("billing", ["billing"])], [Billing]);
    private static readonly EtcdAuth Everybody = Alone with { Users = [.. Alone.Users, new("client", ["root"])] };
    private static readonly EtcdLive Nothing = Scene.Nothing with { Certificates = new() };

    /// <summary>Those have other names, and kubelets need minutes to bring applications the operator's.</summary>
    [Fact]
    public void It_does_not_come_together_with_the_end_of_certificates_that_somebody_else_has_made()
    {
        var context = EtcdPlanner.Context(Scene.Desired(3), Scene.Running(3));
        var given = Scene.Desired(3).Spec with { Tls = new() { Certificates = new("orders-members", "orders-client") } };

        var refused = AuthenticationRules.CutOff(context, given, given with { Tls = new(), Auth = Everybody });

        Assert.Equal("clients-cut-off", refused?.By.Rule);
        Assert.Null(AuthenticationRules.CutOff(context, given with { Tls = new() }, given with { Tls = new(), Auth = Everybody }));
    }

    [Fact]
    public void A_new_cluster_turns_nobody_away_who_has_a_user()
    {
        var live = AtRest(Alone, Nothing);

        Assert.Equal((true, Alone), (live.Auth!.IsOn, live.Auth.Granted));
        Assert.Equal(["billing"], live.Certificates!.Users.Keys);
        Assert.True(live.Record!.HasAuth);
    }

    [Fact]
    public void Users_and_their_certificates_are_there_before_it_is_switched_on()
    {
        var live = AtRest(null, Nothing);

        var steps = new List<EtcdStep>();
        AtRest(Everybody, live, steps);

        var on = steps.FindIndex(step => step is EtcdStep.SwitchAuthentication { On: true });
        Assert.True(on > 0);
        Assert.DoesNotContain(steps, step => step is EtcdStep.UpdateMember or EtcdStep.RevertDrift);
        Assert.True(steps.FindLastIndex(step => step is EtcdStep.ApplyRole or EtcdStep.ApplyUser or EtcdStep.IssueCertificate) < on);
    }

    /// <summary>etcd 3.4 has no answer to whether its authentication is on.</summary>
    [Fact]
    public void Members_of_a_release_that_cannot_say_who_is_known_are_upgraded_first()
    {
        var old = Scene.Desired(3, version: "3.4.37");
        var live = Scene.Until(
            old with
            {
                Source = old.Source with { Spec = old.Spec with { Tls = new() } },
            },
            Nothing,
            _ => false,
            EtcdHashes.Rendered
        );

        var steps = new List<EtcdStep>();
        var upgraded = AtRest(Everybody, live with { Auth = null }, steps);

        Assert.True(upgraded.Auth!.IsOn);
        Assert.True(steps.FindLastIndex(step => step is EtcdStep.UpdateMember) < steps.FindIndex(step => step is EtcdStep.ApplyRole));
    }

    [Fact]
    public void Applications_without_a_user_of_their_own_are_not_cut_off_in_one_step()
    {
        var live = AtRest(null, Nothing);

        Assert.Equal("clients-cut-off", Decide(Alone, live).Decision.Blocker?.Rule);
        Assert.Equal(Alone, AtRest(Alone, AtRest(Everybody, live)).Auth!.Granted);

        var lost = LossTests.Gone(LossTests.Tokens(live)) with { Auth = AuthLive.Untouched };
        var written = Scene.Until(Desired(Alone), lost, now => now.Record is not null, EtcdHashes.Rendered);
        Assert.Equal("clients-cut-off", Decide(Alone, written).Decision.Blocker?.Rule);
    }

    [Fact]
    public void It_is_switched_off_before_members_change_and_what_was_for_it_goes()
    {
        var live = AtRest(Everybody, Nothing);

        var steps = new List<EtcdStep>();
        var open = AtRest(null, live, steps);

        Assert.Equal((false, false), (open.Auth!.IsOn, open.Record!.HasAuth));
        Assert.Empty(open.Certificates!.Users);
        Assert.Contains(new EtcdStep.SwitchAuthentication(On: false), steps);
    }

    /// <summary>Of the record that was there nothing is known, but that it was there.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void It_is_switched_off_also_where_the_record_was_written_anew(bool isChangedMeanwhile)
    {
        var lost = LossTests.Gone(LossTests.Tokens(AtRest(Alone, Nothing)));

        var open = AtRest(null, isChangedMeanwhile ? lost : AtRest(Alone, lost));

        Assert.Equal((false, false), (open.Auth!.IsOn, open.Record!.HasAuth));
        Assert.Empty(open.Certificates!.Users);
    }

    [Fact]
    public void A_quorum_is_enough_to_take_a_right_away()
    {
        var more = Alone with { Users = [.. Alone.Users, new("former", ["billing"])] };
        var live = AtRest(more, Nothing).With(2, member => member.HeldUp(pod => pod with { Node = null }));

        var reduced = Scene.Until(Desired(Alone), live, now => now.Auth!.Granted == Alone, EtcdHashes.Rendered);

        Assert.Equal(2, reduced.Members.Count(MemberHealth.IsHealthyVoter));
    }

    /// <summary>The newcomer may be waited for for days.</summary>
    [Fact]
    public void A_right_is_taken_away_while_no_node_takes_a_newcomer()
    {
        var more = Alone with { Users = [.. Alone.Users, new("former", ["billing"])] };
        var joining = Scene.Until(
            Desired(more, size: 5),
            AtRest(more, Nothing),
            now => now.Members.Any(one => one is { Entry.IsLearner: true, Pod: not null }),
            EtcdHashes.Rendered
        );
        var waiting = joining.With(3, member => member.HeldUp(pod => pod with { Node = null }));

        var reduced = Scene.Until(Desired(Alone, size: 5), waiting, now => now.Auth!.Granted == Alone, EtcdHashes.Rendered);

        Assert.Single(reduced.Members, member => member.Entry is { IsLearner: true });
    }

    [Fact]
    public void A_new_cluster_is_closed_before_its_second_member_comes()
    {
        var first = Scene.Until(Desired(Alone), Nothing, live => live.Record?.Intent is EtcdIntent.Add, EtcdHashes.Rendered);

        Assert.True(first.Auth!.IsOn);
    }

    /// <summary>The data of a snapshot may be of a time when it was on; whether it was, is noted with the snapshot.</summary>
    [Theory]
    [InlineData(null, true)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public void A_cluster_that_begins_with_a_snapshot_asks_etcd_unless_it_is_known(bool? wasOn, bool asks)
    {
        var content = new TestRestoreContent(new(3, 5, 33), 7, 5);
        var kept = new KeptSnapshot("snapshot-1.db", new(3, 5, 33))
        {
            Served = wasOn is null ? null : new TestRestoreResult(1) { Content = wasOn.Value ? null : content },
        };
        var desired = Desired(null);
        desired = desired with { Source = desired.Source with { Spec = desired.Spec with { Restore = new(null, kept.File) } } };
        var founding = Scene.Until(desired, Nothing, live => live.Members.Any(MemberHealth.IsUp), EtcdHashes.Rendered);
        var listed = founding with { SnapshotClaim = new("claim", Terminating: false), Record = founding.Record! with { Snapshot = kept } };

        var founded = Scene.Until(desired, listed, live => live.Record!.ClusterId is not null, EtcdHashes.Rendered);

        Assert.Equal(asks, founded.Record!.HasAuth);
        if (asks)
        {
            var open = Scene.Until(
                desired,
                founded with
                {
                    Auth = AuthLive.Untouched with { IsOn = true },
                },
                live => !live.Record!.HasAuth,
                EtcdHashes.Rendered
            );
            Assert.False(open.Auth!.IsOn);
        }
    }

    [Theory]
    [InlineData("root", false)]
    [InlineData("billing", false)]
    [InlineData("nothing", true)]
    [InlineData(null, true)]
    public void Applications_are_cut_off_as_well_where_their_user_may_do_nothing(string? role, bool isRefused)
    {
        var auth = EtcdAuth.Create([new(EtcdAuth.Client, role is null ? [] : [role])], [Billing, new("nothing", [])]);

        var refused = Decide(auth, AtRest(null, Nothing)).Decision.Blocker?.Rule == "clients-cut-off";

        Assert.Equal(isRefused, refused);
    }

    /// <summary>With a certificate that others have made for it this operator is none of etcd's users.</summary>
    [Fact]
    public void The_operator_stays_root_until_it_is_switched_off()
    {
        var live = AtRest(Everybody, Nothing);
        var was = live.Record!.Accepted!;
        var certificates = live.Certificates!;
        var accepted = was with
        {
            BlobId = "given",
            Spec = was.Spec with
            {
                Auth = null,
                Tls = new() { Certificates = new("members", "operator") },
            },
        };
        var changed = live with
        {
            Record = live.Record with { Accepted = accepted },
            Certificates = certificates with
            {
                GivenToMembers = certificates.Members[0] with
                {
                    Names = "*.orders-peers.default.svc,*.orders-peers.default.svc.cluster.local,orders-client.default.svc",
                },
                GivenToOperator = certificates.Operator! with { Serial = "given" },
            },
        };
        var desired = Desired(null) with { Source = accepted };

        var open = Scene.Until(
            desired,
            changed,
            now => !now.Auth!.IsOn || now.Certificates!.Operator!.Serial == "given",
            EtcdHashes.Rendered
        );

        Assert.False(open.Auth!.IsOn);
        Assert.Equal("given", Scene.Until(desired, open, _ => false, EtcdHashes.Rendered).Certificates!.Operator!.Serial);
    }

    [Fact]
    public void What_somebody_has_switched_on_by_hand_stays_on()
    {
        var live = AtRest(null, Nothing) with { Auth = AuthLive.Untouched with { IsOn = true } };

        Assert.IsType<Decision<EtcdStep>.Converged>(Decide(null, live).Decision);
    }

    [Fact]
    public void Rights_that_somebody_gave_by_hand_are_taken_back()
    {
        var live = AtRest(Alone, Nothing);
        var role = Billing with { Permissions = [new(PermissionType.ReadWrite, KeyRange.All)] };
        var changed = live with
        {
            Auth = live.Auth! with { Granted = new([.. Alone.Users, new("mallory", ["root"])], [role, new("other", [])]) },
        };

        var steps = new List<EtcdStep>();
        Assert.Equal(Alone, AtRest(Alone, changed, steps).Auth!.Granted);
        Assert.Equal([new EtcdStep.ApplyRole(Billing), new EtcdStep.RemoveUser("mallory"), new EtcdStep.RemoveRole("other")], steps);
    }

    [Fact]
    public void Nothing_is_changed_while_etcd_does_not_say_what_there_is()
    {
        var live = AtRest(Alone, Nothing) with { Auth = null };

        var (decision, rule) = Decide(Alone, live);
        Assert.Equal("authentication", rule);
        Assert.IsType<Decision<EtcdStep>.Progress>(decision);
    }

    private static (Decision<EtcdStep> Decision, string Rule) Decide(EtcdAuth? auth, EtcdLive live) =>
        EtcdPlanner.Decide(Desired(auth), live, EtcdHashes.Rendered);

    private static EtcdLive AtRest(EtcdAuth? auth, EtcdLive live, List<EtcdStep>? steps = null)
    {
        EtcdStep? last = null;
        return Scene.Until(
            Desired(auth),
            live,
            now =>
            {
                if (Decide(auth, now).Decision is Decision<EtcdStep>.Act { Step: var step } && step != last)
                {
                    steps?.Add(last = step);
                }

                return false;
            },
            EtcdHashes.Rendered
        );
    }

    private static EtcdDesired Desired(EtcdAuth? auth, int size = 3)
    {
        var desired = Scene.Desired(size, version: "3.5.33");
        var name = auth is null ? "open" : string.Join('-', auth.Users.Select(user => user.Name));
        return desired with
        {
            Source = desired.Source with { BlobId = name, Commit = name, Spec = desired.Spec with { Tls = new(), Auth = auth } },
        };
    }
}
