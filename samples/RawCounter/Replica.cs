using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Samples.RawCounter;

/// <summary>One copy of a replicated counter: the Raft core, its log on disk, and the state.</summary>
internal sealed class Replica : IDisposable
{
    /// <summary>Entries between two snapshots. A server would take many thousands.</summary>
    private const ulong SnapshotEntries = 3;

    private readonly WriteAheadLog _disk;
    private readonly GroupLog _log;
    private readonly Ready _ready = new();
    private (LogIndex Index, Term Term) _applied;

    /// <summary>Starts a member from its log. <paramref name="founders"/> are the first voters, and null for a member that is added later.</summary>
    public Replica(WriteAheadLog disk, ConfState? founders, ulong seed)
    {
        _disk = disk;
        _log = _disk.Group(new GroupId(1));
        if (_log.LastIndex == LogIndex.Zero && founders is not null)
        {
            // The founders start from the same snapshot, which names the voters.
            _log.Install(Store(new SnapshotMetadata(new LogIndex(1), new Term(1), founders), 0));
            _disk.Commit();
        }

        if (_log.LacksSnapshot)
        {
            throw new InvalidDataException("the snapshot of this member is lost");
        }

        if (_log.LatestSnapshot is { } latest)
        {
            Load(latest);
        }

        Node = new RawNode(
            new RaftConfig
            {
                Id = disk.Identity.Node,
                Storage = _log,
                Seed = seed,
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
            Load(received);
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
            if (entry.IsConfChange)
            {
                Node.ApplyConfChange(entry);
            }
            else if (!entry.Data.IsEmpty) // A new leader commits an empty entry.
            {
                Value += BitConverter.ToInt64(entry.Data.Span);
            }

            _applied = (entry.Index, entry.Term);
        }

        Node.Advance();

        // A new member needs a snapshot that names it.
        var entries = _applied.Index - (_log.LatestSnapshot?.Metadata.Index ?? LogIndex.Zero);
        if (entries >= SnapshotEntries || (entries > 0 && Node.NeedsNewerSnapshot))
        {
            _log.CompactUnder(Store(new SnapshotMetadata(_applied.Index, _applied.Term, Node.ConfState), Value));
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

    private void Load(Snapshot snapshot)
    {
        Value = Read(snapshot);
        _applied = (snapshot.Metadata.Index, snapshot.Metadata.Term);
    }

    private long Read(Snapshot snapshot)
    {
        using var reader = _disk.Snapshots.Open(_log.Id, snapshot);
        return BitConverter.ToInt64(reader.ReadChunk(0));
    }
}
