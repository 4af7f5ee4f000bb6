using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Rpc;

namespace Wetware.Host.Services.Channels;

/// <summary>
/// A channel whose calls can wait. Reference-counted: after the last release, the buffered values are dropped. Safe for concurrent use.
/// </summary>
internal sealed class LiveChannel(ChannelHub hub, PeerId account, int itemsMax, long bytesMax)
{
    private readonly Lock _lock = new();
    private readonly ChannelState<HeldValue> _state = new(itemsMax, bytesMax, Limits.ChannelWaitersMax);
    private int _users;

    /// <summary>The number of sends that wait for room or for a receiver.</summary>
    public int WaitingSends
    {
        get
        {
            lock (_lock)
            {
                return _state.WaitingSends;
            }
        }
    }

    /// <summary>The number of receives that wait for a value.</summary>
    public int WaitingReceives
    {
        get
        {
            lock (_lock)
            {
                return _state.WaitingReceives;
            }
        }
    }

    public LiveChannel Use()
    {
        Invariant.Check(Interlocked.Increment(ref _users) > 0);
        return this;
    }

    /// <summary>Releases a reference.</summary>
    public void Release()
    {
        var users = Interlocked.Decrement(ref _users);
        Invariant.Check(users >= 0);
        if (users > 0)
        {
            return;
        }

        List<ChannelSend<HeldValue>> left;
        lock (_lock)
        {
            left = _state.Drain();
        }

        foreach (var send in left)
        {
            Drop(send);
        }

        hub.Remove(account);
    }

    /// <summary>Sends a value, and takes ownership of it.</summary>
    /// <exception cref="RpcException">
    /// The channel is closed, too many sends wait, or the call was canceled before the value was sent.
    /// </exception>
    public async ValueTask SendAsync(HeldValue value, CancellationToken cancellationToken)
    {
        var send = new PendingSend(value);
        Accept(value);
        Step(static (state, send) => state.Send(send), send);
        if (!send.Ended.IsCompleted)
        {
            await using var withdrawal = Guard
                .Unowned.Register(() => Step(static (state, send) => state.CallOff(send), send), cancellationToken)
                .ConfigureAwait(false);
            await send.Ended.ConfigureAwait(false);
        }

        Check(send.Outcome, "sends");
    }

    /// <summary>Sends a value if the buffer takes it at once. It takes ownership of the value, unless it returns false.</summary>
    /// <exception cref="WetwareException">The node or the account has no room for it.</exception>
    public bool TryBuffer(HeldValue value)
    {
        var send = new PendingSend(value);
        var isBuffered = false;
        Accept(value);
        Step((state, send) => isBuffered = state.TryBuffer(send), send);
        if (!isBuffered)
        {
            hub.Remove(account, send.Bytes);
        }

        return isBuffered;
    }

    /// <summary>Takes up to a number of the oldest values, as far as they are data in the buffer, and returns their bytes.</summary>
    public List<byte[]> TakeData(uint most)
    {
        List<ChannelSend<HeldValue>> taken = [];
        Step(Take, taken);
        var data = taken.ConvertAll(static send => send.Value.Content.GetData().ToArray());
        taken.ForEach(Drop);
        return data;

        void Take(ChannelState<HeldValue> state, List<ChannelSend<HeldValue>> sends)
        {
            long room = Limits.ChannelMoreBytesMax;
            while (sends.Count < most && state.TryTake(send => send.Bytes <= room && send.Value.IsData) is { } next)
            {
                room -= next.Bytes;
                sends.Add(next);
            }
        }
    }

    /// <summary>Delivers the oldest value. If the delivery fails, the value stays in the channel as the oldest.</summary>
    /// <param name="take">Copies the value to its destination.</param>
    /// <param name="cancellationToken">Cancels the receive.</param>
    /// <exception cref="RpcException">
    /// The channel is closed and empty, too many receives wait, or the call was canceled before a value was taken.
    /// </exception>
    public async ValueTask ReceiveAsync(Action<HeldValue> take, CancellationToken cancellationToken)
    {
        var receive = new PendingReceive();
        Step(static (state, receive) => state.Receive(receive), receive);
        if (!receive.Ended.IsCompleted)
        {
            await using var withdrawal = Guard
                .Unowned.Register(() => Step(static (state, receive) => state.CallOff(receive), receive), cancellationToken)
                .ConfigureAwait(false);
            await receive.Ended.ConfigureAwait(false);
        }

        if (receive.Outcome != ChannelOutcome.Handed)
        {
            Check(receive.Outcome, "receives");
        }

        var isTaken = false;
        try
        {
            // A cancelled call must not take the value.
            cancellationToken.ThrowIfCancellationRequested();
            take(receive.Held!.Value);
            isTaken = true;
        }
        finally
        {
            PutDown(receive, isTaken);
        }
    }

    /// <exception cref="RpcException">The channel is already closed.</exception>
    public void Close()
    {
        var isFirst = false;
        Step((state, _) => isFirst = state.Close(), this);
        if (!isFirst)
        {
            throw new WetwareException(FailureReason.Closed, "the channel is closed");
        }
    }

    private static void Check(ChannelOutcome outcome, string calls)
    {
        switch (outcome)
        {
            case ChannelOutcome.Closed:
                throw new WetwareException(FailureReason.Closed, "the channel is closed");
            case ChannelOutcome.Refused:
                throw new WetwareException(FailureReason.Exhausted, $"{Limits.ChannelWaitersMax} {calls} already wait at the channel")
                {
                    Limit = ExceededLimit.Of(Limits.ChannelWaitersMax),
                };
            case ChannelOutcome.Withdrawn:
                throw new OperationCanceledException();
            default:
                Invariant.Check(outcome == ChannelOutcome.Done);
                break;
        }
    }

    private void Accept(HeldValue value)
    {
        try
        {
            hub.Add(account, value.Bytes);
        }
        catch
        {
            value.Dispose();
            throw;
        }
    }

    private void PutDown(PendingReceive receive, bool isTaken)
    {
        Invariant.Check(receive is { Outcome: ChannelOutcome.Handed, Held: not null });
        Step(
            (state, receive) =>
            {
                if (isTaken)
                {
                    state.Take(receive);
                }
                else
                {
                    state.GiveBack(receive);
                }
            },
            receive
        );
        if (isTaken)
        {
            Drop(receive.Held);
        }
    }

    /// <summary>Changes the state under the lock. Then, outside the lock, completes the calls that the change has affected.</summary>
    private void Step<TWho>(Action<ChannelState<HeldValue>, TWho> change, TWho who)
    {
        PendingSend[] settled;
        PendingReceive[] served;
        lock (_lock)
        {
            change(_state, who);
            settled = [.. _state.Settled.Cast<PendingSend>()];
            served = [.. _state.Served.Cast<PendingReceive>()];
            _state.Settled.Clear();
            _state.Served.Clear();
        }

        foreach (var send in settled)
        {
            if (send.Outcome != ChannelOutcome.Done)
            {
                Drop(send);
            }

            send.End();
        }

        foreach (var receive in served)
        {
            receive.End();
        }
    }

    private void Drop(ChannelSend<HeldValue> send)
    {
        hub.Remove(account, send.Bytes);
        send.Value.Dispose();
    }

    private sealed class PendingSend(HeldValue value) : ChannelSend<HeldValue>(value, value.Bytes)
    {
        private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Ended => _ended.Task;

        public void End() => _ended.SetResult();
    }

    private sealed class PendingReceive : ChannelReceive<HeldValue>
    {
        private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Ended => _ended.Task;

        public void End() => _ended.SetResult();
    }
}
