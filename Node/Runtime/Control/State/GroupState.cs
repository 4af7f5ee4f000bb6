using System.Buffers;
using Wetware.Core;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Platform.Loops;
using Wetware.Host.Replication;
using Wetware.Host.Services.Machines.Runner;
using Wetware.Host.Services.Queues.Local;
using Wetware.Protocol.Health;
using Wetware.Protocol.Machines;
using Wetware.Queue;
using Wetware.Queue.Applications;
using Wetware.Queue.Storage;

namespace Wetware.Host.Control.State;

/// <summary>
/// The replicated state of a group: its queues, and beside them at most one state machine of the application. Each entry goes to one of the
/// two, and a snapshot has both. The queues also hold the group's cluster level (format version), its clock state and its digest (state
/// hash).
/// </summary>
/// <param name="payloads">Where the queues store the payloads of their messages.</param>
/// <param name="memory">The memory budget that is charged for the state; null outside a node.</param>
/// <param name="heap">Is notified when the state frees memory; null outside a node.</param>
/// <param name="catalog">
/// The machines of the application; null if no machine is to run, as in group 1 or in a state that is loaded offline.
/// </param>
internal sealed class GroupState(PayloadOptions payloads, StateMemory? memory = null, Heap? heap = null, MachineCatalog? catalog = null)
    : IReplicatedState,
        IDisposable
{
    /// <summary>
    /// The limits are measured at every Nth call of <see cref="Compact"/>: once a second, and so before a group quiesces.
    /// </summary>
    private const int LimitCalls = 20;

    private long _applicationBytes;
    private uint _compactions;
    private volatile HealthCondition? _nearLimit;

    /// <summary>The warning that the queues or keys are near a fixed limit, without a subject. Safe for concurrent use.</summary>
    public HealthCondition? NearLimit => _nearLimit;

    public ReplicatedQueues Queues { get; } = new(payloads, memory, heap);

    public MachineSlot Application { get; } = new(catalog, payloads);

    public ulong Clock => Math.Max(Queues.Clock, Application.Clock);

    public long Bytes => Queues.Bytes + (Application.State?.Bytes ?? 0);

    public bool IsBacklogged => Application.State is MachineRunner { IsBacklogged: true };

    public bool LacksDate => Application.LacksDate;

    public ulong Digest => Queues.Digest;

    public bool IsDigestComparable => Queues.IsDigestComparable;

    public long Work => Queues.Work;

    public int Level => Queues.Level;

    public ClockState Dates => Queues.Dates;

    public long SharedBytes => Queues.SharedBytes + (Application.State?.SharedBytes ?? 0);

    public DiskUse DiskUse => Queues.DiskUse;

    public long BytesHeld => Queues.BytesHeld;

    public MemoryAlarms Alarms => Queues.Alarms;

    public string? MemoryRefusal => Queues.MemoryRefusal;

    public void Apply(LogIndex index, ulong time, ReadOnlySpan<byte> command, IBufferWriter<byte> reply) =>
        Apply(new CommittedCommand(index, time, command.ToArray()), reply);

    public void Apply(in CommittedCommand command, IBufferWriter<byte> reply)
    {
        var bytes = command.Bytes.Span;
        if (RequestTargets.Of(bytes) == RequestTarget.Application && Level >= Protocol.FeatureLevel.Machines)
        {
            Application.Append(command.Index, command.Time, bytes);
            return;
        }

        Queues.Apply(command, reply);
        if (Application.State is not null && DateEntry.From(bytes) is { } date)
        {
            Application.Append(command.Index, command.Time, date);
        }
    }

    public ColdRead[] Prefetch(in CommittedCommand command) =>
        RequestTargets.Of(command.Bytes.Span) == RequestTarget.Application ? [] : Queues.Prefetch(command);

    public SpaceEffect EffectOf(ReadOnlyMemory<byte> command)
    {
        if (RequestTargets.Of(command.Span) != RequestTarget.Application)
        {
            return Queues.EffectOf(command);
        }

        return MachineRequest.Read(command.Span) switch
        {
            var request when request.IsExpiry() => SpaceEffect.Clears,
            var request when request.IsConsuming() => SpaceEffect.Consumes,
            { Kind: MachineRequestKind.OpenSession or MachineRequestKind.Published } => SpaceEffect.Drains,
            _ => SpaceEffect.Fills,
        };
    }

    public long CopiedBytesOf(ReadOnlyMemory<byte> command) =>
        RequestTargets.Of(command.Span) == RequestTarget.Application ? 0 : Queues.CopiedBytesOf(command);

    /// <summary>
    /// Answers a query for queues and keys. Queries for the application's machine do not come here: they run on its own thread.
    /// </summary>
    public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) => Queues.Query(query, answer);

    public bool Compact()
    {
        ChargeApplication();
        if (_compactions++ % LimitCalls == 0)
        {
            _nearLimit = Queues.Current.FullestLimit.Warn(default);
        }

        return Queues.Compact();
    }

    public void LimitCompaction(long copyBytes, long garbageBytesMax) => Queues.LimitCompaction(copyBytes, garbageBytesMax);

    public bool CaptureCanBlock => Application.State is MachineRunner;

    public IStateCapture Capture() => Application.Capture(Queues.Capture(), isEarly: false);

    public IStateCapture CaptureEarly() => Application.Capture(Queues.Capture(), isEarly: true);

    public void MakeRoom() => Queues.MakeRoom();

    public void Check(IStoredBytes snapshot)
    {
        StoredMachine.Cut(snapshot, out var queues)?.Bytes.Dispose();
        Queues.Check(queues);
    }

    public Action Load(IStoredBytes snapshot)
    {
        var stored = StoredMachine.Cut(snapshot, out var queues);
        var placeQueues = Queues.Load(queues);
        return () =>
        {
            Application.Load(stored);
            ChargeApplication();
            placeQueues();
        };
    }

    /// <inheritdoc cref="ReplicatedQueues.Clear"/>
    public void Clear()
    {
        Queues.Clear();
        Application.Load(null);
        ChargeApplication();
    }

    public void Dispose()
    {
        Queues.Dispose();
        Application.Dispose();
        ChargeApplication();
    }

    private void ChargeApplication()
    {
        var bytes = Application.State?.BytesHeld ?? 0;
        if (bytes != _applicationBytes)
        {
            memory?.Change(new(0, 0, _applicationBytes, 0), new(0, 0, bytes, 0));
            _applicationBytes = bytes;
        }
    }
}
