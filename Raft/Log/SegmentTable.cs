using System.Runtime.CompilerServices;
using Wetware.Core;

namespace Wetware.Raft.Log;

/// <summary>The segments in use, found by the low 32 bits of their number.</summary>
internal sealed class SegmentTable
{
    private readonly Queue<Segment> _inOrder = new();

    // A ring by number whose length is a power of two. Invariant: the numbers in use span less than its length.
    private Segment?[] _byNumber = new Segment?[16];

    public int Count => _inOrder.Count;

    public Segment Oldest => _inOrder.Peek();

    public Segment? Newest { get; private set; }

    /// <summary>
    /// All segments, the oldest first. Callers must not change the queue. The type is concrete because enumerating an interface would
    /// allocate.
    /// </summary>
    public Queue<Segment> All => _inOrder;

    public Segment this[uint lowNumber]
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get
        {
            var segment = _byNumber[(int)lowNumber & (_byNumber.Length - 1)];
            Invariant.Check(segment is not null && (uint)segment.Number == lowNumber);
            return segment;
        }
    }

    public void Add(Segment segment)
    {
        Invariant.Check(Newest is null || segment.Number > Newest.Number);
        while (_inOrder.Count > 0 && segment.Number - Oldest.Number >= (ulong)_byNumber.Length)
        {
            Grow();
        }

        _inOrder.Enqueue(segment);
        _byNumber[(int)segment.Number & (_byNumber.Length - 1)] = segment;
        Newest = segment;
    }

    public Segment RemoveOldest()
    {
        var oldest = _inOrder.Dequeue();
        _byNumber[(int)oldest.Number & (_byNumber.Length - 1)] = null;
        return oldest;
    }

    /// <exception cref="LogFailedException">The file of a segment is gone.</exception>
    public void RequireLinked(DiskHealth health)
    {
        foreach (var segment in _inOrder)
        {
            health.RequireLinked(segment.Name, segment.File);
        }
    }

    /// <summary>Closes all files.</summary>
    public void Close()
    {
        while (_inOrder.Count > 0)
        {
            RemoveOldest().Dispose();
        }
    }

    private void Grow()
    {
        // Segment numbers can have gaps, for example after a crash while the log was being opened, so the ring may need more room than the
        // count requires.
        _byNumber = new Segment?[_byNumber.Length * 2];
        foreach (var segment in _inOrder)
        {
            _byNumber[(int)segment.Number & (_byNumber.Length - 1)] = segment;
        }
    }
}
