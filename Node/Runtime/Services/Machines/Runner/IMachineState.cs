using Wetware.Core;
using Wetware.Host.Consensus.StateMachines;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>Receives the committed entries for an application's state machine. The Raft loop calls it, so it must never block.</summary>
internal interface IMachineState : IDisposable
{
    /// <summary>Why this replica applies no entries; null if it does. Safe for concurrent use.</summary>
    MachineFault? Fault { get; }

    /// <summary>
    /// Whether a snapshot from <see cref="Capture"/> may replace the log. Otherwise, <see cref="MachineHistory"/> makes the snapshots.
    /// </summary>
    bool CanCapture { get; }

    /// <summary>The approximate size of the machine's part of its group's snapshot. Safe for concurrent use.</summary>
    long Bytes { get; }

    /// <summary>The part of <see cref="Bytes"/> that snapshots refer to, and do not write again. Safe for concurrent use.</summary>
    long SharedBytes => 0;

    /// <summary>
    /// The approximate memory that the node holds for the machine, without the application's own state. Safe for concurrent use.
    /// </summary>
    long BytesHeld { get; }

    void Append(LogIndex index, ulong time, ReadOnlySpan<byte> entry);

    /// <summary>Captures the state after the entries so far, as the two sections that <see cref="StoredMachine"/> reads.</summary>
    /// <param name="history">The same state as the last snapshot and the entries since, to fall back on; null if there is no log.</param>
    IStateCapture Capture(IStateCapture? history);
}
