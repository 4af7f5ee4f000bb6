using Wetware.Host.Loops;
using Wetware.Rpc;

namespace Wetware.Host.Services.Queues.Replication;

/// <summary>
/// Lets concurrent queries share one ReadIndex round, in which the leader confirms that it still leads. Those that arrive during a round
/// wait for the next, so each is confirmed after its arrival. Safe for concurrent use.
/// </summary>
/// <param name="read">Runs an action after a linearizable read, or fails after a time.</param>
/// <param name="timeout">How long a query may take.</param>
/// <param name="time">The clock.</param>
internal sealed class ReadIndexBatcher(Func<TimeSpan, Action, Task> read, TimeSpan timeout, TimeProvider time)
    : Batcher<ReadIndexBatcher.Query>
{
    /// <summary>A confirmation that takes longer may be lost, or far away. Later queries do not wait for it.</summary>
    private static readonly TimeSpan s_overdue = TimeSpan.FromMilliseconds(10);

    private long _startedAt;

    /// <summary>Runs an action on the loop, once this replica can answer linearizably.</summary>
    /// <exception cref="Core.WetwareException">No leader confirmed that in time.</exception>
    public Task RunAsync(Action answer)
    {
        var query = new Query(answer, time.GetTimestamp());
        Add(query);
        return query.Task;
    }

    protected override bool TryAdmit(int inFlight, bool hasCompleted)
    {
        var isAdmitted = hasCompleted || inFlight == 0 || time.GetElapsedTime(_startedAt) >= s_overdue;
        _startedAt = isAdmitted ? time.GetTimestamp() : _startedAt;
        return isAdmitted;
    }

    protected override ValueTask StartAsync(List<Query> batch)
    {
        _ = ConfirmAsync(batch);
        return default;
    }

    private async Task ConfirmAsync(List<Query> queries)
    {
        var reading = read(timeout - time.GetElapsedTime(queries[^1].ArrivedAt), () => queries.ForEach(static query => query.Answer()));
        await reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        Complete();
        // The callers continue one after another, so that the answers to one client are sent together.
        Turns.Leave();
        using (AnswerBatch.Begin())
        {
            queries.ForEach(query => query.SetFromTask(reading));
        }

        Turns.Return();
    }

    internal sealed class Query(Action answer, long arrivedAt) : TaskCompletionSource
    {
        public Action Answer => answer;

        public long ArrivedAt => arrivedAt;
    }
}
