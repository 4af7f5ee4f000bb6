using Wetware.Core;

namespace Wetware.Host.Platform.Loops;

/// <summary>
/// The waiting events of an event loop, and which thread runs that loop. One thread at a time owns the loop: a thread gets it by posting to
/// an idle loop, and keeps it until the mailbox is empty. Posting never blocks. Taking clears the whole mailbox, so that a loop that is
/// behind catches up in one batch.
/// </summary>
/// <param name="offersMax">The number of events at which <see cref="TryOffer"/> rejects more.</param>
internal sealed class Mailbox<T>(int offersMax)
{
    private readonly Lock _gate = new();
    private List<T> _filling = [];
    private List<T> _taken = [];
    private bool _isBusy;
    private bool _isClosed;
    private int _count;

    // Invariant: <c>_arrived</c> is <c>_handedOut</c> plus the number of waiting events, so no event is lost.
    private long _arrived;
    private long _handedOut;

    /// <summary>The number of waiting events. Safe for concurrent use.</summary>
    public int Count => Volatile.Read(ref _count);

    /// <summary>Adds an event to the mailbox.</summary>
    /// <param name="item">The event.</param>
    /// <param name="isIdle">Whether the loop was idle. If so, the caller now owns it.</param>
    /// <returns>False if the loop has ended.</returns>
    public bool TryPost(in T item, out bool isIdle) => TryPost(new ReadOnlySpan<T>(in item), out isIdle);

    /// <summary>Posts several events, which are taken together and in order.</summary>
    /// <inheritdoc cref="TryPost(in T, out bool)"/>
    public bool TryPost(ReadOnlySpan<T> items, out bool isIdle)
    {
        lock (_gate)
        {
            return Add(items, out isIdle);
        }
    }

    /// <summary>Posts an event that can be dropped, such as a datagram.</summary>
    /// <inheritdoc cref="TryPost(in T, out bool)"/>
    /// <returns>False if the mailbox is full, or the loop has ended.</returns>
    public bool TryOffer(in T item, out bool isIdle)
    {
        lock (_gate)
        {
            if (_filling.Count < offersMax)
            {
                return Add(new ReadOnlySpan<T>(in item), out isIdle);
            }

            isIdle = false;
            return false;
        }
    }

    /// <summary>Takes ownership of the loop if it is idle, without an event.</summary>
    public bool TryBegin()
    {
        lock (_gate)
        {
            var isIdle = !_isClosed && !_isBusy;
            _isBusy |= isIdle;
            return isIdle;
        }
    }

    /// <summary>Takes all events; there may be none. Only for the thread that owns the loop.</summary>
    /// <returns>A list that the caller empties before the next call.</returns>
    public List<T> Take()
    {
        lock (_gate)
        {
            Invariant.Check(_isBusy && !_isClosed && _taken.Count == 0);
            (_filling, _taken) = (_taken, _filling);
            _handedOut += _taken.Count;
            Invariant.Check(_arrived == _handedOut);
            Volatile.Write(ref _count, 0);
            return _taken;
        }
    }

    /// <summary>Removes and returns the waiting events that match. The others keep their order. Any thread can call it.</summary>
    public List<T> Withdraw(Predicate<T> matches)
    {
        lock (_gate)
        {
            if (_isClosed)
            {
                return [];
            }

            var withdrawn = _filling.FindAll(matches);
            _handedOut += _filling.RemoveAll(matches);
            Volatile.Write(ref _count, _filling.Count);
            return withdrawn;
        }
    }

    /// <summary>Gives up the ownership of the loop. Returns false, and keeps the ownership, if an event is waiting.</summary>
    public bool TryEnd()
    {
        lock (_gate)
        {
            Invariant.Check(_isBusy);
            _isBusy = _filling.Count > 0;
            return !_isBusy;
        }
    }

    /// <summary>
    /// Returns the events that are left in the list from the last <c>Take</c>, followed by the waiting ones. Afterwards, nothing can be
    /// posted.
    /// </summary>
    public List<T> Close()
    {
        lock (_gate)
        {
            Invariant.Check(_isBusy && !_isClosed);
            _isClosed = true;
            Volatile.Write(ref _count, 0);
            return [.. _taken, .. _filling];
        }
    }

    private bool Add(ReadOnlySpan<T> items, out bool isIdle)
    {
        isIdle = !_isClosed && !_isBusy;
        if (_isClosed)
        {
            return false;
        }

        _filling.AddRange(items);
        _arrived += items.Length;
        Volatile.Write(ref _count, _filling.Count);
        _isBusy = true;
        return true;
    }
}
