using Wetware.Core;
using Wetware.Raft.Log;

namespace Wetware.Raft.Tests.Recipe;

/// <summary>The choices of a user who has copied the loop from the guide of 0.8.0.</summary>
/// <param name="SnapshotEntries">The entries between two snapshots.</param>
/// <param name="Kept">The entries that stay before a snapshot, by Offer and Compact; 0 for CompactUnder.</param>
/// <param name="StateBytes">The size of the state.</param>
internal sealed record RecipeChoices(ulong SnapshotEntries = 3, ulong Kept = 0, int StateBytes = 8);

/// <summary>The loop of 0.8.0's guide. Programs have copied it, so it must stay right without an edit. Add no step to it.</summary>
internal sealed class ReleasedRecipe : IRecipe
{
    private readonly WriteAheadLog _disk;
    private readonly GroupLog _log;
    private readonly Ready _ready = new();
    private readonly RecipeChoices _choices;

    public ReleasedRecipe(WriteAheadLog disk, ConfState voters, ulong seed, RecipeChoices choices)
    {
        (_disk, _choices) = (disk, choices);
        _log = _disk.Group(new GroupId(1));
        if (_log.LastIndex == LogIndex.Zero)
        {
            _log.Install(Store(new SnapshotMetadata(new LogIndex(1), new Term(1), voters), 0));
            _disk.Commit();
        }

        Value = Read(_log.LatestSnapshot!);
        Node = new(
            new()
            {
                Id = disk.Identity.Node,
                Storage = _log,
                Seed = seed,
            }
        );
    }

    public RawNode Node { get; }

    public long Value { get; private set; }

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

        _disk.Commit();
        foreach (var message in _ready.Messages)
        {
            send(message);
        }

        foreach (var entry in _ready.CommittedEntries.Span)
        {
            Value += entry.Data.IsEmpty ? 0 : BitConverter.ToInt64(entry.Data.Span);
        }

        Node.Advance();
        if (_ready.CommittedEntries.Span is [.., var last] && last.Index - _log.LatestSnapshot!.Metadata.Index >= _choices.SnapshotEntries)
        {
            var snapshot = Store(new SnapshotMetadata(last.Index, last.Term, Node.ConfState), Value);
            if (_choices.Kept == 0)
            {
                _log.CompactUnder(snapshot);
            }
            else
            {
                _log.Offer(snapshot);
                if (last.Index >= _log.FirstIndex + _choices.Kept)
                {
                    _log.Compact(new(last.Index.Value - _choices.Kept));
                }
            }

            _disk.Commit();
            _disk.Snapshots.Prune(_log);
        }
    }

    public void Receive(Message message, IRecipe sender)
    {
        if (message is { Type: MessageType.MsgSnap, Snapshot: { } sent })
        {
            message.Snapshot = Store(sent.Metadata, ((ReleasedRecipe)sender).Read(sent));
        }

        Node.Step(message);
    }

    private Snapshot Store(SnapshotMetadata at, long value)
    {
        var state = new byte[_choices.StateBytes];
        BitConverter.TryWriteBytes(state.AsSpan(^8..), value);
        using var writer = _disk.Snapshots.Begin(_log.Id, at);
        writer.Write(state);
        return writer.Complete();
    }

    private long Read(Snapshot snapshot)
    {
        using var reader = _disk.Snapshots.Open(_log.Id, snapshot);
        var state = new byte[_choices.StateBytes];
        reader.Read(0, state);
        return BitConverter.ToInt64(state.AsSpan(^8..));
    }
}
