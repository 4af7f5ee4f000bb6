using System.Buffers;
using Wetware.Core;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Protocol.Machines;
using Wetware.Queue;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>
/// Holds the application's state machine of a group, beside the group's queue state. Only the Raft loop may use it, except for the
/// properties.
/// </summary>
/// <remarks>
/// The slot has three states. It is empty until an entry or a snapshot names a machine. It then has a <see cref="MachineRunner"/> if this
/// process has the machine's code, or else a <see cref="DormantMachine"/>, which only keeps the data. A rename can turn a dormant machine
/// into a running one, and a removal empties the slot.
/// </remarks>
/// <param name="catalog">The machines that the node has registered; null if none can run here, as in group 1 or in an offline tool.</param>
/// <param name="payloads">Opens the files for a running machine's idempotency records.</param>
internal sealed class MachineSlot(MachineCatalog? catalog, PayloadOptions payloads) : IDisposable
{
    private volatile IMachineState? _state;
    private volatile Action<IMachineState>? _observed;
    private MachineNames? _names;
    private bool _hasDate;

    // Makes the snapshots that do not save the state of the machine. Null until Watch is called, and so always in an offline tool.
    private MachineHistory? _history;

    // The entry that has started the machine, and its last one. Both are zero after a snapshot was loaded. Invariant: _first is at most
    // _last.
    private LogIndex _first;
    private LogIndex _last;

    /// <summary>The name of the machine; empty if the group has none.</summary>
    public string Name => _names?.Current ?? "";

    /// <summary>The running or dormant machine; null if the group has none.</summary>
    public IMachineState? State => _state;

    /// <summary>Whether the machine has received no entry with the calendar date since it was started or loaded.</summary>
    public bool LacksDate => _state is not null && !_hasDate;

    /// <summary>The latest timestamp of the machine's entries, in Unix milliseconds.</summary>
    public ulong Clock { get; private set; }

    /// <summary>
    /// Subscribes to the machine. <paramref name="observed"/> is called on any thread: at once, after each batch of work, and when a fault
    /// begins.
    /// </summary>
    public void Watch(MachineHistory history, Action<IMachineState> observed)
    {
        _history = history;
        _observed = observed;
        Interlocked.MemoryBarrier();
        Report(_state);
    }

    /// <summary>Takes a committed entry with a <see cref="MachineRequest"/>.</summary>
    public void Append(LogIndex index, ulong time, ReadOnlySpan<byte> entry)
    {
        Invariant.Check(index > _last);
        switch (MachineRequest.Read(entry).Kind)
        {
            case MachineRequestKind.Switch when _state is null && MachineNames.Decode(entry[MachineRequest.Bytes..]) is { } names:
                _first = index;
                Start(names, null);
                break;
            case MachineRequestKind.Rename when _state is not null && MachineNames.Decode(entry[MachineRequest.Bytes..]) is { } names:
                Rename(names);
                break;
            case MachineRequestKind.SetDate:
                _hasDate = true;
                break;
            case MachineRequestKind.Remove:
                Load(null);
                break;
        }

        if (_state is { } state)
        {
            Clock = Math.Max(Clock, time);
            _last = index;
            state.Append(index, time, entry);
        }
    }

    /// <summary>Adds the machine, if there is one, to a capture of the queue state.</summary>
    public IStateCapture Capture(IStateCapture queues, bool isEarly)
    {
        if (_state is not { } state)
        {
            return queues;
        }

        Invariant.Check(_names is not null && _first <= _last);
        var runner = state as MachineRunner;

        // A snapshot holds either the current state, or the last saved state with the entries since. The second form is needed if the state
        // cannot be saved. It is preferred for an early snapshot (one that is taken on demand, as for a backup, and not because the log is
        // long), because a new build can then be checked by replaying those entries.
        var keepsEntries = !state.CanCapture || (isEarly && runner is { CarriedBytes: <= Limits.CarriedBytesMax, NeedsSave: false });
        var history = _history?.Capture(_first, _last, bytes => runner?.CountStored(bytes));
        var machine = keepsEntries && history is not null ? history : state.Capture(history);
        return new Joined(_names, Clock, machine, queues);
    }

    /// <summary>Replaces the state by that of a snapshot, which the machine's thread then reads.</summary>
    public void Load(StoredMachine? stored)
    {
        _state?.Dispose();
        Clock = stored?.Clock ?? 0;
        _hasDate = false;
        _first = _last = LogIndex.Zero;
        if (stored is not null)
        {
            Start(stored.Names, stored);
            return;
        }

        _state = null;
        _names = null;
    }

    /// <summary>
    /// Stops the machine, and blocks briefly until the application's instance is disposed of. So it must not be called on the Raft loop.
    /// </summary>
    public void Dispose()
    {
        var state = Interlocked.Exchange(ref _state, null);
        state?.Dispose();
        (state as MachineRunner)?.Join();
    }

    private void Start(MachineNames names, StoredMachine? stored)
    {
        _names = names;
        if (catalog?.Find(names) is { } registration)
        {
            Run(NewRunner(registration, stored));
            return;
        }

        _state = new DormantMachine(Name, stored, catalog is null ? long.MaxValue : Limits.UnappliedBytesMax);
        if (catalog is not null)
        {
            Log.NotRegistered(catalog.Logger, Name);
            Report(_state);
        }
    }

    /// <summary>Changes the name of the machine, and starts a dormant one if this process knows the new name.</summary>
    /// <remarks>
    /// Entry 5 starts the machine "cart", and entry 40 renames it to "basket". A build that registers only "basket" keeps entries 5 to 39
    /// in a dormant machine. At entry 40, it starts a runner, which applies them all.
    /// </remarks>
    private void Rename(MachineNames names)
    {
        _names = names;
        if (_state is DormantMachine { CanCapture: true } dormant && catalog?.Find(names) is { } registration)
        {
            Run(dormant.HandOver(stored => NewRunner(registration, stored)));
        }
    }

    private MachineRunner NewRunner(MachineRegistration registration, StoredMachine? stored) =>
        new(registration, stored, new(payloads.Open?.Invoke()), Report, catalog!.Time, catalog.Logger) { Self = catalog.Self };

    private void Run(MachineRunner runner)
    {
        _state = runner;
        runner.Start();
    }

    private void Report(IMachineState? state)
    {
        if (state is not null && state == _state)
        {
            _observed?.Invoke(state);
        }
    }

    private sealed class Joined(MachineNames names, ulong clock, IStateCapture machine, IStateCapture queues) : IStateCapture
    {
        public bool BlocksCommands => machine.BlocksCommands;

        public void WriteTo(IBufferWriter<byte> output)
        {
            StoredMachine.WriteHead(output, names, clock);
            machine.WriteTo(output);
            queues.WriteTo(output);
        }

        public void Dispose()
        {
            machine.Dispose();
            queues.Dispose();
        }
    }
}
