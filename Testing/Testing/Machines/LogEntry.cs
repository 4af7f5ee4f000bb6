using Wetware.Core;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;

namespace Wetware.Testing.Machines;

/// <summary>A committed entry of a simulated machine.</summary>
/// <param name="Index">Its place in the log.</param>
/// <param name="Time">When the leader took it.</param>
/// <param name="Request">A <see cref="MachineRequest"/> with its body.</param>
internal sealed record LogEntry(LogIndex Index, ulong Time, byte[] Request)
{
    /// <summary>The number of a tick is a time that the clock jumps to, so that a run need not last until a distant timer.</summary>
    public ReadOnlySpan<byte> ApplyTo(MachineCore core) =>
        core.Apply(
            Index,
            MachineRequest.Read(Request) is { Kind: MachineRequestKind.Tick } tick ? Math.Max(Time, tick.Number) : Time,
            Request
        );
}
