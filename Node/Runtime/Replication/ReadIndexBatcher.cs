using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Consensus.Reads;
using Wetware.Rpc;

namespace Wetware.Host.Replication;

/// <summary>
/// Lets concurrent queries share one ReadIndex round, in which the leader confirms that it still leads. Those that arrive during a round
/// wait for the next, so each is confirmed after its arrival. Safe for concurrent use.
/// </summary>
/// <param name="read">Passes a read to the Raft loop, with its timeout.</param>
/// <param name="timeout">How long a query may take.</param>
/// <param name="time">The clock.</param>
internal sealed class ReadIndexBatcher(Action<PendingRead, TimeSpan> read, TimeSpan timeout, TimeProvider time)
    : Batcher<ReadIndexBatcher.Query>
{
    /// <summary>
    /// If a ReadIndex round takes longer than this, its messages may be lost, or the leader is far away. New queries then start another
    /// round without waiting for it.
    /// </summary>
    private static readonly TimeSpan s_overdue = TimeSpan.FromMilliseconds(10);

    private long _startedAt;

    /// <summary>Runs an action on the Raft loop, once this replica can answer linearizably.</summary>
    /// <exception cref="WetwareException">No leader confirmed that in time.</exception>
    public ValueTask RunAsync(Action answer, Resumption resumption)
    {
        var query = Pool<Query>.Rent();
        query.Answer = answer;
        query.Resumption = resumption;
        query.ArrivedAt = time.GetTimestamp();
        var done = query.Done;
        Add(query);
        return done;
    }

    protected override bool AllowsBatch(int inFlight, bool hasCompleted)
    {
        var isAllowed = hasCompleted || inFlight == 0 || time.GetElapsedTime(_startedAt) >= s_overdue;
        _startedAt = isAllowed ? time.GetTimestamp() : _startedAt;
        return isAllowed;
    }

    protected override ValueTask StartAsync(List<Query> batch)
    {
        var round = Pool<Round>.Rent();
        round.Owner = this;
        round.Queries = batch;
        round.Index = LogIndex.Zero;
        read(round, timeout - time.GetElapsedTime(batch[^1].ArrivedAt));
        return default;
    }

    private void End(List<Query> queries)
    {
        Complete();
        // Batch the answers, so that those to one client are sent together.
        using (AnswerBatch.Begin())
        {
            foreach (var query in queries)
            {
                if (query.Resumption == Resumption.Inline)
                {
                    query.Resume();
                }
                else
                {
                    query.ResumeOnPool();
                }
            }
        }

        Recycle(queries);
    }

    internal sealed class Query : Completion<bool>
    {
        public Action? Answer { get; set; }

        public Resumption Resumption { get; set; }

        public long ArrivedAt { get; set; }

        protected override void Consumed()
        {
            Answer = null;
            Pool<Query>.Return(this);
        }
    }

    private sealed class Round : PendingRead
    {
        public ReadIndexBatcher? Owner { get; set; }

        public List<Query>? Queries { get; set; }

        public override void Complete()
        {
            Queries!.ForEach(static query => query.Answer!());
            End();
        }

        public override void Fail(Exception failure)
        {
            foreach (var query in Queries!)
            {
                query.SetException(failure);
            }

            End();
        }

        private void End()
        {
            Owner!.End(Queries!);
            Owner = null;
            Queries = null;
            Pool<Round>.Return(this);
        }
    }
}
