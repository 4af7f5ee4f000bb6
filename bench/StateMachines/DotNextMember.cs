using System.Net;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using DotNext.Net.Security;

namespace Wetware.Bench.StateMachines;

/// <summary>
/// A member of DotNext.Net.Cluster over TCP with mutual TLS 1.3, whose state machine does nothing. It has no command sessions, by which
/// Wetware recognises a client's retries. In 6.12.2, the leader syncs an entry before it commits it. A follower acknowledges once it has
/// appended it in memory, and syncs in the background.
/// </summary>
internal sealed class DotNextMember(RaftCluster member, WriteAheadLog log) : IMember
{
    public static async Task<IMember> StartAsync(string folder, int[] ports, int index)
    {
        var addresses = Array.ConvertAll(ports, static port => new IPEndPoint(IPAddress.Loopback, port));
        // Longer timeouts than the default, so that the cluster keeps its leader on a busy host.
        var options = new RaftCluster.TcpConfiguration(addresses[index])
        {
            ConfigurationStorage = null,
            ColdStart = false,
            LowerElectionTimeout = 1_000,
            UpperElectionTimeout = 2_000,
            RequestTimeout = TimeSpan.FromSeconds(5),
            TransmissionBlockSize = 64 << 10,
            SslOptions = Secure(SharedCertificate.Read(folder)),
        };
        var members = ((InMemoryClusterConfigurationStorage<EndPoint>)options.ConfigurationStorage!).CreateInitialConfigurationBuilder();
        Array.ForEach(addresses, one => members.Add(one));
        members.Build();
        var log = new WriteAheadLog(
            new()
            {
                Location = Path.Combine(folder, $"{index}"),
                ChunkSize = 16 << 20,
                // DotNext's documentation names this strategy as the fastest for writes.
                MemoryManagement = WriteAheadLog.MemoryManagementStrategy.PrivateMemory,
            },
            IStateMachine.CreateNoOp(1L << 40)
        );
        var member = new RaftCluster(options) { AuditTrail = log };
        await member.StartAsync(default);
        return new DotNextMember(member, log);
    }

    public async Task LeadAsync()
    {
        await member.WaitForLeadershipAsync(default);
        // Commit one command first. Then the entry that a new leader appends is already in the log, and is not counted as part of a load.
        await NewCaller([0])();
    }

    public Func<ValueTask> NewCaller(byte[] command) => () => member.ReplicateAsync((ReadOnlyMemory<byte>)command);

    public async Task<long> CountAsync()
    {
        var last = log.LastEntryIndex;
        await log.WaitForApplyAsync(last, CancellationToken.None);
        return last;
    }

    public async ValueTask DisposeAsync()
    {
        await member.StopAsync(default);
        await member.DisposeAsync();
        await log.DisposeAsync();
    }

    private static SslOptions Secure(X509Certificate2 own)
    {
        var options = new SslOptions();
        var (server, client) = (options.ServerOptions, options.ClientOptions);
        (server.ServerCertificate, server.ClientCertificateRequired) = (own, true);
        (client.ClientCertificates, client.TargetHost) = ([own], "localhost");
        server.EnabledSslProtocols = client.EnabledSslProtocols = SslProtocols.Tls13;
        server.RemoteCertificateValidationCallback = client.RemoteCertificateValidationCallback = (_, other, _, _) =>
            other is not null && other.GetRawCertData().AsSpan().SequenceEqual(own.RawData);
        return options;
    }
}
