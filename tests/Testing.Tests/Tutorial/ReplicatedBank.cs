using System.Buffers;
using System.Runtime.InteropServices;
using Wetware.Protocol.Machines;

namespace Wetware.Testing.Tests.Tutorial;

/// <summary>Its snapshot forgets a field.</summary>
internal sealed class ReplicatedBank : Bank, IReplicatedMachine
{
    public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply) => Query(command, reply);

    public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) =>
        answer.Write(BitConverter.GetBytes(Execute(new(query[0], query[1], query[2]))));

    // The bug: Receipts is not in the snapshot.
    public void Save(Stream output, int version) => output.Write(MemoryMarshal.AsBytes(Balances.AsSpan()));

    public void Load(Stream input, int version) => input.ReadExactly(MemoryMarshal.AsBytes(Balances.AsSpan()));
}
