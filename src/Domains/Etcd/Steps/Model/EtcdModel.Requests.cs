namespace GitOpsOperator.Domains.Etcd.Steps.Model;

/// <summary>Models the effect of the requests to etcd.</summary>
public sealed partial record EtcdModel
{
    private EtcdLive PredictRequest(EtcdLive live, EtcdWrite write) =>
        write switch
        {
            EtcdWrite.AddLearner(var index) => WithMemberEntry(
                live,
                new(CreateMemberId(index), "", GetPeerUrl(live, index), IsLearner: true)
            ),
            EtcdWrite.Promote(_, var id) => Promote(live, id),
            EtcdWrite.RemoveMember(_, var id) => RemoveMember(live, id),
            EtcdWrite.RemoveForeignMember(var id) => WithoutListedMember(live, id) with
            {
                Import = live.Import is { } import ? import with { Members = import.Members.RemoveAll(member => member.Id == id) } : null,
            },
            EtcdWrite.RemoveUnknownMember(var id, _) => WithoutListedMember(live, id) with
            {
                UnknownEntries = live.UnknownEntries.RemoveAll(memberEntry => memberEntry.Id == id),
            },
            EtcdWrite.UpdatePeerUrl(_, var entry) => WithMemberEntry(live, entry),
            EtcdWrite.MoveLeader(_, var id) => TransferLeadership(live, id),
            EtcdWrite.EnableDowngrade(var version) => WithDowngradeTarget(live, version),
            EtcdWrite.CancelDowngrade => WithDowngradeTarget(live, targetVersion: null),
            EtcdWrite.Compact => live with { HasHistory = false, CompactionRevision = null },
            EtcdWrite.Defragment(var index) => ChangeMember(live, index, member =>
                ChangeMemberStatus(member, (status, _) => status with { DbSizeBytes = live.GetBytesInUse(status) })
            ),
            EtcdWrite.Disarm(var alarm) => live with
            {
                Members = [.. live.Members.Select(member => ChangeMemberStatus(member, (status, _) => WithoutAlarm(status, alarm)))],
            },
            EtcdWrite.ApplyRole(var role) => ChangeAuth(live, auth =>
                EtcdAuth.Create(auth.Users, auth.Roles.Where(other => other.Name != role.Name).Append(role))
            ),
            EtcdWrite.ApplyUser(var user) => ChangeAuth(live, auth =>
                EtcdAuth.Create(auth.Users.Where(other => other.Name != user.Name).Append(user), auth.Roles)
            ),
            EtcdWrite.RemoveRole(var name) => ChangeAuth(live, auth =>
                auth with
                {
                    Roles = [.. auth.Roles.Where(role => role.Name != name)],
                }
            ),
            EtcdWrite.RemoveUser(var name) => ChangeAuth(live, auth =>
                auth with
                {
                    Users = [.. auth.Users.Where(user => user.Name != name)],
                }
            ),
            EtcdWrite.SwitchAuthentication(var isEnabled) => live with { Auth = live.Auth! with { IsEnabled = isEnabled } },

            // The model assumes that all checks pass.
            EtcdWrite.ConfirmFresh or EtcdWrite.ConfirmRestart or EtcdWrite.ConfirmClaim or EtcdWrite.ConfirmVoters => live,
            EtcdWrite.ConfirmOperatorImage or EtcdWrite.AwaitDns or EtcdWrite.Postpone => live,
        };

    private static EtcdLive Promote(EtcdLive live, ulong memberId) =>
        live.Members.FirstOrDefault(member => member.Entry?.Id == memberId) is { Entry: { } entry } learner
            ? ChangeMember(WithMemberEntry(live, entry with { IsLearner = false }), learner.Index, MarkServing)
            : live;

    private static MemberLive MarkServing(MemberLive member) =>
        member.Endpoint is EndpointLive.Reachable { Status: var status }
            ? member with
            {
                Endpoint = new EndpointLive.Reachable(status with { IsLearner = false, ServesLinearizableReads = true }),
                Pod = member.Pod is { Terminating: false } pod ? pod with { Ready = true } : member.Pod,
            }
            : member;

    private static EtcdLive RemoveMember(EtcdLive live, ulong memberId)
    {
        if (live.Members.FirstOrDefault(member => member.Entry?.Id == memberId) is not { } listedMember)
        {
            return live;
        }

        var removedMember = listedMember with { Entry = null, Endpoint = new EndpointLive.Unreachable(IsBeyondGrace: false) };
        return WithoutListedMember(ChangeMember(live, removedMember.Index, _ => removedMember), memberId);
    }

    private static EtcdLive WithoutListedMember(EtcdLive live, ulong memberId) =>
        live with
        {
            Membership = live.Membership?.WithoutMember(memberId),
            IsSettled = false,
        };

    private static EndpointStatus WithoutAlarm(EndpointStatus status, MemberAlarm alarm) =>
        status with
        {
            Alarms = status.MemberId == alarm.MemberId ? status.Alarms.Remove(alarm.Name) : status.Alarms,
            OtherAlarms = status.OtherAlarms.Remove(alarm),
        };

    internal static EtcdLive ChangeAuth(EtcdLive live, Func<EtcdAuth, EtcdAuth> change) =>
        live with
        {
            Auth = live.Auth! with { UsersAndRoles = change(live.Auth.UsersAndRoles) },
        };
}
