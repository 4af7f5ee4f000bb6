using System.Buffers;
using System.Text;
using Wetware.Protocol.Machines;

namespace Wetware.Samples.Tickets;

/// <summary>Each command takes the next ticket. A query returns how many are taken.</summary>
internal sealed class TicketCounter : IReplicatedMachine
{
    private ulong _last;

    public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
    {
        _last++;
        reply.Write(Encoding.UTF8.GetBytes(context.Version >= 2 ? $"T-{_last}" : $"{_last}"));
    }

    public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) => answer.Write(BitConverter.GetBytes(_last));

    public void Save(Stream output, int version) => output.Write(BitConverter.GetBytes(_last));

    public void Load(Stream input, int version) => _last = new BinaryReader(input).ReadUInt64();

    public ulong? Digest() => _last;
}
