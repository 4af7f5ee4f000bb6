using Wetware.Core;

namespace Wetware.Queue.Messages;

/// <summary>
/// The ranges of the message index that have not changed since a snapshot stored them as parts (separate files). The next snapshot refers
/// to those files, so it writes only what has changed. Not replicated. Invariant: no message of a listed range has changed, left or moved
/// since its part was written.
/// </summary>
/// <remarks>
/// A snapshot is written while commands continue. If it captures range 5, and a lease changes that range before the snapshot has ended,
/// the new part is right for the snapshot but not for the state. So <see cref="Release"/> drops it.
/// </remarks>
/// <param name="offsetsLog">The base 2 logarithm of the number of offsets in a range.</param>
internal sealed class IndexParts(int offsetsLog) : IDisposable
{
    private readonly Dictionary<IndexRange, IndexPart> _parts = [];
    private readonly HashSet<IndexRange> _changed = [];
    private Frozen? _frozen;
    private bool _isDisposed;

    /// <summary>The number of messages in the listed ranges.</summary>
    public long Count { get; private set; }

    /// <summary>Releases the files, as soon as no frozen copy needs them.</summary>
    public void Dispose()
    {
        _isDisposed = true;
        foreach (var range in _parts.Keys.ToArray())
        {
            Drop(range);
        }
    }

    public IndexRange RangeOf(int queue, ulong offset) => new(queue, offset >> offsetsLog);

    /// <summary>Registers the stored part for a range. This object then owns its file.</summary>
    public void Add(IndexRange range, IndexPart part)
    {
        Invariant.Check(part.Count > 0 && _frozen is null);
        Drop(range);
        _parts.Add(range, part);
        Count += part.Count;
    }

    /// <summary>
    /// Forgets the part that covers this offset, because it is about to be outdated. Called before the first change of a page of messages
    /// since the last snapshot was captured or loaded.
    /// </summary>
    public void Change(int queue, ulong offset)
    {
        var range = RangeOf(queue, offset);
        if (_frozen is not null)
        {
            _changed.Add(range);
        }

        Drop(range);
    }

    /// <summary>Returns a copy that another thread can use until <see cref="Release"/>. There can be one copy at a time.</summary>
    public Frozen Freeze()
    {
        Invariant.Check(_frozen is null);
        return _frozen = new Frozen(offsetsLog, [with(_parts)]);
    }

    /// <summary>
    /// Ends the use of the frozen copy, and registers the parts that were written for it, unless their ranges have changed meanwhile.
    /// </summary>
    public void Release()
    {
        var frozen = _frozen;
        Invariant.Check(frozen is not null);
        _frozen = null;
        foreach (var (range, part) in frozen.Stored)
        {
            if (!_parts.ContainsKey(range))
            {
                part.File.Dispose();
            }
        }

        foreach (var (range, part) in frozen.Written)
        {
            if (_isDisposed || _changed.Contains(range))
            {
                part.File.Dispose();
            }
            else
            {
                Add(range, part);
            }
        }

        _changed.Clear();
    }

    private void Drop(IndexRange range)
    {
        if (_parts.Remove(range, out var part))
        {
            Count -= part.Count;
            if (_frozen is null)
            {
                part.File.Dispose();
            }
        }
    }

    /// <summary>The parts as they were at a freeze.</summary>
    /// <param name="OffsetsLog">The base 2 logarithm of the number of offsets in a range.</param>
    /// <param name="Stored">The parts that earlier snapshots have stored and that were still valid at the freeze.</param>
    internal sealed record Frozen(int OffsetsLog, Dictionary<IndexRange, IndexPart> Stored)
    {
        /// <summary>Receives the parts that the snapshot writes.</summary>
        public List<(IndexRange Range, IndexPart Part)> Written { get; } = [];
    }
}
