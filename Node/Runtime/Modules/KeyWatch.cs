using Wetware.Core.Threading;
using Wetware.Host.Replication;
using Wetware.Host.Services.Queues.Local;
using Wetware.Queue;

namespace Wetware.Host.Modules;

/// <summary>
/// Notices that a key of the key-value store has changed in this node's replica. It needs no timer, so an idle cluster stays idle.
/// </summary>
internal sealed class KeyWatch(GroupReplica replica, ReplicatedQueues machine, byte[] key)
{
    private readonly ChangeSignal _changed = new();
    private ulong _revision;
    private ulong _version;

    public async Task RunAsync(Action changed, CancellationToken stop)
    {
        var next = _changed.Next;
        replica.Post(Start);
        try
        {
            while (true)
            {
                await next.WaitAsync(stop).ConfigureAwait(false);
                next = _changed.Next;
                changed();
            }
        }
        finally
        {
            replica.Post(() => machine.Observed -= Observe);
        }
    }

    private void Start()
    {
        machine.Observed += Observe;
        Observe(machine.Current);
    }

    private void Observe(QueueMachine state)
    {
        if (state.Revision != _revision && Read(state) is var version && version != _version)
        {
            _version = version;
            _changed.Raise();
        }

        _revision = state.Revision;
    }

    private ulong Read(QueueMachine state)
    {
        try
        {
            return state.RevisionOf(key);
        }
        catch (IOException)
        {
            // Count a read error as a change. The watching module then reads the key itself, and gets the error.
            return ulong.MaxValue;
        }
    }
}
