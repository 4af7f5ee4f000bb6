using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus.Proposals;
using Wetware.Protocol;
using Wetware.Queue.Applications;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>
/// A query for the thread of an application's state machine. Its result is null if its caller has given up. It has a copy of the query,
/// because the thread may still read it after the caller has left. The job is reused when both the caller and the thread's work queue (its
/// mailbox) have released it; a job that no mailbox accepts is left to the garbage collector.
/// </summary>
internal sealed class QueryJob : Completion<Outcome?>, IMachineJob
{
    private PooledBuffer? _query;
    private Recipient _recipient;
    private int _holders;
    private bool _isDecided;
    private volatile bool _hasStarted;

    public bool HasStarted => _hasStarted;

    public int Bytes => _query!.Written.Length;

    public MachineLiveness FailsAt => MachineLiveness.Stalled;

    public static QueryJob Rent(ReadOnlySpan<byte> query, Recipient recipient)
    {
        var job = Pool<QueryJob>.Rent();
        job._query = PooledBuffer.Rent();
        job._query.Set(query);
        job._recipient = recipient;
        job._holders = 2;
        job._isDecided = false;
        job._hasStarted = false;
        return job;
    }

    public void Run(MachineCore core)
    {
        if (Volatile.Read(ref _isDecided))
        {
            return;
        }

        _hasStarted = true;
        var answer = core.Answer(_query!.Written.Span);
        if (TryDecide())
        {
            End(Outcome.Committed(LogIndex.Zero, _recipient.Keep(answer)));
        }
    }

    public void Fail(string reason)
    {
        if (TryDecide())
        {
            End(Outcome.Dropped(reason));
        }
    }

    /// <summary>Ends the wait without an outcome, unless it has ended.</summary>
    public void Abandon()
    {
        if (TryDecide())
        {
            End(null);
        }
    }

    public void Release()
    {
        var holders = Interlocked.Decrement(ref _holders);
        Invariant.Check(holders >= 0);
        if (holders == 0)
        {
            _query!.Return();
            _query = null;
            _recipient = default;
            Pool<QueryJob>.Return(this);
        }
    }

    private bool TryDecide() => !Interlocked.Exchange(ref _isDecided, true);

    private void End(Outcome? outcome)
    {
        SetResult(outcome);
        ResumeOnPool();
    }
}
