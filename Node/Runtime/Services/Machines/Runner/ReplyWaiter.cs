using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus.Proposals;
using Wetware.Protocol;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>
/// A request that waits for two events: the outcome of its proposal, and the reply of the machine's thread. Its caller continues on the
/// thread pool only after both. By then, neither the proposal nor the machine's thread uses the caller's buffers. Instances are pooled.
/// </summary>
internal sealed class ReplyWaiter : Completion<Outcome>
{
    private ReplyWaiters? _table;
    private Recipient _recipient;
    private int _events;

    /// <summary>The session and the number of the request.</summary>
    public (ulong Session, ulong Number) Key { get; private set; }

    /// <summary>The reply of the machine; empty if the wait has ended without one.</summary>
    public ReadOnlyMemory<byte> Reply { get; private set; }

    public static ReplyWaiter Rent(ReplyWaiters table, (ulong, ulong) key, Recipient recipient)
    {
        var waiter = Pool<ReplyWaiter>.Rent();
        waiter._table = table;
        waiter.Key = key;
        waiter._recipient = recipient;
        waiter._events = 2;
        return waiter;
    }

    /// <summary>Records the outcome of the proposal. Must be called exactly once.</summary>
    public void EndProposal(in Outcome outcome)
    {
        SetResult(outcome);
        Count();
    }

    /// <summary>Ends the wait for the reply, unless it has ended.</summary>
    public void Abandon() => _table!.Abandon(this);

    /// <summary>
    /// Records the machine's reply. Called exactly once, by whoever has removed this waiter from <see cref="ReplyWaiters"/>.
    /// </summary>
    public void EndWait(ReadOnlySpan<byte> reply)
    {
        Reply = _recipient.Keep(reply);
        Count();
    }

    public void Return()
    {
        Invariant.Check(_events == 0 && _table is not null);
        _table = null;
        _recipient = default;
        Reply = default;
        Pool<ReplyWaiter>.Return(this);
    }

    private void Count()
    {
        if (Interlocked.Decrement(ref _events) == 0)
        {
            ResumeOnPool();
        }
    }
}
