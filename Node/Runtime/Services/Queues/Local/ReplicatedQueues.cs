using System.Buffers;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Platform.Loops;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using Wetware.Queue.Storage;

namespace Wetware.Host.Services.Queues.Local;

/// <summary>The queues and keys of a group, as replicated state for Raft.</summary>
/// <param name="payloads">Where the <c>QueueMachine</c> stores the payloads of its messages.</param>
/// <param name="memory">Is charged for the state; null outside a node.</param>
/// <param name="heap">Is notified of released memory; null outside a node.</param>
internal sealed class ReplicatedQueues(PayloadOptions payloads, StateMemory? memory = null, Heap? heap = null)
    : IReplicatedState,
        IDisposable
{
    /// <summary>
    /// Spare memory is released after this many calls of <c>Compact</c> without a command in between. There is about one call per tick.
    /// </summary>
    private const int IdleCallsMax = 100;

    private QueueMachine _machine = new(payloads);
    private MemoryUse _charged;
    private int _idleCalls;
    private long _held;

    // Counted once a tick, because that visits each queue.
    private long _timed;
    private bool _isShed;

    /// <summary>Called on the Raft loop after each command and each replacement of the state.</summary>
    public event Action<QueueMachine>? Observed;

    /// <summary>The queue state, which is replaced when a snapshot is loaded. Must be used on the Raft loop.</summary>
    public QueueMachine Current => _machine;

    /// <summary>The number of keys with values. Any thread can read it.</summary>
    public int Keys => _machine.KeyCount;

    /// <summary>A counter that increases when a key changes or a queue is created. Any thread can read it.</summary>
    public ulong NamesVersion => _machine.Revision + _machine.LastQueue.Value;

    public ulong Digest => _machine.Digest;

    public long Work => _machine.Work;

    public int Level => _machine.Level;

    public bool IsDigestComparable => _machine.IsDigestComparable;

    public ulong Clock => _machine.Clock;

    public ClockState Dates => _machine.Dates;

    public long Bytes => _machine.SnapshotBytes;

    public long SharedBytes => _machine.SharedBytes;

    public DiskUse DiskUse => _machine.DiskUse;

    public long BytesHeld => _machine.BytesHeld;

    public MemoryAlarms Alarms => memory?.Alarms ?? MemoryAlarms.None;

    public string? MemoryRefusal => memory is { IsFull: true } ? memory.Refusal : null;

    private MemoryUse Use => new(_machine.BytesNeeded, _machine.PackedBytes, _machine.BytesHeld, _machine.ReplyBytes) { Timed = _timed };

    public void Apply(LogIndex index, ulong time, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
    {
        _machine.Apply(index, time, command, reply);
        EndCommand();
    }

    public void Apply(in CommittedCommand command, IBufferWriter<byte> reply)
    {
        _machine.Apply(command, reply);
        EndCommand();
    }

    public ColdRead[] Prefetch(in CommittedCommand command) => _machine.Prefetch(command);

    public SpaceEffect EffectOf(ReadOnlyMemory<byte> command) => CommandEffects.Of(command, _machine);

    public long CopiedBytesOf(ReadOnlyMemory<byte> command) => CommandCopies.BytesOf(command, _machine);

    public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) => _machine.Query(query, answer);

    /// <summary>Answers a query from the current state. Must be called on the Raft loop.</summary>
    public QueueAnswer Ask(QueueQuery query)
    {
        var bytes = new ArrayBufferWriter<byte>();
        var answer = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(query, bytes);
        _machine.Query(bytes.WrittenSpan, answer);
        return QueueCodec.DecodeAnswer(answer.WrittenMemory);
    }

    public bool Compact()
    {
        if (_isShed)
        {
            return false;
        }

        var hasMore = _machine.Compact();
        if (++_idleCalls % IdleCallsMax == 0)
        {
            _machine.Trim();
        }

        _timed = _machine.CountLeasedOrDelayed();
        Charge(Use);
        ReportGarbage();
        return hasMore;
    }

    public void LimitCompaction(long copyBytes, long garbageBytesMax) => _machine.LimitCompaction(copyBytes, garbageBytesMax);

    public IStateCapture Capture() => new QueueStateCapture(_machine.Capture());

    public void Dispose()
    {
        Charge(default);
        _machine.Dispose();
    }

    /// <summary>Frees the state. Calls that are still on their way to the Raft loop find an empty state.</summary>
    public void Clear()
    {
        _machine.Dispose();
        _machine = new QueueMachine();
        Charge(default);
        ReportGarbage();
    }

    public void MakeRoom()
    {
        if (memory?.LacksRoomBeside(_charged) == true)
        {
            _machine.ShedPacked();
            _isShed = true;
            ReportGarbage();
        }
    }

    public void Check(IStoredBytes snapshot)
    {
        if (memory?.LacksRoomBeside(_charged) == true)
        {
            // No memory for a trial load, so rely on the snapshot's checksums. The real load still compares its digest.
            snapshot.Dispose();
            return;
        }

        var loaded = Read(snapshot);
        try
        {
            loaded.VerifyPayloads();
        }
        catch (IOException failure)
        {
            throw new InvalidDataException(failure.Message, failure);
        }
        finally
        {
            // The trial load has filled a cache of its own, which is garbage now.
            var held = loaded.BytesHeld;
            loaded.Dispose();
            heap?.Released(held);
        }
    }

    public Action Load(IStoredBytes snapshot)
    {
        var loaded = Read(snapshot);
        return () =>
        {
            _machine.Dispose();
            _machine = loaded;
            _isShed = false;
            Charge(Use);
            Observed?.Invoke(loaded);
        };
    }

    /// <summary>Reports freed memory, because an idle process does not run a garbage collection by itself.</summary>
    private void ReportGarbage()
    {
        (var before, _held) = (_held, _machine.BytesHeld);
        if (_held < before)
        {
            heap?.Released(before - _held);
        }
    }

    private void EndCommand()
    {
        if (_machine.UnsupportedLevel > 0)
        {
            throw new UnsupportedLevelException(_machine.UnsupportedLevel, Protocol.Release.Current);
        }

        _idleCalls = 0;
        Charge(Use);
        Observed?.Invoke(_machine);
    }

    private void Charge(MemoryUse use)
    {
        if (use != _charged)
        {
            memory?.Change(_charged, use);
            _charged = use;
        }
    }

    private QueueMachine Read(IStoredBytes snapshot)
    {
        var loaded = new QueueMachine(payloads);
        try
        {
            loaded.Restore(snapshot);
        }
        catch (Exception failure) when (failure is QueueSnapshotException or IOException)
        {
            loaded.Dispose();
            throw new InvalidDataException(failure.Message, failure);
        }

        return loaded;
    }
}
