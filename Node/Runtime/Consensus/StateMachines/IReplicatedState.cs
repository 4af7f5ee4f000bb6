using System.Buffers;
using Wetware.Core;
using Wetware.Host.Consensus.Alarms;

namespace Wetware.Host.Consensus.StateMachines;

/// <summary>
/// The replicated state of a Raft group, to which its committed commands are applied. Not safe for concurrent use. It must be deterministic
/// and accept any input: whatever the bytes of a command are, every replica gives the same reply and reaches the same state.
/// </summary>
internal interface IReplicatedState
{
    /// <summary>A hash of the whole state. It is equal on every replica after the same index.</summary>
    ulong Digest { get; }

    /// <summary>
    /// Whether <c>Digest</c> can be compared with other replicas. False while locally damaged data alters the digest without affecting how
    /// the state behaves.
    /// </summary>
    bool IsDigestComparable => true;

    /// <summary>The version of the replicated behaviour and data format that this state uses (its cluster level).</summary>
    int Level => Protocol.ClusterLevel.First;

    /// <summary>The approximate size of the stored state in bytes.</summary>
    long Bytes { get; }

    /// <summary>The part of <see cref="Bytes"/> that snapshots refer to, and do not write again.</summary>
    long SharedBytes => 0;

    /// <inheritdoc cref="Queue.DiskUse"/>
    Queue.DiskUse DiskUse => default;

    /// <summary>
    /// The approximate memory that the state holds, in bytes. After the state has shrunk, this can be more than it needs; reloading the
    /// state from a snapshot frees the excess.
    /// </summary>
    long BytesHeld => Bytes;

    /// <summary>What clients cannot add for lack of memory on this node. Safe for concurrent use.</summary>
    MemoryAlarms Alarms => MemoryAlarms.None;

    /// <summary>
    /// Whether a part of the state, such as a new state machine of the application, has not yet received a command with the calendar date.
    /// </summary>
    bool LacksDate => false;

    /// <summary>Why memory is too short even for internal commands that add data; null if it is not.</summary>
    string? MemoryRefusal => null;

    /// <summary>
    /// The latest timestamp of any applied command in Unix milliseconds, including the commands that a loaded snapshot covers.
    /// </summary>
    ulong Clock => 0;

    /// <summary>How <see cref="Clock"/> relates to the calendar date.</summary>
    Queue.ClockState Dates => default;

    /// <summary>Whether many applied entries still wait for another thread to process them. Further entries then wait in the log.</summary>
    bool IsBacklogged => false;

    /// <summary>
    /// A running count of work that the size of a command does not show, in items such as a fired timer or a purged message.
    /// </summary>
    long Work => 0;

    /// <summary>Applies a committed command.</summary>
    /// <param name="index">The index of its log entry.</param>
    /// <param name="time">When the leader accepted it, in Unix milliseconds.</param>
    /// <param name="command">Its bytes.</param>
    /// <param name="reply">Receives the answer.</param>
    void Apply(LogIndex index, ulong time, ReadOnlySpan<byte> command, IBufferWriter<byte> reply);

    /// <summary>
    /// Applies a committed command, given also where its bytes are stored and whether a caller waits for the reply. Knowing these two facts
    /// can save work.
    /// </summary>
    void Apply(in Queue.CommittedCommand command, IBufferWriter<byte> reply) =>
        Apply(command.Index, command.Time, command.Bytes.Span, reply);

    /// <inheritdoc cref="Queue.QueueMachine.Prefetch"/>
    Queue.Storage.ColdRead[] Prefetch(in Queue.CommittedCommand command) => [];

    /// <summary>Whether a command adds or removes data. That decides whether a full disk still accepts it.</summary>
    SpaceEffect EffectOf(ReadOnlyMemory<byte> command) => SpaceEffect.Fills;

    /// <summary>About how many bytes a command would store that it does not carry, because it copies or moves data.</summary>
    long CopiedBytesOf(ReadOnlyMemory<byte> command) => 0;

    /// <summary>Answers a query on the current state, without changing it.</summary>
    void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer);

    /// <summary>Frees some memory and disk, without changing the state. Takes a few milliseconds at most.</summary>
    /// <returns>Whether another call can free more.</returns>
    bool Compact() => false;

    /// <inheritdoc cref="Queue.QueueMachine.LimitCompaction"/>
    void LimitCompaction(long copyBytes, long garbageBytesMax) { }

    /// <summary>Whether a capture can stop commands until it is written. See <see cref="IStateCapture.BlocksCommands"/>.</summary>
    bool CaptureCanBlock => false;

    /// <summary>
    /// Captures the whole state. This takes nearly constant time, because the state is written later on another thread. There can be one
    /// capture at a time.
    /// </summary>
    IStateCapture Capture();

    /// <summary>
    /// Like <see cref="Capture"/>, for a snapshot that is taken before the log is long: for a backup, a new member or an idle group. The
    /// result need not be smaller than the log.
    /// </summary>
    IStateCapture CaptureEarly() => Capture();

    /// <summary>Reads a stored state on any thread, while this object continues with its current state.</summary>
    /// <param name="snapshot">The stored state. This object disposes of it, and can read parts of it until then.</param>
    /// <returns>
    /// An action that quickly replaces the current state by the loaded one. It must be called on the thread that applies commands.
    /// </returns>
    /// <exception cref="InvalidDataException">The bytes are not an intact snapshot.</exception>
    Action Load(IStoredBytes snapshot);

    /// <summary>Checks that a stored state can be loaded, without using it. Can be called on any thread.</summary>
    /// <exception cref="InvalidDataException">The bytes are not an intact snapshot.</exception>
    void Check(IStoredBytes snapshot) => _ = Load(snapshot);

    /// <summary>Frees memory before a snapshot is loaded that is certain to replace the state. No command is applied in between.</summary>
    void MakeRoom() { }
}
