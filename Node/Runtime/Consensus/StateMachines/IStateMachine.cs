using System.Buffers;
using Wetware.Core;
using Wetware.Host.Consensus.Alarms;

namespace Wetware.Host.Consensus.StateMachines;

/// <summary>
/// The state machine of a Raft group. Not safe for concurrent use. Every input has a result: whatever the bytes of a command are, every
/// replica gives the same reply and reaches the same state.
/// </summary>
internal interface IStateMachine
{
    /// <summary>A hash of the whole state. It is equal on every replica after the same index.</summary>
    ulong Digest { get; }

    /// <summary>False while local damage changes <see cref="Digest"/>, but not what the machine does.</summary>
    bool IsDigestComparable => true;

    /// <summary>The cluster level of the state.</summary>
    int Level => Protocol.ClusterLevel.First;

    /// <summary>The approximate size of the stored state in bytes.</summary>
    long Bytes { get; }

    /// <summary>The part of <see cref="Bytes"/> that snapshots refer to, and do not write again.</summary>
    long SharedBytes => 0;

    /// <summary>
    /// The approximate memory of the state in bytes. After a reduction of the state, it may be larger than necessary. Loading the state
    /// reduces it.
    /// </summary>
    long BytesHeld => Bytes;

    /// <summary>What clients cannot add for lack of memory on this node. Safe for concurrent use.</summary>
    MemoryAlarms Alarms => MemoryAlarms.None;

    /// <summary>Whether a part of it is younger than the last command that has set the date.</summary>
    bool LacksDate => false;

    /// <summary>Why the cluster itself can add no data either; null if it can.</summary>
    string? MemoryRefusal => null;

    /// <summary>The latest time of a command that was applied, also before the snapshot that the state comes from.</summary>
    ulong Clock => 0;

    /// <summary>How that clock relates to the calendar.</summary>
    Queue.ClockState Dates => default;

    /// <summary>Whether much of what it was given still waits for another thread. Then further entries wait in the log.</summary>
    bool IsBacklogged => false;

    /// <summary>Counts the work that the sizes of commands do not show, in items such as a timer or a purged message.</summary>
    long Work => 0;

    /// <summary>Applies a committed command.</summary>
    /// <param name="index">Its entry.</param>
    /// <param name="time">When its leader took it, in Unix milliseconds.</param>
    /// <param name="command">Its bytes.</param>
    /// <param name="reply">Receives the answer.</param>
    void Apply(LogIndex index, ulong time, ReadOnlySpan<byte> command, IBufferWriter<byte> reply);

    /// <summary>The same with all that the replica knows about the command, which can save work.</summary>
    void Apply(in Queue.CommittedCommand command, IBufferWriter<byte> reply) =>
        Apply(command.Index, command.Time, command.Bytes.Span, reply);

    /// <inheritdoc cref="Queue.QueueMachine.Prefetch"/>
    Queue.Storage.ColdRead[] Prefetch(in Queue.CommittedCommand command) => [];

    /// <summary>What a command does for a full disk.</summary>
    SpaceEffect EffectOf(ReadOnlyMemory<byte> command) => SpaceEffect.Fills;

    /// <summary>Answers a query on the current state, without changing it.</summary>
    void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer);

    /// <summary>Frees some memory and disk, without changing the state. Takes a few milliseconds at most.</summary>
    /// <returns>Whether another call can free more.</returns>
    bool Compact() => false;

    /// <summary>
    /// Captures the whole state. This takes nearly constant time, because the state is written later on another thread. There can be one
    /// capture at a time.
    /// </summary>
    IStateCapture Capture();

    /// <summary>Like <see cref="Capture"/>, for a backup, a new member or an idle group. It need not be smaller than the log.</summary>
    IStateCapture CaptureEarly() => Capture();

    /// <summary>Reads a stored state on any thread, while the machine continues with its own.</summary>
    /// <param name="snapshot">Disposed of by the machine, which can read parts of it later.</param>
    /// <returns>An action that quickly replaces the machine's state. It must be called on the machine's thread.</returns>
    /// <exception cref="InvalidDataException">The bytes are not an intact snapshot.</exception>
    Action Load(IStoredBytes snapshot);

    /// <summary>Reads a stored state on any thread, and forgets it.</summary>
    /// <exception cref="InvalidDataException">The bytes are not an intact snapshot.</exception>
    void Check(IStoredBytes snapshot) => _ = Load(snapshot);

    /// <summary>Frees memory for a snapshot that is certain to replace the state. No command follows.</summary>
    void MakeRoom() { }
}
