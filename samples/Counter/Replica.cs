using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;

namespace Wetware.Samples.Counter;

/// <summary>One copy of a replicated counter: the Raft core, its log on disk, and the state.</summary>
internal sealed class Replica : IDisposable
{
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
            // All members start from the same empty snapshot, which names the voters.
            using var first = _disk.Snapshots.Begin(_log.Id, new SnapshotMetadata(new LogIndex(1), new Term(1), voters));
            _log.Install(first.Complete());
            _disk.Commit();
        }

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
    }

    public void Dispose() => _disk.Dispose();
}
