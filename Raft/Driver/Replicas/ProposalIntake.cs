using Wetware.Core;
using Wetware.Raft.Driver.Wire;

namespace Wetware.Raft.Driver.Replicas;

/// <summary>
/// On the leader: appends the requests of each <see cref="Proposer"/> once, and in order. It drops a request that comes too early, and its
/// proposer repeats it. The numbers need no disk, because a leader that restarts never leads the same term again.
/// The small commands of one frame share an entry.
/// </summary>
internal sealed class ProposalIntake(RawNode node, EntryMemory memory, int packedBytesMax)
{
    /// <summary>
    /// The lives of proposers that are remembered. Each restart of a member adds one, and the one that has been silent for the longest time
    /// is forgotten.
    /// </summary>
    private const int RunsMax = 1 << 14;

    private readonly EntryBuffer _batch = new();

    /// <summary>The commands that wait for their entry, each behind its length.</summary>
    private readonly FieldWriter _packed = new();
    private readonly LruCache<ulong, Cursor> _cursors = new(RunsMax);

    /// <summary>The header of the first of the packed commands.</summary>
    private EntryHeader _first;
    private int _packedCount;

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
        var next = cursor.Next;
        _batch.Clear();
        _packed.Clear();
        _packedCount = 0;
        while (!fields.IsAtEnd)
        {
            var entry = fields.Bytes();
            var header = EntryHeader.Read(entry);
            FieldReader.Require(header.Run == run, "the entry of another proposer");
            FieldReader.Require(header.Kind != RequestKind.Commands, "a proposal of several commands");
            if (header.Sequence == next)
            {
                Add(header, entry[EntryHeader.Bytes..]);
                next++;
            }
        }

        EndPacked();
        if (_batch.Count > 0 && node.Propose(_batch.Memory) == StepResult.Ok)
        {
            cursor.Next = next;
        }
    }

    private void Add(in EntryHeader header, ReadOnlySpan<byte> payload)
    {
        var bytes = sizeof(int) + payload.Length;
        if (header.Kind != RequestKind.Command || bytes > packedBytesMax)
        {
            EndPacked();
            Append(header, payload);
            return;
        }

        if (_packed.Written.Length + bytes > packedBytesMax)
        {
            EndPacked();
        }

        if (_packedCount++ == 0)
        {
            _first = header;
        }

        _packed.Bytes(payload);
    }

    private void EndPacked()
    {
        if (_packedCount == 1)
        {
            Append(_first, _packed.Written[sizeof(int)..]);
        }
        else if (_packedCount > 1)
        {
            Append(_first with { Kind = RequestKind.Commands }, _packed.Written);
        }

        _packed.Clear();
        _packedCount = 0;
    }

    private void Append(in EntryHeader header, ReadOnlySpan<byte> payload)
    {
        var entry = memory.Take(node.LastIndex.Next + (ulong)_batch.Count, EntryHeader.Bytes + payload.Length);
        header.Write(entry.Span);
        payload.CopyTo(entry.Span[EntryHeader.Bytes..]);
        _batch.Add(new(entry));
    }

    private sealed class Cursor
    {
        public ulong Next { get; set; }
    }
}
