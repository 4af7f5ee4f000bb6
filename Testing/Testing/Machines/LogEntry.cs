using Wetware.Core;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;

namespace Wetware.Testing.Machines;

/// <summary>A committed entry of a simulated machine.</summary>
/// <param name="Index">Its place in the log.</param>
/// <param name="Time">The time at which the leader accepted it, in milliseconds.</param>
/// <param name="Request">A <see cref="MachineRequest"/> with its body.</param>
internal sealed record LogEntry(LogIndex Index, ulong Time, byte[] Request)
{
    /// <summary>Creates a tick: an entry at the replica's next index that only advances its clock to the given time.</summary>
    public static LogEntry Tick(MachineCore core, ulong time) =>
        new(new(core.Applied.Value + 1), core.Clock, new MachineRequest(MachineRequestKind.Tick, Number: time).Encode());

    /// <summary>
    /// Applies the entry and returns the reply. A tick carries a time to which the machine's clock jumps, so that a distant timer fires
    /// without the run having to last that long.
    /// </summary>
    public ReadOnlySpan<byte> ApplyTo(MachineCore core) =>
        core.Apply(
            Index,
            MachineRequest.Read(Request) is { Kind: MachineRequestKind.Tick } tick ? Math.Max(Time, tick.Number) : Time,
            Request
        );
}
