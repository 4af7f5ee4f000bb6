using Wetware.Core;
using Wetware.Raft.Driver.Wire;

namespace Wetware.Raft.Driver.Replicas;

/// <summary>
/// On the leader: appends the requests of each <see cref="Proposer"/> once, and in order. It drops a request that comes too early, and its
/// proposer repeats it. The numbers need no disk, because a leader that restarts never leads the same term again.
/// </summary>
internal sealed class ProposalIntake(RawNode node, EntryMemory memory)
{
    /// <summary>
    /// The lives of proposers that are remembered. Each restart of a member adds one, and the one that has been silent for the longest time
    /// is forgotten.
    /// </summary>
    private const int RunsMax = 1 << 14;

    private readonly EntryBuffer _batch = new();
    private readonly LruCache<ulong, Cursor> _cursors = new(RunsMax);

    /// <exception cref="InvalidDataException">The frame is malformed.</exception>
    public void Accept(NodeId from, ref FieldReader fields)
    {
        var (term, run, oldest) = (new Term(fields.Bounded()), fields.Number(), fields.Bounded());
        if (node.SoftState.Role != Role.Leader || term != node.HardState.Term || !node.ConfState.Contains(from))
        {
            return;
        }

        if (!_cursors.TryGet(run, out var cursor))
        {
            cursor = new();
            _cursors.Set(run, cursor, weight: 1);
        }

        // The proposer no longer waits for earlier numbers: they were applied, were given up, or belong to an earlier term.
        cursor.Next = Math.Max(cursor.Next, oldest);
        _batch.Clear();
        while (!fields.IsAtEnd)
        {
            var entry = fields.Bytes();
            var header = EntryHeader.Read(entry);
            FieldReader.Require(header.Run == run, "the entry of another proposer");
            if (header.Sequence == cursor.Next + (ulong)_batch.Count)
            {
                var copy = memory.Take(node.LastIndex.Next + (ulong)_batch.Count, entry.Length);
                entry.CopyTo(copy.Span);
                _batch.Add(new(copy));
            }
        }

        if (_batch.Count > 0 && node.Propose(_batch.Memory) == StepResult.Ok)
        {
            cursor.Next += (ulong)_batch.Count;
        }
    }

    private sealed class Cursor
    {
        public ulong Next { get; set; }
    }
}
