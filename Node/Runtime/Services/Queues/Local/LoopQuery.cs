using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Queue;
using Wetware.Queue.Storage;

namespace Wetware.Host.Services.Queues.Local;

/// <summary>A query on its way to the Raft loop, which writes the answer to the caller's buffer. Instances are pooled.</summary>
internal sealed class LoopQuery
{
    /// <summary>
    /// The most background disk reads for one query. Each restarts the query, so after this many, <c>QueueMachine</c> reads the rest
    /// itself, while the Raft loop waits.
    /// </summary>
    private const int FetchesMax = 16;

    private readonly List<ColdRead> _fetched = [];
    private bool _mayWait;

    // Taken from the first attempt that needs a tick. A key that expires later was alive during the read.
    private ulong? _expiredBy;

    public LoopQuery() => Ask = Answer;

    /// <summary>Answers the query from the current state. Must be called on the Raft loop.</summary>
    public Action Ask { get; }

    public (ReplicatedQueues State, ReadOnlyMemory<byte> Query, PooledBuffer Answer) Request { get; set; }

    /// <summary>Decides <see cref="NeedsTick"/>; null for a stale read, and once a tick command of this read is committed.</summary>
    public OverdueTicks? Ticks { get; set; }

    /// <summary>Whether the answer may show data that has expired, because the replicated clock is behind.</summary>
    public bool NeedsTick { get; private set; }

    /// <summary>Whether the answer shows a key that had expired before the read.</summary>
    public bool ShowsExpired =>
        NeedsTick && _expiredBy is { } date && OverdueTicks.ShowsExpired(Request.Query, Request.Answer.Written, date);

    /// <summary>The damaged payload that prevented an answer; null if there is none.</summary>
    public DamagedPayload? Damaged { get; private set; }

    /// <summary>What must be read from the disk before there is an answer.</summary>
    public ColdRead? Missing { get; private set; }

    /// <summary>
    /// Ends the background read of <see cref="Missing"/>. After a failure, <c>QueueMachine</c> reads the data itself, and so learns of
    /// damage or a hung disk.
    /// </summary>
    public void EndFetch(bool isRead)
    {
        if (isRead)
        {
            _fetched.Add(Missing!);
        }

        _mayWait = !isRead || _fetched.Count == FetchesMax;
    }

    public void Return()
    {
        Invariant.Check(Request.State is not null);
        _fetched.ForEach(static read => read.Release());
        _fetched.Clear();
        _mayWait = false;
        _expiredBy = null;
        Request = default;
        Ticks = null;
        Pool<LoopQuery>.Return(this);
    }

    private void Answer()
    {
        var (state, query, answer) = Request;
        NeedsTick = Ticks?.IsOverdue(state.Current) == true;
        _expiredBy ??= NeedsTick ? Ticks!.ExpiredBy(state.Current) : null;
        try
        {
            Damaged = null;
            Missing = null;
            answer.Clear();
            Missing = state.Current.TryQuery(query.Span, answer, _mayWait ? null : _fetched);
        }
        catch (DamagedPayloadException failure)
        {
            Damaged = failure.Payload;
        }
    }
}
