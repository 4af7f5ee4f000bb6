using Wetware.Core;
using Wetware.Membership.Routing;

namespace Wetware.Host.Services.View;

/// <summary>
/// Decides how many records are in one streaming call. The first call contains one record, so that it arrives quickly. Each further call
/// contains twice as many, so that a long result needs few calls. A call also ends at <c>BytesMax</c>, which is enough to keep the stream
/// busy.
/// </summary>
internal struct RecordBatch()
{
    public const int CountMax = 256;
    public const int BytesMax = 16 * 1024;

    private int _target = 1;
    private int _bytes;

    /// <summary>
    /// The records of the next call. The array grows with the batches, because many queries can be waiting for slow clients, and each
    /// should hold little memory.
    /// </summary>
    public PeerRecord[] Records { get; private set; } = new PeerRecord[1];

    /// <summary>The number of records in the batch.</summary>
    public int Count { get; private set; }

    /// <summary>Takes a record.</summary>
    /// <returns>Whether the batch must be sent.</returns>
    public bool Add(in PeerRecord record)
    {
        Invariant.Check(Count < _target && _bytes < BytesMax);
        Records[Count++] = record;
        _bytes += record.Profile.SizeBytes;
        return Count == _target || _bytes >= BytesMax;
    }

    /// <summary>Clears the batch after it was sent.</summary>
    public void Clear()
    {
        Count = 0;
        _bytes = 0;
        _target = Math.Min(_target * 2, CountMax);
        if (Records.Length < _target)
        {
            Records = new PeerRecord[_target];
        }
    }
}
