using System.Buffers;
using Wetware.Core;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Queue.Applications;

namespace Wetware.Testing.Machines;

/// <summary>
/// A user's state machine on a simulated node. It runs directly on the Raft loop, whereas a real node gives it its own thread.
/// </summary>
internal sealed class MachineReplica(Journal journal) : IReplicatedState
{
    private MachineCore _core = new(journal.Registration);

    public ulong Digest => _core.Digest() ?? 0;

    public long Bytes => 0;

    public ulong Clock => _core.Clock;

    public void Apply(LogIndex index, ulong time, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
    {
        var entry = new LogEntry(index, time, command.ToArray());
        journal.Add(entry);
        reply.Write(entry.ApplyTo(_core));
    }

    public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) => answer.Write(_core.Query(query));

    public IStateCapture Capture() => new MachineCapture(_core);

    public Action Load(IStoredBytes snapshot)
    {
        var bytes = new byte[snapshot.Length];
        using (snapshot)
        {
            snapshot.Read(0, bytes);
        }

        var core = MachineCapture.Load(journal.Registration, bytes);
        journal.SnapshotsLoaded += core.Commands > 0 ? 1 : 0;
        return () => _core = core;
    }
}
