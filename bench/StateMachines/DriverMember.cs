using System.Buffers;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Wetware.Raft.Driver;

namespace Wetware.Bench.StateMachines;

/// <summary>A member on the driver of Wetware.Raft, with mutual TLS and otherwise the default options. Its machine counts commands.</summary>
internal sealed class DriverMember(RaftMember member, DriverMember.Counter counter, string address) : IMember
{
    /// <summary>The index of the log takes 24 bytes for each entry, until the second snapshot frees entries for reuse.</summary>
    public int CommandsUntilSteady => 400_000;

    public static async Task<IMember> StartAsync(string folder, int[] ports, int index)
    {
        var addresses = Array.ConvertAll(ports, static port => $"127.0.0.1:{port}");
        var certificate = SharedCertificate.Read(folder);
        var counter = new Counter();
        var options = new RaftMemberOptions
        {
            Folder = Path.Combine(folder, $"{index}"),
            Address = addresses[index],
            Members = addresses,
            Secure = (stream, dialed, _) => SecureAsync(stream, dialed is not null, certificate),
        };
        return new DriverMember(await RaftMember.StartAsync(counter, options), counter, addresses[index]);
    }

    public async Task LeadAsync()
    {
        while (member.Leader != address)
        {
            await Task.Delay(100);
        }

        await CountAsync();
    }

    public Func<ValueTask> NewCaller(byte[] command)
    {
        var reply = new ArrayBufferWriter<byte>();
        return () =>
        {
            reply.ResetWrittenCount();
            return member.ProposeAsync(command, reply);
        };
    }

    public async Task<long> CountAsync() => await member.ReadAsync(() => counter.Count);

    public ValueTask DisposeAsync() => member.DisposeAsync();

    private static async Task<Stream> SecureAsync(Stream stream, bool isClient, X509Certificate2 certificate)
    {
        var tls = new SslStream(stream, false, (_, peer, _, _) => peer?.GetRawCertData().SequenceEqual(certificate.RawData) == true);
        await (
            isClient
                ? tls.AuthenticateAsClientAsync("localhost", [certificate], checkCertificateRevocation: false)
                : tls.AuthenticateAsServerAsync(certificate, clientCertificateRequired: true, checkCertificateRevocation: false)
        );
        return tls;
    }

    internal sealed class Counter : IStateMachine
    {
        public long Count { get; private set; }

        public void Apply(ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
        {
            BitConverter.TryWriteBytes(reply.GetSpan(sizeof(long)), ++Count);
            reply.Advance(sizeof(long));
        }

        public void Save(Stream output) => output.Write(BitConverter.GetBytes(Count));

        public void Load(Stream input)
        {
            using var reader = new BinaryReader(input);
            Count = reader.ReadInt64();
        }
    }
}
