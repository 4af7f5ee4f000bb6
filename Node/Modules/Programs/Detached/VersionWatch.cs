using Wetware.Core.Threading;
using Wetware.Host.Consensus;
using Wetware.Host.Modules;
using Wetware.Queue;

namespace Wetware.Host.Services.Detached;

/// <summary>Notices that the specifications in this node's replica have changed. It needs no timer, so a cluster without them stays idle.</summary>
internal sealed class VersionWatch(NodeParts node)
{
    private readonly byte[] _key = node.Replication.KeysOf(ProgramStore.Service).Key(ProgramStore.Version);
    private readonly ChangeSignal _changed = new();
    private ulong _revision;
    private ulong _version;

    public async Task RunAsync(Action changed, CancellationToken stop)
    {
        var next = _changed.Next;
        _ = node.Consensus.Loop.Post(new RaftEvent(RaftEventKind.Call, node.Consensus.Group.Id) { Subject = (Action)Start });
        while (true)
        {
            await next.WaitAsync(stop).ConfigureAwait(false);
            next = _changed.Next;
            changed();
        }
    }

    private void Start()
    {
        node.Consensus.Machine.Observed += Observe;
        Observe(node.Consensus.Machine.Current);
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
            return state.RevisionOf(_key);
        }
        catch (IOException)
        {
            // The supervisor's own query reports it.
            return ulong.MaxValue;
        }
    }
}
