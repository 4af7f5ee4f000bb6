using Wetware.Core.Threading;

namespace Wetware.Client.Hosting;

/// <summary>
/// Puts the messages that a consumer starts together into batches. A batch runs when it is full, nothing more can join it, or its
/// first message has waited long enough, and fewer batches than the concurrency run. Safe for concurrent use.
/// </summary>
internal sealed class BatchGatherer<T> : IDisposable
{
    /// <summary>The time in which the other messages of one lease reach the gatherer. Their handlers start on the thread pool.</summary>
    private static readonly TimeSpan s_straggleMax = TimeSpan.FromMilliseconds(5);

    private readonly Lock _gate = new();
    private readonly Queue<(BatchMember<T> Member, long Since)> _gathered = new();
    private readonly BatchOptions _options;
    private readonly BatchRunner<T> _runner;
    private readonly CancellationToken _stop;
    private readonly CancellationTokenRegistration _stopping;
    private readonly ITimer _timer;

    /// <summary>The number of further batches that can run.</summary>
    private int _places;

    /// <summary>The number of gathered messages that are <see cref="Lease.IsAwaited"/>.</summary>
    private int _awaited;

    private long _lastArrival;

    public BatchGatherer(BatchOptions options, int concurrency, BatchRunner<T> runner, CancellationToken stop)
    {
        _options = options;
        _places = concurrency;
        _runner = runner;
        _stop = stop;
        _timer = Guard.Unowned.CreateTimer(TimeProvider.System, StartDue);
        _stopping = Guard.Unowned.Register(StartDue, stop);
    }

    public void Dispose()
    {
        _stopping.Dispose();
        _timer.Dispose();
    }

    /// <summary>Stands in for the handler of one message.</summary>
    public ValueTask HandleAsync(QueueMessage<T> message, CancellationToken lost)
    {
        var member = new BatchMember<T>(message, lost);
        bool hasChanged;
        lock (_gate)
        {
            _lastArrival = TimeProvider.System.GetTimestamp();
            _gathered.Enqueue((member, _lastArrival));
            _awaited += member.IsAwaited ? 1 : 0;
            hasChanged = _gathered.Count == 1 || _gathered.Count >= _options.Size || (member.IsAwaited && _awaited == 1);
        }

        if (hasChanged)
        {
            StartDue();
        }

        return new(member.Ended);
    }

    private void StartDue()
    {
        while (TakeDue() is { } batch)
        {
            Guard.Unowned.Queue(static state => state.Gatherer.RunAsync(state.batch).Forget(), (Gatherer: this, batch));
        }
    }

    private BatchMember<T>[]? TakeDue()
    {
        lock (_gate)
        {
            if (_places == 0 || !_gathered.TryPeek(out var first))
            {
                return null;
            }

            var left = _options.Wait - TimeProvider.System.GetElapsedTime(first.Since);
            if (_awaited > 0 && s_straggleMax - TimeProvider.System.GetElapsedTime(_lastArrival) is var straggle && straggle < left)
            {
                left = straggle;
            }

            if (left > TimeSpan.Zero && _gathered.Count < _options.Size && !_stop.IsCancellationRequested)
            {
                _timer.Change(TimeSpan.FromMilliseconds(Math.Ceiling(left.TotalMilliseconds)), Timeout.InfiniteTimeSpan);
                return null;
            }

            _places--;
            var batch = new BatchMember<T>[Math.Min(_gathered.Count, _options.Size)];
            for (var i = 0; i < batch.Length; i++)
            {
                batch[i] = _gathered.Dequeue().Member;
                _awaited -= batch[i].IsAwaited ? 1 : 0;
            }

            return batch;
        }
    }

    private async ValueTask RunAsync(BatchMember<T>[] batch)
    {
        await _runner.RunAsync([.. batch.OrderBy(static member => member.Lease.Offset)]).ConfigureAwait(false);
        lock (_gate)
        {
            _places++;
        }

        StartDue();
    }
}
