using Wetware.Core;

namespace Wetware.Raft.Log.Files;

/// <summary>
/// Tracks which parts (immutable pieces of stored data that snapshots share) have their bytes in which log segment. A segment that the log
/// no longer needs is <i>retained</i> while it has such a part. Safe for concurrent use. Invariant: every listed segment has a part, and
/// every part is in one segment.
/// </summary>
internal sealed class SegmentUses
{
    /// <summary>
    /// A retained segment is sparse if its parts use less than half of it. It is emptied (its parts are copied to files of their own) after
    /// this many calls of <see cref="Look"/>, about one a second, in which none of its parts was deleted. During that wait, queue consumers
    /// may finish the messages in its parts, which saves the copy.
    /// </summary>
    private const int QuietLooks = 10;

    /// <summary>
    /// The number of calls of <see cref="Look"/> before a failed attempt to empty a segment is repeated, unless the disk is short of space.
    /// </summary>
    private const int PauseLooks = 60;

    /// <summary>The number of sparse segments that may wait for their parts to be deleted. With more, one is emptied at once.</summary>
    private const int SparseMax = 4;

    private readonly Lock _gate = new();
    private readonly Dictionary<ulong, ulong> _segmentOf = [];
    private readonly Dictionary<ulong, Use> _uses = [];
    private ulong _firstOpen;

    public bool IsEmpty
    {
        get
        {
            lock (_gate)
            {
                return _uses.Count == 0;
            }
        }
    }

    /// <summary>
    /// Records that a part has its bytes in a segment of the log. Returns false if the log has begun to free that segment.
    /// </summary>
    public bool TryAdd(PartReference part, ulong segment)
    {
        lock (_gate)
        {
            if (segment < _firstOpen)
            {
                return false;
            }

            if (!_uses.TryGetValue(segment, out var use))
            {
                _uses.Add(segment, use = new Use());
            }

            _segmentOf.Add(part.Number, segment);
            use.Parts.Add(part);
            use.LiveBytes += part.Bytes;
            return true;
        }
    }

    /// <summary>Removes a part from its segment, if it has one.</summary>
    /// <returns>The segment if it is retained and has no other part, so that its file can go; otherwise 0.</returns>
    public ulong Remove(ulong part)
    {
        lock (_gate)
        {
            if (!_segmentOf.Remove(part, out var segment))
            {
                return 0;
            }

            var use = _uses[segment];
            var index = use.Parts.FindIndex(one => one.Number == part);
            use.LiveBytes -= use.Parts[index].Bytes;
            use.Parts.RemoveAt(index);
            use.Looks = Math.Min(0, use.Looks);
            Invariant.Check(use.LiveBytes >= 0);
            return use.Parts.Count == 0 && _uses.Remove(segment) && use.IsRetained ? segment : 0;
        }
    }

    /// <summary>The segment of a part, or 0 if it has a file of its own.</summary>
    public (ulong Segment, bool IsRetained) Find(ulong part)
    {
        lock (_gate)
        {
            return _segmentOf.TryGetValue(part, out var segment) ? (segment, _uses[segment].IsRetained) : default;
        }
    }

    public bool Contains(ulong segment)
    {
        lock (_gate)
        {
            return _uses.ContainsKey(segment);
        }
    }

    /// <summary>Stops parts from being added to segments whose number is below <c>segment</c>.</summary>
    public void CloseBefore(ulong segment)
    {
        lock (_gate)
        {
            _firstOpen = Math.Max(_firstOpen, segment);
        }
    }

    /// <summary>Notes that a segment with parts has left the log.</summary>
    public void Retain(ulong segment, long fileBytes)
    {
        lock (_gate)
        {
            var use = _uses[segment];
            use.IsRetained = true;
            use.FileBytes = fileBytes;
        }
    }

    /// <summary>Returns the parts of a retained segment that is more than half unused and due to be emptied. Call it once a second.</summary>
    public PartReference[] Look()
    {
        lock (_gate)
        {
            Use? due = null;
            var sparse = 0;
            foreach (var use in _uses.Values)
            {
                if (use.IsRetained && (use.Looks < 0 || use.LiveBytes < use.FileBytes / 2) && ++use.Looks > 0)
                {
                    sparse++;
                    due = due is null || use.Looks > due.Looks ? use : due;
                }
            }

            if (due is null || (due.Looks < QuietLooks && sparse <= SparseMax))
            {
                return [];
            }

            due.Looks = -PauseLooks;
            return [.. due.Parts];
        }
    }

    /// <summary>The parts in retained segments or in those of the log, one segment after another.</summary>
    public PartReference[] PartsOf(bool areRetained)
    {
        lock (_gate)
        {
            return [.. _uses.Values.Where(use => use.IsRetained == areRetained).SelectMany(static use => use.Parts)];
        }
    }

    /// <summary>Returns the parts of the retained segment with the most unused bytes, if a plan needs them and has room for the copy.</summary>
    public PartReference[] TakeWasteful(in SpacePlan plan)
    {
        var (share, room) = (plan.DetachShare, plan.SegmentRoomBytes);
        lock (_gate)
        {
            Use? due = null;
            var wasted = 0L;
            foreach (var use in _uses.Values)
            {
                if (use is { IsRetained: true, Looks: >= 0 } && use.UnusedBytes > use.FileBytes / share && use.LiveBytes < room)
                {
                    wasted += use.UnusedBytes;
                    due = due is null || use.UnusedBytes > due.UnusedBytes ? use : due;
                }
            }

            if (due is null || wasted <= plan.WasteBytesMax)
            {
                return [];
            }

            due.Looks = -QuietLooks;
            return [.. due.Parts];
        }
    }

    private sealed class Use
    {
        public List<PartReference> Parts { get; } = [];

        public long LiveBytes { get; set; }

        public bool IsRetained { get; set; }

        public long FileBytes { get; set; }

        public long UnusedBytes => FileBytes - LiveBytes;

        /// <summary>
        /// Calls of <see cref="Look"/> since the segment became sparse or one of its parts was deleted; negative while a retry is delayed.
        /// </summary>
        public int Looks { get; set; }
    }
}
