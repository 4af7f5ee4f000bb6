using System.Diagnostics;
using Wetware.Core;
using Wetware.Host.Loops;
using Wetware.Rpc;

namespace Wetware.Host.Services.Queues.Replication;

/// <summary>
/// Lets concurrent queries share one confirmation by the leader. Those that arrive during one wait for the next, so each is still confirmed
/// after its arrival. Safe for concurrent use.
/// </summary>
/// <param name="read">Runs an action after a linearizable read, or fails after a time.</param>
/// <param name="timeout">How long a query may take.</param>
internal sealed class SharedReads(Func<TimeSpan, Action, Task> read, TimeSpan timeout)
{
    /// <summary>A confirmation that takes longer may be lost, or far away. Later queries do not wait for it.</summary>
    private static readonly TimeSpan s_overdue = TimeSpan.FromMilliseconds(10);

    private readonly Lock _gate = new();
    private List<Query> _waiting = [];
    private long _startedAt;
    private int _inProgress;

    /// <summary>Runs an action on the loop, once this replica can answer linearizably.</summary>
    /// <exception cref="WetwareException">No leader confirmed that in time.</exception>
    public Task RunAsync(Action answer)
    {
        var query = new Query(answer);
        lock (_gate)
        {
            _waiting.Add(query);
        }

        _ = StartAsync(hasEnded: false);
        return query.Task;
    }

    private async Task StartAsync(bool hasEnded)
    {
        List<Query> queries;
        lock (_gate)
        {
            _inProgress -= hasEnded ? 1 : 0;
            Invariant.Check(_inProgress >= 0);
            if (_waiting.Count == 0 || (!hasEnded && _inProgress > 0 && Stopwatch.GetElapsedTime(_startedAt) < s_overdue))
            {
                return;
            }

            (queries, _waiting, _startedAt, _inProgress) = (_waiting, [], Stopwatch.GetTimestamp(), _inProgress + 1);
        }

        var reading = read(timeout - Stopwatch.GetElapsedTime(queries[^1].ArrivedAt), () =>
            queries.ForEach(static query => query.Answer())
        );
        await reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        _ = StartAsync(hasEnded: true);
        // The callers continue one after another, so that the answers to one client are sent together.
        Turns.Leave();
        using (AnswerBatch.Begin())
        {
            queries.ForEach(query => query.SetFromTask(reading));
        }

        Turns.Return();
    }

    private sealed class Query(Action answer) : TaskCompletionSource
    {
        public Action Answer => answer;

        public long ArrivedAt { get; } = Stopwatch.GetTimestamp();
    }
}
