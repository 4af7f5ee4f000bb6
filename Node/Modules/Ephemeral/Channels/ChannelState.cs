using Wetware.Core;

namespace Wetware.Host.Services.Channels;

/// <summary>
/// The state of a channel, without any waiting. Each operation completes the sends and receives that it can, and adds them to <see
/// cref="Settled"/> and <see cref="Served"/>. Receivers get the values in the order in which they were sent, each value once. A receiver is
/// given a value, and then takes or returns it. A returned value is the next to be delivered. Not safe for concurrent use.
/// </summary>
/// <param name="itemsMax">The maximum number of values in the buffer. With 0, every send waits for a receiver.</param>
/// <param name="bytesMax">The maximum number of bytes in the buffer. A larger value can be passed directly to a receiver.</param>
/// <param name="waitersMax">The maximum number of waiting sends, and separately of waiting receives.</param>
internal sealed class ChannelState<T>(int itemsMax, long bytesMax, int waitersMax)
{
    private readonly LinkedList<ChannelSend<T>> _buffer = new();
    private readonly LinkedList<ChannelSend<T>> _waiting = new();
    private readonly LinkedList<ChannelReceive<T>> _receivers = new();
    private ulong _order;
    private int _handed;

    /// <summary>The sends whose state the last operations have changed. The caller removes them.</summary>
    public Queue<ChannelSend<T>> Settled { get; } = new();

    /// <summary>The receives whose state the last operations have changed. The caller removes them.</summary>
    public Queue<ChannelReceive<T>> Served { get; } = new();

    public bool IsClosed { get; private set; }

    /// <summary>
    /// The number of values that were accepted into the buffer and have not been taken. Invariant: at most the capacity of the buffer.
    /// </summary>
    public int Count { get; private set; }

    /// <summary>The size in bytes of the accepted values that have not been taken. Invariant: at most the capacity of the buffer.</summary>
    public long Bytes { get; private set; }

    public int WaitingSends => _waiting.Count;

    public int WaitingReceives => _receivers.Count;

    /// <summary>Sends a value.</summary>
    public void Send(ChannelSend<T> send)
    {
        Invariant.Check(send.Outcome == ChannelOutcome.Pending && send.Place is null);
        if (IsClosed)
        {
            Settle(send, ChannelOutcome.Closed);
            return;
        }

        send.Order = ++_order;
        send.Place = _waiting.AddLast(send);
        Advance();
        if (send.Place?.List == _waiting && _waiting.Count > waitersMax)
        {
            Remove(send);
            Settle(send, ChannelOutcome.Refused);
        }
    }

    /// <summary>Sends a value if the buffer takes it at once. Otherwise, nothing changes.</summary>
    public bool TryBuffer(ChannelSend<T> send)
    {
        Invariant.Check(send.Outcome == ChannelOutcome.Pending && send.Place is null);
        if (IsClosed || _waiting.Count > 0 || !Fits(send))
        {
            return false;
        }

        send.Order = ++_order;
        Accept(send);
        Advance();
        return true;
    }

    /// <summary>Takes the oldest value if it is in the buffer and passes a test; otherwise returns null.</summary>
    public ChannelSend<T>? TryTake(Predicate<ChannelSend<T>> isWanted)
    {
        if (Next() is not { IsAccepted: true } send || !isWanted(send))
        {
            return null;
        }

        Remove(send);
        Count--;
        Bytes -= send.Bytes;
        Advance();
        return send;
    }

    /// <summary>Asks for a value.</summary>
    public void Receive(ChannelReceive<T> receive)
    {
        Invariant.Check(receive.Outcome == ChannelOutcome.Pending && receive.Place is null);
        receive.Place = _receivers.AddLast(receive);
        Advance();
        if (receive.Place is not null && _receivers.Count > waitersMax)
        {
            Serve(receive, ChannelOutcome.Refused);
        }
    }

    /// <summary>Takes the value that a receive has been given.</summary>
    public void Take(ChannelReceive<T> receive)
    {
        var send = PutDown(receive, ChannelOutcome.Done);
        if (send.IsAccepted)
        {
            Count--;
            Bytes -= send.Bytes;
        }
        else
        {
            Settle(send, ChannelOutcome.Done);
        }

        Advance();
    }

    /// <summary>Returns the value that a receive has been given but could not deliver.</summary>
    /// <returns>
    /// Whether another receiver can get it. If not, its sender has cancelled it, or the channel was closed before it was accepted.
    /// </returns>
    public bool GiveBack(ChannelReceive<T> receive)
    {
        var send = PutDown(receive, ChannelOutcome.Withdrawn);
        var isKept = send.IsAccepted || !(send.IsCalledOff || IsClosed);
        if (isKept)
        {
            Insert(send.IsAccepted ? _buffer : _waiting, send);
        }
        else
        {
            Settle(send, send.IsCalledOff ? ChannelOutcome.Withdrawn : ChannelOutcome.Closed);
        }

        Advance();
        return isKept;
    }

    /// <summary>
    /// Cancels a send that is still pending. If a receiver has been given the value, the cancellation takes effect only if that receiver
    /// returns it.
    /// </summary>
    public void CallOff(ChannelSend<T> send)
    {
        if (send.Outcome != ChannelOutcome.Pending)
        {
            return;
        }

        if (send.IsHanded)
        {
            send.IsCalledOff = true;
            return;
        }

        Remove(send);
        Settle(send, ChannelOutcome.Withdrawn);
        Advance();
    }

    /// <summary>Cancels a receive, unless it has been given a value.</summary>
    public void CallOff(ChannelReceive<T> receive)
    {
        if (receive.Outcome == ChannelOutcome.Pending)
        {
            Serve(receive, ChannelOutcome.Withdrawn);
        }
    }

    /// <summary>Closes the channel. Waiting sends fail at once, and receives fail once the buffer is empty.</summary>
    /// <returns>False if it was already closed.</returns>
    public bool Close()
    {
        if (IsClosed)
        {
            return false;
        }

        IsClosed = true;
        while (_waiting.First is { } first)
        {
            Remove(first.Value);
            Settle(first.Value, ChannelOutcome.Closed);
        }

        Advance();
        return true;
    }

    /// <summary>Removes and returns the buffered values. Called when the last reference to the channel has been released.</summary>
    public List<ChannelSend<T>> Drain()
    {
        Invariant.Check(_waiting.Count == 0 && _receivers.Count == 0 && _handed == 0);
        List<ChannelSend<T>> left = [.. _buffer];
        Invariant.Check(left.Count == Count && left.Sum(static send => send.Bytes) == Bytes);
        _buffer.Clear();
        Count = 0;
        Bytes = 0;
        return left;
    }

    /// <summary>
    /// Makes all possible progress: gives values to receivers, moves values to the buffer, and ends receives that can never get a value.
    /// </summary>
    private void Advance()
    {
        while (_receivers.First is { } receiver && Next() is { } next)
        {
            Remove(next);
            next.IsHanded = true;
            _handed++;
            receiver.Value.Held = next;
            Serve(receiver.Value, ChannelOutcome.Handed);
        }

        while (_waiting.First?.Value is { } send && Fits(send))
        {
            Remove(send);
            Accept(send);
        }

        // On a closed channel, fail the waiting receives only once no value is handed out, because such a value may still be returned.
        while (IsClosed && _handed == 0 && _receivers.First is { } left)
        {
            Serve(left.Value, ChannelOutcome.Closed);
        }

        Check();
    }

    private bool Fits(ChannelSend<T> send) => Count < itemsMax && Bytes + send.Bytes <= bytesMax;

    private void Accept(ChannelSend<T> send)
    {
        Insert(_buffer, send);
        send.IsAccepted = true;
        Count++;
        Bytes += send.Bytes;
        Settle(send, ChannelOutcome.Done);
    }

    /// <summary>The oldest value that no receiver has been given.</summary>
    private ChannelSend<T>? Next()
    {
        var accepted = _buffer.First?.Value;
        var waiting = _waiting.First?.Value;
        return accepted is null || (waiting is not null && waiting.Order < accepted.Order) ? waiting : accepted;
    }

    private ChannelSend<T> PutDown(ChannelReceive<T> receive, ChannelOutcome outcome)
    {
        Invariant.Check(receive is { Outcome: ChannelOutcome.Handed, Held.IsHanded: true });
        var send = receive.Held;
        receive.Outcome = outcome;
        send.IsHanded = false;
        _handed--;
        Invariant.Check(_handed >= 0 && send.Place is null);
        return send;
    }

    /// <summary>
    /// Inserts a value in the order of sending. A new value goes to the end; only a value that a receiver has returned can go earlier.
    /// </summary>
    private static void Insert(LinkedList<ChannelSend<T>> list, ChannelSend<T> send)
    {
        if (list.First is null || list.Last!.Value.Order < send.Order)
        {
            send.Place = list.AddLast(send);
            return;
        }

        var after = list.First;
        while (after.Value.Order < send.Order)
        {
            after = after.Next!;
        }

        send.Place = list.AddBefore(after, send);
    }

    private static void Remove(ChannelSend<T> send)
    {
        send.Place!.List!.Remove(send.Place);
        send.Place = null;
    }

    private void Settle(ChannelSend<T> send, ChannelOutcome outcome)
    {
        Invariant.Check(send.Outcome == ChannelOutcome.Pending);
        send.Outcome = outcome;
        Settled.Enqueue(send);
    }

    private void Serve(ChannelReceive<T> receive, ChannelOutcome outcome)
    {
        Invariant.Check(receive.Outcome == ChannelOutcome.Pending);
        receive.Place!.List!.Remove(receive.Place);
        receive.Place = null;
        receive.Outcome = outcome;
        Served.Enqueue(receive);
    }

    private void Check()
    {
        Invariant.Check(Count <= itemsMax && Bytes <= Math.Max(0, bytesMax) && _buffer.Count <= Count);
        Invariant.Check(_receivers.Count == 0 || (_buffer.Count == 0 && _waiting.Count == 0));
        Invariant.Check(!IsClosed || _waiting.Count == 0);
        // Conservation: every accepted value is in the buffer or has been given to a receiver.
        Invariant.Check(Bytes >= 0 && _handed >= Count - _buffer.Count);
    }
}
