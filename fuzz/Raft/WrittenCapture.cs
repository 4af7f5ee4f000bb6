using System.Buffers;
using Wetware.Host.Consensus.StateMachines;

namespace Wetware.Fuzz.Raft;

/// <summary>A small state that was written when it was captured.</summary>
internal sealed class WrittenCapture(ReadOnlyMemory<byte> state) : IStateCapture
{
    public void WriteTo(IBufferWriter<byte> output) => output.Write(state.Span);

    public void Dispose()
    {
        // The capture shares no memory with the machine.
    }
}
