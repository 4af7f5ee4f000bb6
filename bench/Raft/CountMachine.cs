using System.Buffers;
using System.Buffers.Binary;
using Wetware.Core;
using Wetware.Fuzz.Raft;
using Wetware.Host.Consensus.StateMachines;

namespace Wetware.Bench.Raft;

/// <summary>A state machine that only counts commands, so that it does not slow down the log.</summary>
internal sealed class CountMachine : IReplicatedState
{
    private ulong _count;

    public ulong Digest => Volatile.Read(ref _count);

    public long Bytes => sizeof(ulong);

    public void Apply(LogIndex index, ulong time, ReadOnlySpan<byte> command, IBufferWriter<byte> reply) =>
        Volatile.Write(ref _count, _count + 1);

    public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(answer.GetSpan(sizeof(ulong)), _count);
        answer.Advance(sizeof(ulong));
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
        return () => _count = loaded;
    }
}
