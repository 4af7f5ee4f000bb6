using System.Net;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Wetware.Bench.Brokers;

namespace Wetware.Bench.Raft;

/// <summary>Three members of DotNext.Net.Cluster in this process, with its log on disk, over loopback.</summary>
internal sealed class DotNextCluster : IAsyncDisposable
{
    private readonly List<(RaftCluster Member, WriteAheadLog Log)> _members = [];

    /// <summary>Returns the leader.</summary>
    public async Task<IRaftCluster> StartAsync(string folder)
    {
        var addresses = Array.ConvertAll(Servers.FreePorts(3), static port => new IPEndPoint(IPAddress.Loopback, port));
        foreach (var address in addresses)
        {
            // Longer timeouts than the default, so that a busy machine keeps its leader.
            var options = new RaftCluster.TcpConfiguration(address)
            {
                ConfigurationStorage = null,
                ColdStart = false,
                LowerElectionTimeout = 1_000,
                UpperElectionTimeout = 2_000,
                RequestTimeout = TimeSpan.FromSeconds(5),
                TransmissionBlockSize = 64 << 10,
            };
            var members = (
                (InMemoryClusterConfigurationStorage<EndPoint>)options.ConfigurationStorage!
            ).CreateInitialConfigurationBuilder();
            Array.ForEach(addresses, one => members.Add(one));
            members.Build();
            var log = new WriteAheadLog(
                new() { Location = Path.Combine(folder, $"{address.Port}"), ChunkSize = 16 << 20 },
                IStateMachine.CreateNoOp(1L << 40)
            );
            _members.Add((new RaftCluster(options) { AuditTrail = log }, log));
        }

        await Task.WhenAll(_members.Select(static one => one.Member.StartAsync(default)));
        var elections = _members.ConvertAll(static one => one.Member.WaitForLeadershipAsync(default));
        return _members[elections.IndexOf(await Task.WhenAny(elections).WaitAsync(TimeSpan.FromMinutes(1)))].Member;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var (member, log) in _members)
        {
            await member.StopAsync(default);
            await member.DisposeAsync();
            await log.DisposeAsync();
        }
    }
}
