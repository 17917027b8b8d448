using System.Collections.Concurrent;
using System.Net.Security;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;

namespace GitOpsOperator.Bench.Simulation;

/// <summary>The running members of all simulated clusters, by the DNS name of their pods.</summary>
internal sealed class SimulatedMembers
{
    private readonly ConcurrentDictionary<string, SimulatedCluster> _clusters = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, SimulatedMember> _byHost = new(StringComparer.Ordinal);

    public SimulatedMember? Find(string host) => _byHost.GetValueOrDefault(host);

    /// <param name="flags">The member's command-line flags, without the leading hyphens.</param>
    public void Start(IReadOnlyDictionary<string, string> flags, string version, SslStreamCertificateContext certificate)
    {
        var clientUrl = flags["advertise-client-urls"];
        var host = new Uri(clientUrl).Host;

        // All members of a cluster share the domain of the peer Service.
        var cluster = _clusters.GetOrAdd(host[host.IndexOf('.', StringComparison.Ordinal)..], _ => new(version));
        _byHost[host] = new(cluster, cluster.Join(flags["name"], flags["initial-advertise-peer-urls"], clientUrl), certificate);
    }
}

internal sealed record SimulatedMember(SimulatedCluster Cluster, ulong Id, SslStreamCertificateContext Certificate);

/// <summary>
/// A healthy etcd cluster without data, whose first member is always the leader. It serves the calls with which the operator creates and
/// observes a cluster.
/// </summary>
internal sealed class SimulatedCluster(string version)
{
    private const ulong Term = 2;
    private const long DatabaseBytes = 20_480;

    private readonly Lock _lock = new();
    private readonly ulong _id = NewId();
    private readonly List<Member> _members = [];
    private ulong _raftIndex = 4;

    /// <summary>Starts the first member, or a learner that was added with the same peer URL. Returns the member's ID.</summary>
    public ulong Join(string name, string peerUrl, string clientUrl)
    {
        lock (_lock)
        {
            var member =
                _members.Count == 0 ? Add(peerUrl, isLearner: false) : _members.Single(candidate => candidate.PeerURLs.Contains(peerUrl));
            member.Name = name;
            member.ClientURLs.Add(clientUrl);
            return member.ID;
        }
    }

    /// <summary>Handles a unary gRPC call to one member and returns the serialized response.</summary>
    /// <exception cref="RpcException">The simulation does not support the method.</exception>
    public byte[] Call(ulong memberId, string method, ReadOnlySpan<byte> request)
    {
        lock (_lock)
        {
            var header = new ResponseHeader
            {
                ClusterId = _id,
                MemberId = memberId,
                Revision = 1,
                RaftTerm = Term,
            };
            IMessage response = method switch
            {
                "/etcdserverpb.Maintenance/Status" => Status(header),
                "/etcdserverpb.KV/Range" => new RangeResponse { Header = header },
                "/etcdserverpb.Cluster/MemberList" => new MemberListResponse { Header = header, Members = { _members } },
                "/etcdserverpb.Cluster/MemberAdd" => AddLearner(header, MemberAddRequest.Parser.ParseFrom(request)),
                "/etcdserverpb.Cluster/MemberPromote" => Promote(header, MemberPromoteRequest.Parser.ParseFrom(request)),
                _ => throw new RpcException(new(StatusCode.Unimplemented, $"the simulated members do not support {method}")),
            };
            return response.ToByteArray();
        }
    }

    private static ulong NewId() => (ulong)Random.Shared.NextInt64(1, long.MaxValue);

    private StatusResponse Status(ResponseHeader header) =>
        new()
        {
            Header = header,
            Version = version,
            DbSize = DatabaseBytes,
            DbSizeInUse = DatabaseBytes,
            Leader = _members[0].ID,
            RaftIndex = _raftIndex,
            RaftAppliedIndex = _raftIndex,
            RaftTerm = Term,
            IsLearner = _members.Single(member => member.ID == header.MemberId).IsLearner,
        };

    private MemberAddResponse AddLearner(ResponseHeader header, MemberAddRequest request) =>
        new()
        {
            Header = header,
            Member = Add(request.PeerURLs.Single(), request.IsLearner),
            Members = { _members },
        };

    private MemberPromoteResponse Promote(ResponseHeader header, MemberPromoteRequest request)
    {
        _members.Single(member => member.ID == request.ID).IsLearner = false;
        _raftIndex++;
        return new() { Header = header, Members = { _members } };
    }

    private Member Add(string peerUrl, bool isLearner)
    {
        _raftIndex++;
        _members.Add(
            new()
            {
                ID = NewId(),
                PeerURLs = { peerUrl },
                IsLearner = isLearner,
            }
        );
        return _members[^1];
    }
}
