using System.Buffers;
using System.Buffers.Binary;
using System.Collections;
using System.Text;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;

namespace Wetware.Types.Driver;

/// <summary>The only replica of a machine. It writes the log entries of a cluster level itself, so that each release gets the same bytes.</summary>
internal sealed class Replica
{
    private const int Validated = 2;
    private const int RejectsBadEffects = 16;
    private const int ReadsWhole = 64;

    private readonly int _level;
    private readonly ulong _session;
    private ulong _index;

    public Replica(Func<IReplicatedMachine> create, int level)
    {
        _level = level;
        Core = new(new("m", create));
        Apply(new MachineRequest(MachineRequestKind.Switch, Number: 1, Account: (uint)level).Encode());
        _session = BinaryPrimitives.ReadUInt64LittleEndian(
            Apply(new MachineRequest(MachineRequestKind.OpenSession, Number: 7).Encode()).AsSpan(1)
        );
    }

    public MachineCore Core { get; }

    /// <summary>Adds what replicas compare.</summary>
    public static void Hash(MachineCore core, Dictionary<string, ulong> hashes)
    {
        hashes["checksum"] = (ulong)Release.Get(core, "Checksum")!;
        if (Release.Get(core, "Codec") is { } codec)
        {
            foreach (var member in (IEnumerable)Release.Call(codec, "TakeDigests")!)
            {
                hashes[$"{Release.Get(member, "Path")} {Release.Get(member, "Id")}"] = (ulong)Release.Get(member, "Hash")!;
            }
        }
    }

    /// <exception cref="InvalidOperationException">The command has failed.</exception>
    public byte[] Execute(byte[] command, Dictionary<string, ulong> hashes)
    {
        var body = new ArrayBufferWriter<byte>();
        MachineRequest.WriteItem(body, command, (MachineStatus)(Validated | RejectsBadEffects | (_level >= 9 ? ReadsWhole : 0)));
        var header = new MachineRequest(MachineRequestKind.Admitted, _session, _index, _level >= 10 ? (uint)_level << 16 : 0);
        ReadOnlySpan<byte> items = Apply(header.Encode(body.WrittenSpan)).AsSpan(1);
        Hash(Core, hashes);
        return MachineRequest.TryReadItem(ref items, out var reply, out var status) && status == MachineStatus.Ok
            ? reply.ToArray()
            : throw new InvalidOperationException(Encoding.UTF8.GetString(reply));
    }

    /// <exception cref="InvalidOperationException">The query has failed.</exception>
    public byte[] Query(byte[] query)
    {
        var answer = Core.Query(query);
        return answer[0] == (byte)MachineStatus.Ok
            ? answer[1..]
            : throw new InvalidOperationException(Encoding.UTF8.GetString(answer.AsSpan(1)));
    }

    /// <exception cref="InvalidOperationException">The replica would take no snapshot.</exception>
    public byte[] Snapshot()
    {
        object?[] arguments = [int.MaxValue, null];
        if (Release.Get(Core, "Codec") is { } codec && Release.Call(codec, "TryVerify", arguments) is true && arguments[1] is string loss)
        {
            throw new InvalidOperationException(loss);
        }

        using var snapshot = new MemoryStream();
        Core.Capture(out _)(snapshot);
        return snapshot.ToArray();
    }

    private byte[] Apply(byte[] entry) => Core.Apply(new(++_index), 1_000, entry).ToArray();
}
