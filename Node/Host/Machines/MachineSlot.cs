using System.Buffers;
using System.Text;
using Wetware.Core;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;

namespace Wetware.Host.Machines;

/// <summary>
/// The place for a machine of the application in a group, beside the queue machine. It is empty until an entry or a snapshot names a
/// machine. Owned by the loop, except for the properties.
/// </summary>
/// <param name="catalog">The machines of the node; null for a group that does not run.</param>
internal sealed class MachineSlot(MachineCatalog? catalog) : IDisposable
{
    private volatile IMachineState? _state;
    private volatile Action<MachineCore?>? _observed;

    // The entry that has started the machine, and its last one. Both are zero after a snapshot was loaded.
    private LogIndex _first;
    private LogIndex _last;

    /// <summary>The name of the machine; empty if the group has none.</summary>
    public string Name { get; private set; } = "";

    /// <summary>Null if the group has no machine.</summary>
    public IMachineState? State => _state;

    /// <summary>The latest time of the machine's entries.</summary>
    public ulong Clock { get; private set; }

    /// <summary>Makes the snapshots after the machine has stopped; null for a group that does not run.</summary>
    public MachineHistory? History { get; set; }

    /// <summary>Reports the core on its thread after it has worked, or null on any thread when the replica applies no entries.</summary>
    public void Watch(Action<MachineCore?> observed)
    {
        _observed = observed;
        if (_state is { Trouble.Length: > 0 })
        {
            observed(null);
        }

        _ = (_state as MachineRunner)?.CallAsync(static _ => true);
    }

    /// <summary>Takes a committed entry with a <see cref="MachineRequest"/>.</summary>
    public void Append(LogIndex index, ulong time, ReadOnlySpan<byte> entry)
    {
        if (
            _state is null
            && MachineRequest.Read(entry).Kind == MachineRequestKind.Switch
            && Encoding.UTF8.GetString(entry[MachineRequest.Bytes..]) is var name
            && MachineLimits.IsName(name)
        )
        {
            _first = index;
            Start(name, null);
        }

        if (_state is { } state)
        {
            (Clock, _last) = (Math.Max(Clock, time), index);
            state.Append(index, time, entry);
        }
    }

    /// <summary>Adds the machine, if there is one, to a capture of the queue machine.</summary>
    public IStateCapture Capture(IStateCapture queues) =>
        _state switch
        {
            null => queues,
            MachineRunner { Trouble.Length: > 0 } stopped when History is { } history => new Joined(
                Name,
                Clock,
                history.Capture(_first, _last, stopped.CountSaved),
                queues
            ),
            var state => new Joined(Name, Clock, state.Capture(), queues),
        };

    /// <summary>Replaces the state by that of a snapshot, which the machine's thread then reads.</summary>
    public void Load(StoredMachine? stored)
    {
        Dispose();
        (_state, Name, Clock, _first, _last) = (null, "", stored?.Clock ?? 0, default, default);
        if (stored is not null)
        {
            Start(stored.Name, stored);
        }
    }

    public void Dispose() => _state?.Dispose();

    private void Start(string name, StoredMachine? stored)
    {
        Name = name;
        if (catalog?.Find(name) is { } registration)
        {
            _state = new MachineRunner(registration, stored, core => _observed?.Invoke(core), catalog.Logger);
            return;
        }

        _state = new DormantMachine(name, stored, catalog is null ? long.MaxValue : Limits.UnappliedBytesMax);
        if (catalog is not null)
        {
            Log.NotRegistered(catalog.Logger, name);
            _observed?.Invoke(null);
        }
    }

    private sealed class Joined(string name, ulong clock, IStateCapture machine, IStateCapture queues) : IStateCapture
    {
        public void WriteTo(IBufferWriter<byte> output)
        {
            StoredMachine.WriteHead(output, name, clock);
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
