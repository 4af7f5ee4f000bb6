using System.Buffers;
using Wetware.Protocol.Machines;

namespace Wetware.Samples.Machine;

internal sealed class Counter : IReplicatedMachine
{
    private long _total;

    public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
    {
        _total += command.Length == sizeof(long) ? BitConverter.ToInt64(command) : 0;
        Query([], reply);
    }

    public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) => answer.Write(BitConverter.GetBytes(_total));

    public void Save(Stream output, int version) => output.Write(BitConverter.GetBytes(_total));

    public void Load(Stream input, int version) => _total = new BinaryReader(input).ReadInt64();

    public ulong? Digest() => (ulong)_total;
}
