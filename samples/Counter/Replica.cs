using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;

namespace Wetware.Samples.Counter;

/// <summary>One copy of a replicated counter: the Raft core, its log on disk, and the state.</summary>
internal sealed class Replica : IDisposable
{
    /// <summary>Entries between two snapshots. A server would take many thousands.</summary>
    private const ulong SnapshotEntries = 3;

    private readonly WriteAheadLog _disk;
    private readonly GroupLog _log;
    private readonly Ready _ready = new();

    public Replica(string folder, NodeId id, ConfState voters)
    {
        var options = new LogOptions { Identity = new LogIdentity(Cluster: 1, id, Incarnation: 1) };
        _disk = WriteAheadLog.Open(new DiskFileSystem(Directory.CreateDirectory(folder).FullName), options);
        _log = _disk.Group(new GroupId(1));
        if (_log.LastIndex == LogIndex.Zero)
        {
            // All members start from the same snapshot, which names the voters.
            _log.Install(Store(new SnapshotMetadata(new LogIndex(1), new Term(1), voters), 0));
            _disk.Commit();
        }

        Value = Read(_log.LatestSnapshot!);
        Node = new RawNode(
            new RaftConfig
            {
                Id = id,
                Storage = _log,
                Seed = (ulong)Random.Shared.NextInt64(),
            }
        );
    }

    public RawNode Node { get; }

    public long Value { get; private set; }

    /// <summary>Does what the core asks for. A message is valid only during <paramref name="send"/>.</summary>
    public void Work(Action<Message> send)
    {
        Node.Ready(_ready);
        if (_ready.Snapshot is { } received)
        {
            _log.Install(received);
            Value = Read(received);
        }

        _log.Append(_ready.Entries.Span);
        if (!_ready.HardState.IsEmpty)
        {
            _log.SetHardState(_ready.HardState);
        }

        // A vote or an acknowledgement is a promise, so it leaves only after the sync.
        _disk.Commit();
        foreach (var message in _ready.Messages)
        {
            send(message);
        }

        foreach (var entry in _ready.CommittedEntries.Span)
        {
            // A new leader commits an empty entry.
            Value += entry.Data.IsEmpty ? 0 : BitConverter.ToInt64(entry.Data.Span);
        }

        Node.Advance();
        if (_ready.CommittedEntries.Span is [.., var last] && last.Index - _log.LatestSnapshot!.Metadata.Index >= SnapshotEntries)
        {
            _log.CompactUnder(Store(new SnapshotMetadata(last.Index, last.Term, Node.ConfState), Value));
            _disk.Commit();
            _disk.Snapshots.Prune(_log);
        }
    }

    /// <summary>Handles a message. A snapshot in it only refers to a file of the sender, so the transport must copy the content.</summary>
    public void Receive(Message message, Replica sender)
    {
        if (message is { Type: MessageType.MsgSnap, Snapshot: { } sent })
        {
            message.Snapshot = Store(sent.Metadata, sender.Read(sent));
        }

        Node.Step(message);
    }

    public void Dispose() => _disk.Dispose();

    private Snapshot Store(SnapshotMetadata at, long value)
    {
        using var writer = _disk.Snapshots.Begin(_log.Id, at);
        writer.Write(BitConverter.GetBytes(value));
        return writer.Complete();
    }

    private long Read(Snapshot snapshot)
    {
        using var reader = _disk.Snapshots.Open(_log.Id, snapshot);
        return BitConverter.ToInt64(reader.ReadChunk(0));
    }
}
