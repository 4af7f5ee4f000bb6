using Wetware.Host.Consensus.Proposals;
using Wetware.Protocol.Machines;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>The requests that wait for the replies of one replica. Safe for concurrent use.</summary>
internal sealed class ReplyWaiters
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(ulong Session, ulong Number), ReplyWaiter> _waiters = [];
    private bool _isClosed;

    /// <summary>
    /// Adds a request that is about to be proposed. If an earlier attempt of the same request still waits, that wait ends without a reply:
    /// its caller has given up.
    /// </summary>
    public ReplyWaiter Add(in MachineRequest request, Recipient recipient)
    {
        var waiter = ReplyWaiter.Rent(this, (request.Session, request.Number), recipient);
        var ended = waiter;
        lock (_gate)
        {
            if (!_isClosed)
            {
                _waiters.Remove(waiter.Key, out ended);
                _waiters.Add(waiter.Key, waiter);
            }
        }

        ended?.EndWait(default);
        return waiter;
    }

    /// <summary>Gives the reply to the request, if it waits on this node.</summary>
    public void Answer(in MachineRequest request, ReadOnlySpan<byte> reply)
    {
        ReplyWaiter? waiter;
        lock (_gate)
        {
            _waiters.Remove((request.Session, request.Number), out waiter);
        }

        waiter?.EndWait(reply);
    }

    /// <summary>Ends a wait without a reply, unless it has ended.</summary>
    public void Abandon(ReplyWaiter waiter)
    {
        lock (_gate)
        {
            if (_waiters.GetValueOrDefault(waiter.Key) != waiter)
            {
                return;
            }

            _waiters.Remove(waiter.Key);
        }

        waiter.EndWait(default);
    }

    /// <summary>Ends all waits, also later ones, because the replica has stopped.</summary>
    public void Close() => AbandonAll(closes: true);

    /// <summary>Ends the current waits without replies, so that their callers ask another replica.</summary>
    public void AbandonAll(bool closes = false)
    {
        ReplyWaiter[] ended;
        lock (_gate)
        {
            ended = [.. _waiters.Values];
            _isClosed |= closes;
            _waiters.Clear();
        }

        Array.ForEach(ended, static waiter => waiter.EndWait(default));
    }
}
