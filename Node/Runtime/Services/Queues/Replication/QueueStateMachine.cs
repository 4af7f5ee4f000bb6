using System.Buffers;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Loops;
using Wetware.Host.Machines;
using Wetware.Protocol.Machines;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using Wetware.Queue.Applications;

namespace Wetware.Host.Services.Queues.Replication;

/// <summary>The state machine of a Raft group: the queue machine, and beside it at most one machine of the application.</summary>
/// <param name="payloads">Where the machine stores the payloads of its messages.</param>
/// <param name="memory">Is charged for the state; null outside a node.</param>
/// <param name="heap">Learns of garbage; null outside a node.</param>
/// <param name="catalog">The machines of the application; null for a group that does not run.</param>
internal sealed class QueueStateMachine(
    PayloadOptions payloads,
    StateMemory? memory = null,
    Heap? heap = null,
    MachineCatalog? catalog = null
) : IStateMachine, IDisposable
{
    /// <summary>Calls of <see cref="Compact"/> without a command, about one for each tick, after which spare memory is released.</summary>
    private const int IdleCallsMax = 100;

    private QueueMachine _machine = new(payloads);
    private MemoryUse _charged;
    private int _idleCalls;
    private long _held;
    private bool _isShed;

    /// <summary>Called on the machine's thread after each command and each replacement of the state. Set on that thread.</summary>
    public Action<QueueMachine>? Observed { get; set; }

    /// <summary>The machine, which is replaced when a snapshot is loaded. Must be used on its thread.</summary>
    public QueueMachine Current => _machine;

    /// <summary>The machine of the application, if the group has one.</summary>
    public MachineSlot Hosted { get; } = new(catalog);

    public bool IsBacklogged => Hosted.State is MachineRunner { IsBacklogged: true };

    /// <summary>The number of keys with values. Any thread can read it.</summary>
    public int Keys => _machine.KeyCount;

    /// <summary>Grows when a key changes or a queue is created. Any thread can read it.</summary>
    public ulong NamesVersion => _machine.Revision + _machine.LastQueue.Value;

    public ulong Digest => _machine.Digest;

    public int Level => _machine.Level;

    public bool IsDigestComparable => _machine.IsDigestComparable;

    public ulong Clock => Math.Max(_machine.Clock, Hosted.Clock);

    public ClockState Dates => _machine.Dates;

    public bool LacksDate => Hosted.LacksDate;

    public long Bytes => _machine.SnapshotBytes + (Hosted.State?.Bytes ?? 0);

    public long SharedBytes => _machine.SharedBytes;

    public long BytesHeld => _machine.BytesHeld;

    public MemoryAlarms Alarms => memory?.Alarms ?? MemoryAlarms.None;

    public string? MemoryRefusal => memory is { IsFull: true } ? memory.Refusal : null;

    private MemoryUse Use =>
        new(_machine.BytesNeeded, _machine.PackedBytes, _machine.BytesHeld + (Hosted.State?.BytesHeld ?? 0), _machine.ReplyBytes);

    /// <summary>The digest and the snapshot of an empty state at a level, with which a cluster is founded.</summary>
    public static (ulong Digest, byte[] Snapshot) Blank(int level)
    {
        using var machine = new QueueMachine();
        machine.Apply(new LogIndex(1), time: 0, GroupCalls.Encode(QueueCommand.RaiseLevel(level)).Span, new ArrayBufferWriter<byte>());
        Invariant.Check(machine.Level == level);
        var snapshot = new ArrayBufferWriter<byte>();
        machine.Snapshot(snapshot);
        return (machine.Digest, snapshot.WrittenSpan.ToArray());
    }

    public void Apply(LogIndex index, ulong time, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
    {
        if (MachineRequest.IsIn(command) && _machine.Level >= Protocol.ClusterLevel.Second)
        {
            Hosted.Append(index, time, command);
            return;
        }

        _machine.Apply(index, time, command, reply);
        if (_machine.UnsupportedLevel > 0)
        {
            throw new UnsupportedLevelException(_machine.UnsupportedLevel, Protocol.Release.Current);
        }

        if (Hosted.State is not null && DateEntry.From(command) is { } date)
        {
            Hosted.Append(index, time, date);
        }

        _idleCalls = 0;
        Charge(Use);
        Observed?.Invoke(_machine);
    }

    public SpaceEffect EffectOf(ReadOnlyMemory<byte> command) => CommandEffects.Of(command);

    public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) => _machine.Query(query, answer);

    /// <summary>Answers a query from the current state. Must be called on the machine's thread.</summary>
    public QueueAnswer Ask(QueueQuery query)
    {
        var (bytes, answer) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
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

        Charge(Use);
        ReportGarbage();
        return hasMore;
    }

    public IStateCapture Capture() => Hosted.Capture(new QueueStateCapture(_machine.Capture()), isEarly: false);

    public IStateCapture CaptureEarly() => Hosted.Capture(new QueueStateCapture(_machine.Capture()), isEarly: true);

    public void Dispose()
    {
        Charge(default);
        _machine.Dispose();
        Hosted.Dispose();
    }

    /// <summary>Frees the state. Calls that are still on their way to the machine's thread find an empty one.</summary>
    public void Clear()
    {
        _machine.Dispose();
        _machine = new QueueMachine();
        Hosted.Load(null);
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
        StoredMachine.Cut(snapshot, out var queues)?.Bytes.Dispose();
        if (memory?.LacksRoomBeside(_charged) == true)
        {
            // Its checksums must do. The load still compares its digest.
            queues.Dispose();
            return;
        }

        var loaded = Read(queues);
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
            // The check has filled a cache of its own.
            var held = loaded.BytesHeld;
            loaded.Dispose();
            heap?.Released(held);
        }
    }

    public Action Load(IStoredBytes snapshot)
    {
        var hosted = StoredMachine.Cut(snapshot, out var queues);
        var loaded = Read(queues);
        return () =>
        {
            Hosted.Load(hosted);
            _machine.Dispose();
            _machine = loaded;
            _isShed = false;
            Charge(Use);
            Observed?.Invoke(loaded);
        };
    }

    /// <summary>An idle process does not collect by itself, so it must be told that the state has become smaller.</summary>
    private void ReportGarbage()
    {
        (var before, _held) = (_held, _machine.BytesHeld);
        if (_held < before)
        {
            heap?.Released(before - _held);
        }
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
