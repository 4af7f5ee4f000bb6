using System.Buffers;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Consensus.Transport;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Fuzz.EndToEnd.Trials.Stubs;

/// <summary>A disk and a network for groups that never get to use them.</summary>
internal sealed class StubOutputs : IRaftOutputs, ILogWriter, IMessageTransport
{
    public DiskFault Trouble { get; init; }

    public LogSpace Space => LogSpace.Enough;

    public ILogWriter LogWriter => this;

    public PeerQueues PeerQueues => field ??= new(this);

    public void Append(AppendJob job) => throw new NotSupportedException();

    public void StoreSnapshot(GroupId group, in SnapshotMetadata metadata, Action<IBufferWriter<byte>> write, Action<Snapshot?> then) =>
        then(Trouble == DiskFault.None ? new(metadata, default) : null);

    public bool Offer(GroupId group, Snapshot stored, LogRetention keep) => false;

    public long BytesOf(GroupId group) => 0;

    public void ReadSnapshot(GroupId group, Snapshot snapshot, Action<IStoredBytes> load) => throw new NotSupportedException();

    public void LoadSnapshot(GroupId group, Snapshot snapshot, Func<IStoredBytes, Action> load) => throw new NotSupportedException();

    public void Tick() { }

    public bool Pump() => false;

    public void Flushed() { }

    public SendOutcome Carry(MessageBatch batch) => SendOutcome.Gone;

    public void CarrySnapshot(GroupId group, in Message message) => throw new NotSupportedException();
}
