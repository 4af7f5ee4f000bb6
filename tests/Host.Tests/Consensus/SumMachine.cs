using System.Buffers;
using System.Buffers.Binary;
using Wetware.Core;
using Wetware.Fuzz.Raft;
using Wetware.Host.Consensus.StateMachines;

namespace Wetware.Host.Tests.Consensus;

/// <summary>Adds numbers, and replies with the current sum.</summary>
internal sealed class SumMachine : IReplicatedState
{
    private ulong _sum;

    public ulong Digest => Volatile.Read(ref _sum);

    public ulong Clock { get; private set; }

    public long Bytes => sizeof(ulong);

    public void Apply(LogIndex index, ulong time, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
    {
        Clock = Math.Max(Clock, time);
        _sum += BinaryPrimitives.ReadUInt64LittleEndian(command);
        Query(default, reply);
    }

    public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(answer.GetSpan(8), _sum);
        answer.Advance(8);
    }

    public IStateCapture Capture()
    {
        var output = new ArrayBufferWriter<byte>();
        Query(default, output);
        return new WrittenCapture(output.WrittenMemory);
    }

    public Action Load(IStoredBytes snapshot)
    {
        var loaded = BinaryPrimitives.ReadUInt64LittleEndian(BytesInMemory.ReadAll(snapshot));
        return () => _sum = loaded;
    }
}
